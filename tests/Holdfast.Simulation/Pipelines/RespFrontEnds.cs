using Holdfast.Api;
using Holdfast.Buffers;
using Holdfast.Resp;
using Holdfast.Primitives;
using Holdfast.Runtime;

namespace Holdfast.Simulation;

/// <summary>The Redis front end of each running process, put together as the server does it.</summary>
internal sealed class RespFrontEnds
{
    private static readonly SharedSettings PartitionOrder =
        new(1, new Dictionary<string, string> { [SharedSettings.PipelineOrder] = SharedSettings.PartitionOrder });

    private readonly Dictionary<int, (int Boot, RespServer Server)> _servers = [];

    /// <summary>Whether a process has the default order. Every third one runs with <c>--pipeline-order partition</c>.</summary>
    public static bool IsStrict(SimHost host) => (host.Index + host.Boot) % 3 != 2;

    /// <summary>The server of the process's first engine; null if the process did not start.</summary>
    public RespServer? Of(SimHost host, ISimNode node)
    {
        if (_servers.TryGetValue(host.Index, out (int Boot, RespServer Server) known) && known.Boot == host.Boot)
        {
            return known.Server;
        }

        if (node.Engines is not [var first, ..])
        {
            return null;
        }

        var identity = new RespIdentity { RunId = $"{host.Index:x20}{host.Boot:x20}", Port = 8000 };
        SharedSettings settings = IsStrict(host) ? SharedSettings.None : PartitionOrder;
        var server = new RespServer(new Gate(first, first), first.View, new Clock(host.Clock), identity)
        {
            Budget = host.Budget ?? new BufferBudget(BufferBudget.AmpleBytes),
            Routes = first.Routes,
            Libraries = () => first.Libraries,
            SharedSettings = () => settings,
        };
        first.ScriptLoader = server.ScriptLoader;
        foreach (IEngine engine in node.Engines.Skip(1))
        {
            engine.ScriptLoader = server.AddEngine(new Gate(first, engine), engine.Routes, memory: null).ScriptLoader;
        }

        _servers[host.Index] = (host.Boot, server);
        return server;
    }

    private sealed class Gate(IEngine first, IEngine own) : IRequestGate
    {
        public int PartitionCount => first.PartitionCount;

        public SlotLayout? Layout => PartitionCount > 0 ? own.Layout : null;

        public int MaxValueBytes => first.MaxValueBytes;

        public IRequestSession Open(IReplySink sink) => own.Open(sink);
    }

    private sealed class Clock(SimClock clock) : IRespClock
    {
        public long UnixTimeMicroseconds => clock.WallMicros;

        public long MonotonicMicros => clock.MonotonicMicros;
    }
}
