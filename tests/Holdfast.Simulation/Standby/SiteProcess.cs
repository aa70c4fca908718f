using Holdfast.Api;
using Holdfast.Backup;
using Holdfast.Backup.Cluster;
using Holdfast.Backup.Format;
using Holdfast.Backup.Standby;
using Holdfast.Primitives;
using Holdfast.Runtime;

namespace Holdfast.Simulation;

/// <summary>One process of a node with its real <see cref="StandbyService"/>, connected as the server connects it.</summary>
internal sealed class SiteProcess : IBackupCluster
{
    private const string ThrowRule = "the standby service throws only refusals";

    private readonly World _world;
    private readonly IEngine _engine;
    private readonly SeededRandom _random;

    public SiteProcess(Site site, SimHost host, SiteNetwork network)
    {
        (_world, Host, _engine, _random) = (site.World, host, host.Node!.Engines[0], site.World.Random.Fork());
        Context = new ProcessContext(_world, host);
        Service = new StandbyService(this, new StandbyOptions
        {
            Clock = new ProcessTime(_world, host.Clock, Context),
            Connect = peer => new SimSiteLink(network, Context, network.Find(peer), _random),
            DescribeSelf = () => site.Peer.Address,
            Log = Log,
            Publish = status => _engine.Standby = status,
        });
        _engine.OnSiteChanged = () => Context.After(_random.Next(200), Service.OnRoleChanged);
        Start(() => Service.RunAsync(CancellationToken.None), refusal => _world.Fail(ThrowRule, $"it has ended: {refusal}"));
    }

    public SimHost Host { get; }

    public ProcessContext Context { get; }

    public StandbyService Service { get; }

    /// <summary>If positive, the process is restarted after so many further requests of its service.</summary>
    public int RequestsUntilRestart { get; set; }

    /// <inheritdoc/>
    public ClusterView View => _engine.View.Current;

    /// <inheritdoc/>
    public BackupUsers? Users => null;

    /// <inheritdoc/>
    public FunctionLibraries Libraries => _engine.Libraries;

    /// <inheritdoc/>
    public SharedSettings Settings => _engine.Settings;

    /// <inheritdoc/>
    public SlotLayout Layout => _engine.Layout
        ?? throw new BackupRefusedException(new Fault(FaultCode.NoLeader, Outcome.NotApplied, "the node has not joined its cluster yet"));

    /// <inheritdoc/>
    public PartitionBy PartitionBy => PartitionBy.Key;

    /// <summary>Starts work in the process. Unless that crashes first, <paramref name="onEnd"/> gets the refusal, or null.</summary>
    public void Start(Func<Task> work, Action<Fault?> onEnd) => Context.After(0, () => _ = RunAsync(work, onEnd));

    /// <inheritdoc/>
    public Task<byte[]> AskAsync(ReadOnlyMemory<byte> request, CancellationToken cancellation)
    {
        if (RequestsUntilRestart > 0 && --RequestsUntilRestart == 0)
        {
            _world.After(_random.Next(2_000), Restart);
        }

        var sink = new Sink(Context);
        Context.After(_random.Next(100), () => (sink.Session = Host.Node!.Open(sink)).Submit(request.Span));
        return sink.Reply.Task.WaitAsync(cancellation);
    }

    /// <inheritdoc/>
    public ulong NewSessionId() => (_random.NextUInt64() >> 1) | 1;

    private async Task RunAsync(Func<Task> work, Action<Fault?> onEnd)
    {
        try
        {
            await work();
            onEnd(null);
        }
        catch (BackupRefusedException refused)
        {
            onEnd(refused.Fault);
        }
        catch (Exception failure)
        {
            _world.Fail(ThrowRule, $"n{Host.Index}: {failure}");
        }
    }

    private void Restart()
    {
        if (Context.IsAlive && Host is { IsPaused: false, IsInUse: true })
        {
            Host.Kill();
            Host.Start();
        }
    }

    private void Log(BackupNotice notice)
    {
        _world.Record(TraceKind.Standby, Host.Index, note: notice.Detail);
        _world.Expect(ThrowRule, notice.Unexpected?.ToString());
    }

    private sealed class Sink(ProcessContext context) : IReplySink
    {
        public TaskCompletionSource<byte[]> Reply { get; } = new();

        public IRequestSession? Session { get; set; }

        public void OnReplies(ReadOnlySpan<byte> replies)
        {
            byte[] reply = replies.ToArray();
            context.After(0, () =>
            {
                Session!.Dispose();
                Reply.SetResult(reply);
            });
        }
    }
}
