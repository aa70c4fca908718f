using Holdfast.Access;
using Holdfast.Resp.Commands;
using Holdfast.Resp.Pending;
using Holdfast.Resp.Scripts;

namespace Holdfast.Resp;

// Commands that wait for elements.
public sealed partial class RespSession
{
    /// <summary>Whether the client waits for elements. What it sends meanwhile is for later, and when it leaves that is to be noticed.</summary>
    public bool IsBlocked => Blocked is not null;

    /// <summary>Whether the command at hand is a script's.</summary>
    internal bool IsOfScript => Server.Gate is CopiesGate;

    /// <summary>Whether the keys of the command at hand are in several partitions.</summary>
    internal bool HasKeysOverPartitions => _isOverPartitions;

    /// <summary>Whether the first key of a blocking pop had spare elements, and no pop has come back empty since.</summary>
    internal bool HasBacklog { get; set; }

    /// <summary>The session's time, in monotonic µs.</summary>
    internal long NowMicros => _nowMicros;

    private WaitingReply? Blocked => _pending.Count == 1 && _pending[_pending.First].Gathered is WaitingReply { IsWaiting: true } waiting ? waiting : null;

    /// <summary>Ends the client's wait, with an error or as if its time were over (CLIENT UNBLOCK).</summary>
    public void Unblock(bool withError)
    {
        if (_disposed || Blocked is not { } pop)
        {
            return;
        }

        ReadClock();
        pop.End(this, withError ? "UNBLOCKED client unblocked via CLIENT UNBLOCK"u8 : default);
        int errors = _errors.Value;
        Complete(pop.Number, errors);
        HandOver();
        _output.Changed();
    }

    /// <summary>Makes the command at hand pending on elements.</summary>
    internal void Block(AwaitedPop pop, long milliseconds)
    {
        BlockingPop blocking = new(pop, _isOverPartitions, _login.User) { Number = NextNumber, IsWrite = true };
        Gather(blocking, exclusive: true);
        blocking.Start(this, milliseconds);
    }

    /// <summary>Makes the command at hand pending on reads of its streams one by one; it waits for so many ms if they find nothing, 0 standing for any time.</summary>
    internal void ReadStreams(StreamQuery query, long? milliseconds)
    {
        if (_isCall && milliseconds is not null)
        {
            RefuseInCall($"{_spec!.FullName} block");
            return;
        }

        StreamReading reading = new(query, _login.User) { Number = NextNumber, IsWrite = query.Group is not null };
        Gather(reading, exclusive: true);
        reading.Start(this, milliseconds);
    }

    /// <summary>A command takes time from now on: it only waited before.</summary>
    internal void RestartTime(ulong number) => _pending[number].TakenMicros = _nowMicros;

    /// <summary>Whether the client still has the rights that it had as a user.</summary>
    internal bool MayStillActAs(User user) => Server.Access.IsCurrent(_login)
        || (Server.Access.Renew(_login) is { IsNobody: false } login && TryBecome(login) && login.User.HasRightsOf(user));

    /// <summary>Of a command that waited at several keys, replies may come after it was answered.</summary>
    private bool IsOver(ulong number) => number < _pending.First || _pending[number].Is(PendingFlags.Answered);
}
