using System.Collections.Frozen;
using Holdfast.Resp.Commands;
using Holdfast.Resp.Protocol;

namespace Holdfast.Resp;

// What is particular to a session whose commands came over another protocol, which let their caller in.
public sealed partial class RespSession
{
    /// <summary>What is about the connection, or replies more than once.</summary>
    private static readonly FrozenSet<string> OfConnections = new[]
    {
        "auth", "hello", "reset", "quit", "client|reply", "client|tracking", "multi", "exec", "discard", "watch", "unwatch",
        "subscribe", "psubscribe", "ssubscribe", "unsubscribe", "punsubscribe", "sunsubscribe", "monitor",
    }.ToFrozenSet();

    private readonly bool _isCall;
    private bool _isCounted;

    /// <summary>Whether what is consumed now was not written by the caller, but makes one transaction of the commands.</summary>
    internal bool IsFraming { get; set; }

    /// <summary>
    /// Whether the command at hand makes sense here; answers it otherwise. None waits for elements: a caller that leaves may go unnoticed, and what it is given then is lost.
    /// </summary>
    private bool IsForCalls(CommandSpec spec)
    {
        if (!_isCall || IsFraming || !(OfConnections.Contains(spec.FullName) || (spec is { MayBlock: true, Keys.StreamsFrom: 0 } && !Transaction.IsOpen)))
        {
            return true;
        }

        RefuseInCall(spec.FullName);
        return Deny(default);
    }

    private void RefuseInCall(string what) => Writer.Error($"ERR '{what}' needs a connection of the Redis protocol");

    /// <summary>What the command exceeds of what the user may take; null when nothing. A call was counted as a request when its caller was let in.</summary>
    private string? FindExceeded(in RespCommand command)
    {
        if (!_isCall || (_isCounted && !IsFraming))
        {
            return _login.Meter.Refuse(command.Bytes, _nowMs);
        }

        _isCounted |= !IsFraming;
        _login.Meter.Count(command.Bytes, _nowMs);
        return null;
    }
}
