using System.Security.Cryptography;
using Holdfast.Buffers;
using Holdfast.Net.Loop;
using Holdfast.Net.Peers;
using Holdfast.Net.Tls;
using Holdfast.Primitives;
using Holdfast.Runtime;
using Microsoft.Extensions.Logging;
using Endpoint = Holdfast.Client.Endpoint;

namespace Holdfast.Server.Hosting;

/// <summary>The way to the nodes of a cluster for a process that is none of them: a proxy's engine, with a loop and connections of its own.</summary>
internal sealed class ProxyLink : IDisposable
{
    private readonly TaskCompletionSource<Exception> _failed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly PeerTransport _transport;
    private readonly EngineTask _task;

    /// <summary>A link that begins with its loop.</summary>
    /// <param name="options">The nodes, and how this process is reached.</param>
    /// <param name="address">Where nodes bring what they answer.</param>
    /// <param name="secret">The cluster's secret; null where it has none.</param>
    /// <param name="tls">How TLS is spoken; null where it isn't.</param>
    /// <param name="log">Is told of connections that fail.</param>
    public ProxyLink(FrontOptions options, Endpoint address, ClusterSecret? secret, TlsSettings? tls, ILogger log)
    {
        Budget = NodeBudget.Of(options);
        _task = new EngineTask(new Strangers(hasSecret: secret is not null), NodeSettings.SlicesOf(options), Budget);
        var reporter = new NodeReporter(log, failure => _failed.TrySetResult(failure));
        EngineOptions engine = NodeSettings.EngineOptionsOf(options, address, Budget);
        Loop = new EventLoop(NodeSettings.LoopOptionsOf(options, engine, "holdfast proxy", reporter));
        var transport = new PeerTransportOptions { Secret = secret, Tls = tls, PeerBytes = NodeSettings.PeerBytesOf(Budget) };
        _transport = new PeerTransport(Loop, transport, _task);
        var random = new SeededRandom(BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(sizeof(ulong))));
        Engine = new ProxyEngine(engine, _transport, random, Loop.NowMicros);
        reporter.Attach(Engine.Requests.Incidents);
        _task.Attach(Engine, lanes: null);
        Loop.SetTask(_task);
    }

    /// <summary>The memory for data in flight.</summary>
    public BufferBudget Budget { get; }

    /// <summary>What the engine runs on.</summary>
    public EventLoop Loop { get; }

    /// <summary>What brings requests to the nodes.</summary>
    public ProxyEngine Engine { get; }

    /// <summary>What front ends need of it.</summary>
    public RunningEngine Running => new(Loop, Engine, _task, Memory: null);

    /// <inheritdoc cref="IHost.Failed"/>
    public Task<Exception> Failed => _failed.Task;

    /// <inheritdoc/>
    public void Dispose()
    {
        Loop.Dispose();
        _transport.Dispose();
        Engine.Dispose();
    }
}
