using Holdfast.Api;
using Holdfast.Disk;
using Holdfast.Net.Linux;
using Holdfast.Net.Loop;
using Holdfast.Net.Peers;
using Holdfast.Primitives;
using Holdfast.Runtime;
using Holdfast.Runtime.Durability.Recovery;
using Holdfast.Runtime.Durability.Startup;
using Microsoft.Extensions.Logging;

namespace Holdfast.Server.Hosting;

/// <summary>What all engines of a node are made with.</summary>
/// <param name="Options">What the operator said.</param>
/// <param name="Engine">What an engine needs of that.</param>
/// <param name="Disk">The data directory.</param>
/// <param name="DiskBytes">Gives the size of its disk.</param>
/// <param name="Transport">How other nodes are reached.</param>
/// <param name="Log">Is told of connections that fail.</param>
/// <param name="Fail">Ends the node.</param>
/// <param name="FirstStart">Decides whether a peer with another secret stops the node.</param>
internal sealed record NodeParts(
    ServerOptions Options, EngineOptions Engine, IDisk Disk, Func<long> DiskBytes, PeerTransportOptions Transport, ILogger Log,
    Action<Exception> Fail, FirstStartGuard FirstStart);

/// <summary>One engine of a node with all that it has to itself: a loop's thread, connections to the other nodes, and threads for its log and snapshots.</summary>
internal sealed class EngineHost : IDisposable
{
    private readonly EventLoop _loop;
    private readonly PeerTransport _transport;
    private readonly DiskLanes _lanes;
    private readonly DiskMonitor _monitor;

    /// <summary>Makes it. It runs from <see cref="Start"/> on.</summary>
    public EngineHost(NodeParts node, RecoveredNode recovered, SeededRandom random, InterEnginePorts? siblings)
    {
        string name = recovered.EngineIndex.IsFirst ? $"holdfast {node.Engine.Self}" : $"holdfast {node.Engine.Self}.{recovered.EngineIndex.Number}";
        var reporter = new NodeReporter(node.Log, node.Fail);
        _loop = new EventLoop(NodeSettings.LoopOptionsOf(node.Options, node.Engine, name, reporter));
        ShortSlices? slices = NodeSettings.SlicesOf(node.Options);
        var task = new EngineTask(new Strangers(hasSecret: node.Transport.Secret is not null), slices, node.Engine.Budget);
        _transport = new PeerTransport(_loop, node.Transport, task);
        var completed = new Inbox<DiskWork>(_loop, work => Engine!.Complete(work));
        var logSyncs = new LatencyCounts();
        _lanes = new DiskLanes(node.Disk, completed.Add, node.Fail, _loop.Options.MaxPollMicros, () => slices?.AddCallingThread())
        {
            LogTimed = time => logSyncs.Add((long)time.TotalMicroseconds),
        };
        Engine = new Engine(node.Engine, recovered, _transport, _lanes, random, _loop.NowMicros, siblings) { WhenRemoved = node.Fail };
        Letters = new Inbox<EngineMessage>(_loop, Engine.Receive);
        Loaded = new Inbox<StateLoad>(_loop, Engine.Complete);
        reporter.Attach(Engine.Requests.Incidents);
        reporter.OnOtherSecret = peer =>
        {
            if (node.FirstStart.IsOn && Engine.IsInFirstStartDelay)
            {
                task.Fail(node.FirstStart.Stop(peer));
            }
        };
        task.Attach(Engine, _lanes);
        _loop.SetTask(task);
        _monitor = new DiskMonitor(node.Disk, node.DiskBytes, _lanes, _loop, Engine, node.Fail);
        Running = new RunningEngine(_loop, Engine, task, Engine) { LogSyncs = logSyncs };
    }

    /// <summary>The engine.</summary>
    public Engine Engine { get; }

    /// <summary>Takes what the other engines tell it.</summary>
    public Inbox<EngineMessage> Letters { get; }

    /// <summary>Takes the states of its partitions.</summary>
    public Inbox<StateLoad> Loaded { get; }

    /// <summary>What front ends need of it.</summary>
    public RunningEngine Running { get; }

    /// <summary>Starts its threads.</summary>
    public void Start()
    {
        _monitor.Start();
        _loop.Start();
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _monitor.Dispose();
        _loop.Dispose();
        _lanes.Dispose();
        _transport.Dispose();
        Engine.Dispose();
    }
}
