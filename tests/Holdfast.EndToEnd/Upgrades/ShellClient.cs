using System.Diagnostics;
using System.Globalization;
using Holdfast.EndToEnd.Harness;

namespace Holdfast.EndToEnd.Upgrades;

/// <summary>The .NET client of one version, as <c>holdfast shell</c> uses it. Each of its increments must succeed, and count once.</summary>
internal sealed class ShellClient(Cluster cluster, string program, string key, TimeSpan pause) : IDisposable
{
    /// <summary>For how long the client retries.</summary>
    private const string Timeout = "60s";

    private readonly Process _shell = Tool.StartHoldfast(
        ["shell", "--timeout", Timeout, "--endpoint", string.Join(',', cluster.Ids.Select(cluster.AddressOf))], program);

    public string Key => key;

    /// <summary>How many increments were done.</summary>
    public int Acknowledged { get; private set; }

    public async Task RunAsync(CancellationToken stop)
    {
        Task<string?> error = _shell.StandardError.ReadLineAsync(CancellationToken.None).AsTask();
        while (!stop.IsCancellationRequested)
        {
            await _shell.StandardInput.WriteLineAsync($"incr {key}");
            Task<string?> answer = _shell.StandardOutput.ReadLineAsync(CancellationToken.None).AsTask();
            string? first = await await Task.WhenAny(answer, error);
            Assert.Equal((Acknowledged + 1).ToString(CultureInfo.InvariantCulture), first);
            Acknowledged++;
            await Task.Delay(pause, CancellationToken.None);
        }
    }

    public void Dispose()
    {
        _shell.Kill(entireProcessTree: true);
        _shell.Dispose();
    }
}
