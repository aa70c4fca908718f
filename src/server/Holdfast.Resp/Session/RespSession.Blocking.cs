using Holdfast.Resp.Blocking;
using Holdfast.Resp.Commands;
using Holdfast.Resp.Replies;
using Holdfast.Resp.Scripts;
using Holdfast.Resp.Streams;

namespace Holdfast.Resp;

// Commands that wait for elements.
public sealed partial class RespSession
{
    // A paused client that has sent more is no longer read from, so that a bulk load waits instead of exceeding the input limit.
    private const int MaxPausedInputBytes = 1 << 20;

    /// <summary>Whether the client waits for elements or a pause's end. The host keeps reading, to notice if it disconnects.</summary>
    public bool IsBlocked => Replies.Blocked is not null
        || (Client is { IsPaused: true, InputBytes: < MaxPausedInputBytes } && Replies.Count == 0);

    /// <summary>Whether the command at hand is a script's.</summary>
    internal bool IsOfScript => Server.Gate is CopiesGate;

    /// <summary>The keys that had spare elements when the connection's blocking pops last looked.</summary>
    internal Backlogs Backlogs => field ??= new();

    /// <summary>Ends the client's wait, with an error or as if its time were over (CLIENT UNBLOCK).</summary>
    public void Unblock(bool withError)
    {
        if (Context.IsDisposed || Replies.Blocked is not { } pop)
        {
            return;
        }

        Context.ReadClock();
        pop.End(this, withError ? "UNBLOCKED client unblocked via CLIENT UNBLOCK"u8 : default);
        Complete(pop.Number, Replies.Errors);
        _requests.Flush();
        _output.Changed();
    }

    /// <summary>Makes the command at hand pending on elements.</summary>
    internal void Block(AwaitedPop pop, long milliseconds)
    {
        BlockingPop blocking = new(pop, Login.User) { Number = NextNumber, IsWrite = true };
        Gather(blocking, exclusive: true);
        blocking.Start(this, milliseconds);
    }

    /// <summary>Starts a <see cref="StreamReading"/>. If it finds nothing, it waits for so many ms, or without a limit for 0.</summary>
    internal void ReadStreams(StreamQuery query, long? milliseconds, bool isBatch)
    {
        if (Context.IsCall && milliseconds is not null)
        {
            Writer.Error(SessionAccess.NeedsConnection($"{Replies.Spec!.FullName} block"));
            return;
        }

        StreamReading reading = new(query, Login.User)
        {
            Number = NextNumber,
            IsWrite = query.Group is not null,
            IsBatch = isBatch,
            MayBePacked = JoinsPack || (_isPlain && _hasMoreInput),
        };
        Gather(reading, exclusive: !reading.MayBePacked);
        reading.Start(this, milliseconds);
    }
}
