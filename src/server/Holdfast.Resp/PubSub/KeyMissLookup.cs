using Holdfast.Api;
using Holdfast.Resp.Commands;
using Holdfast.Resp.Keys;
using Holdfast.Resp.Protocol;
using Holdfast.Resp.Replies;
using Holdfast.Resp.Scripts;

namespace Holdfast.Resp.PubSub;

/// <summary>Looks up the next command's keys for <see cref="KeyMisses"/>. It is pending like a command, but has no reply.</summary>
internal sealed class KeyMissLookup(List<byte[]> keys, KeyMissBatch? ofScript) : GatheredReply
{
    private readonly KeyMissBatch _misses = ofScript ?? new();
    private int _sent;
    private bool _isIncomplete;

    /// <summary>Starts the lookups for a command that is about to run, if it reads keys.</summary>
    public static void Start(RespSession session, CommandSpec spec, in RespCommand command)
    {
        // Outside a script, lookups beyond the first window would run after the connection's later commands, and hold memory meanwhile.
        KeyMissBatch? ofScript = (session.Server.Gate as CopiesGate)?.Misses;
        if (KeyMisses.KeysReadBy(spec, command, ofScript is null ? KeyScatter.Window + 1 : int.MaxValue) is { Count: > 0 } keys)
        {
            bool isCut = ofScript is null && keys.Count > KeyScatter.Window;
            var lookup = new KeyMissLookup(isCut ? keys[..^1] : keys, ofScript) { Number = session.NextNumber, _isIncomplete = isCut };
            session.Gather(lookup, exclusive: false);
            lookup.Continue(session);
        }
    }

    /// <summary>A failed lookup only affects the subscribers. The command reports its own failures.</summary>
    protected override bool IsResult(FaultCode fault) => true;

    /// <inheritdoc/>
    protected override bool Take(RespSession session, int part, in Reply reply)
    {
        _isIncomplete |= reply.Fault != FaultCode.None;
        if (reply.Fault == FaultCode.None && (reply.Flags & ReplyFlags.Found) == ReplyFlags.None)
        {
            _misses.Add(keys[part]);
        }

        return false;
    }

    /// <inheritdoc/>
    protected override void Continue(RespSession session)
    {
        for (; _sent < keys.Count && Outstanding < KeyScatter.Window; _sent++)
        {
            Outstanding++;
            session.Send(new Request { Operation = Operation.Measure, Key = keys[_sent], Id = RequestId.Of(Number, _sent) });
        }

        // A script's misses are published when it has committed.
        if (Outstanding == 0 && ofScript is null)
        {
            KeyMisses.Publish(session.Server, _misses);
            if (_isIncomplete)
            {
                KeyMisses.ReportLoss(session.Server);
            }
        }
    }

    /// <inheritdoc/>
    protected override void WriteResult(RespWriter writer)
    {
        // The client sent no command for it.
    }
}
