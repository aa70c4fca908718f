using Holdfast.Api;
using Holdfast.Resp.Commands;
using Holdfast.Resp.Keys;
using Holdfast.Resp.Monitoring;
using Holdfast.Resp.Protocol;
using Holdfast.Resp.PubSub;
using Holdfast.Resp.Replies;

namespace Holdfast.Resp;

/// <summary>Records a session's completed commands for INFO, SLOWLOG, LATENCY and HOTKEYS.</summary>
internal sealed class CommandMetrics(SessionContext context, RequestSender requests)
{
    private int _hits;
    private int _misses;

    /// <summary>The commands that are measured for hot keys; null if there are none.</summary>
    public HotKeySamples? Samples { get; private set; }

    /// <summary>Notes a command that is about to run or be queued.</summary>
    public void Begin(CommandSpec spec, in RespCommand command)
    {
        RespServer server = context.Server;
        if (server.HotKeys.IsOn || server.Traffic.IsOn)
        {
            (Samples ??= new HotKeySamples(server.HotKeys, server.Traffic, context.Client.RemoteAddress)).Begin(spec, command);
        }
        else if (Samples is { IsEmpty: true })
        {
            Samples = null;
        }
    }

    /// <summary>Counts a keyspace hit or miss, if the reply belongs to a read.</summary>
    public void CountRead(in PendingCommand command, in Reply reply)
    {
        if (reply.Fault == FaultCode.None
            && !command.Is(PendingFlags.Write)
            && (command.Spec!.Traits & CommandTraits.PubSub) == CommandTraits.None
            && command.Gathered is null or KeyScatter)
        {
            bool isHit = (reply.Flags & ReplyFlags.Found) != ReplyFlags.None;
            CountReads(isHit ? 1 : 0, isHit ? 0 : 1);
        }
    }

    /// <summary>Counts keyspace hits and misses.</summary>
    public void CountReads(int hits, int misses) => (_hits, _misses) = (_hits + hits, _misses + misses);

    /// <summary>Adds the hits and misses so far to the server's statistics.</summary>
    public void FlushReads()
    {
        if (_hits + _misses > 0)
        {
            context.Server.Statistics.Read(_hits, _misses);
            _hits = _misses = 0;
        }
    }

    /// <summary>Records how long a command took.</summary>
    /// <param name="command">The command.</param>
    /// <param name="number">Its number.</param>
    /// <param name="lastRequest">The id of its last request, whose timings go into the slow log.</param>
    public void CountTime(in PendingCommand command, ulong number, ulong lastRequest)
    {
        if (command.Gathered is KeyMissLookup)
        {
            return;
        }

        RespServer server = context.Server;
        CommandSpec spec = command.Spec!;
        long micros = context.NowMicros - command.TakenMicros;
        server.Statistics.End(spec, micros);
        Samples?.Complete(number, command.TakenMicros, context.NowMicros);
        if (server.SlowLog.Keeps(micros))
        {
            server.SlowLog.Add(UnixSeconds, micros, spec, command.Start, context.Client, requests.Gate.FindSlow(lastRequest));
        }

        if (server.Latency.Keeps(micros))
        {
            server.Latency.Add(spec.IsFast ? LatencyEvent.FastCommand : LatencyEvent.Command, UnixSeconds, micros / 1000);
        }
    }

    private long UnixSeconds => context.Server.Clock.UnixTimeMicroseconds / 1_000_000;
}
