using Holdfast.Transfer.Migrate;
using Holdfast.Transfer.Migrate.Changes;

namespace Holdfast.Cli.Tests.Support;

/// <summary><c>migrate follow</c> or <c>migrate mirror</c> in the background.</summary>
internal sealed class RunningFollower : IAsyncDisposable
{
    private readonly CancellationTokenSource _interrupt = new();
    private readonly SharedText _output = new();
    private readonly CliRun _run;

    public RunningFollower(string source, HostedNode node, params string[] flags)
        : this("follow", source, node, flags)
    {
    }

    private RunningFollower(string command, string server, HostedNode node, string[] flags)
    {
        _run = new CliRun { HasNodes = true, Interrupt = _interrupt.Token, Pipe = _output };
        Status = Task.Run(
            () => _run.RunAsync(["migrate", command, server, "--endpoint", node.Endpoint.ToString(), "--timeout", "60s", .. flags]));
    }

    public Task<int> Status { get; }

    /// <summary>What it has printed so far, and its errors once it has ended.</summary>
    public string Output => _output.Text + (Status.IsFaulted ? Status.Exception.ToString() : _run.Error);

    /// <summary>Starts a mirror that begins with a full copy.</summary>
    public static async Task<RunningFollower> MirrorAsync(HostedNode cluster, HostedNode target)
    {
        string since = await WatchPosition.NowAsync(cluster.Client, default);
        var record = new Migration("redis://old", MigrationState.Switched, "") { Since = since, IsSinceLate = true };
        await cluster.Client.PutAsync(Migration.Key, record.ToBytes());
        return new RunningFollower("mirror", $"redis://{target.Endpoint}", cluster, []);
    }

    /// <summary>Waits until it has printed a text so many times.</summary>
    public async Task SaysAsync(string text, int times = 1)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(20));
        for (var waited = System.Diagnostics.Stopwatch.StartNew(); Output.AsSpan().Count(text) < times; await timer.WaitForNextTickAsync())
        {
            Assert.False((Status.IsCompleted && Output.AsSpan().Count(text) < times)
                || waited.Elapsed > ServedNode.Patience, $"no '{text}' in: {Output}");
        }
    }

    public async ValueTask DisposeAsync()
    {
        if (!_interrupt.IsCancellationRequested)
        {
            await _interrupt.CancelAsync();
            await Status;
            _interrupt.Dispose();
            await _output.DisposeAsync();
        }
    }

    private sealed class SharedText : MemoryStream
    {
        private readonly Lock _lock = new();

        public string Text
        {
            get
            {
                lock (_lock)
                {
                    return System.Text.Encoding.UTF8.GetString(ToArray());
                }
            }
        }

        public override void Write(byte[] buffer, int offset, int count)
        {
            lock (_lock)
            {
                base.Write(buffer, offset, count);
            }
        }
    }
}
