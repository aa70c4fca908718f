using Holdfast.Access;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Resp.Replies;

/// <summary>
/// The reply to a command that waits while its keys have nothing for it. It waits for its turn at the leader of each key
/// (<see cref="Operation.Await"/>), and then sends an ordinary request with its rank. If that finds nothing, it waits again in its old
/// place. The leader's class BlockedClients describes the whole life cycle.
/// </summary>
/// <param name="keys">The keys that it waits for, each once.</param>
/// <param name="user">Who gave the command.</param>
internal abstract class WaitingReply(IReadOnlyList<byte[]> keys, User user) : GatheredReply
{
    /// <summary>Who waits longer asks again, so that one that was forgotten somewhere doesn't wait for ever.</summary>
    private const long MostWaitMs = 30_000;

    /// <summary>Nobody sees the end of that.</summary>
    private const long Ever = 1L << 50;

    private readonly bool[] _asked = new bool[keys.Count];
    private UInt128 _ticket;
    private long _untilMicros;
    private bool _isOver;
    private bool _hasPlaces;

    /// <summary>Whether it waits, so that its client may leave without losing anything.</summary>
    public bool IsWaiting { get; private set; }

    /// <summary>Whether it ends by itself if nothing arrives.</summary>
    public bool HasTimeout => _untilMicros != long.MaxValue;

    /// <summary>The keys that it waits for, each once. They never change, so any thread may read them.</summary>
    public IReadOnlyList<byte[]> Keys => keys;

    /// <summary>Whether the wait ends when one of its keys is deleted.</summary>
    public virtual bool EndsOnDeletion => false;

    /// <summary>Whether it has asked for a turn.</summary>
    protected bool HasWaited { get; private set; }

    /// <summary>Orders its requests among those of other woken clients. A few bits tell apart the clients of one microsecond.</summary>
    protected Revision Rank => new(((ulong)(_ticket >> 64) << 10) | ((((ulong)_ticket >> 32) + (ulong)_ticket) & 0x3FF));

    /// <summary>After how many ms it takes a turn without being woken; null if it only waits to be woken.</summary>
    protected virtual long? PollMs => null;

    /// <summary>Whether it takes one more turn when its time is over, instead of ending at once.</summary>
    protected virtual bool HasLastTurn => false;

    /// <summary>Whether its time is over, so that it must not wait again.</summary>
    protected bool IsTimedOut { get; private set; }

    /// <summary>Ends the wait, with an error if there is one, else as if its time were over.</summary>
    public void End(RespSession session, ReadOnlySpan<byte> error)
    {
        if (!error.IsEmpty)
        {
            Fail(error);
        }

        Leave(session);
    }

    /// <summary>Gives up its places.</summary>
    public void Leave(RespSession session)
    {
        (_isOver, IsWaiting, Outstanding) = (true, false, 0);
        GiveUpPlaces(session);
    }

    /// <summary>Takes its place in time, and may wait for so many ms from now on; 0 stands for any time.</summary>
    protected void Arrive(RespSession session, long milliseconds)
    {
        // Two nodes may number their clients alike.
        ulong client = ((ulong)session.Client.Id << 32) | session.Server.RunTag;
        _ticket = new UInt128((ulong)session.Server.Clock.UnixTimeMicroseconds, client);
        _untilMicros = milliseconds is 0 or >= Ever ? long.MaxValue : session.Context.NowMicros + (milliseconds * 1_000);
        Outstanding = 1;
    }

    /// <summary>Waits for a turn at any key.</summary>
    protected void Await(RespSession session)
    {
        if (IsWrite && session.Server.IsStandby)
        {
            End(session, "UNBLOCKED force unblock from blocking operation, instance state changed (master -> replica?)"u8);
            return;
        }

        (IsWaiting, session.Client.BlockedCommand) = (true, this);
        long left = Math.Min(((_untilMicros - session.Context.NowMicros) / 1_000) + 1, Math.Min(PollMs ?? MostWaitMs, MostWaitMs));
        for (int i = 0; i < keys.Count; i++)
        {
            if (!_asked[i])
            {
                _asked[i] = true;
                Ask(session, i, Math.Max(left, 1), RequestId.Of(Number, i));
            }
        }

        (HasWaited, _hasPlaces) = (true, true);
    }

    /// <summary>The id for one of its own requests, whose reply goes to <see cref="TakeOwn"/>.</summary>
    protected ulong IdOf(int part) => RequestId.Of(Number, (2 * keys.Count) + part);

    /// <summary>
    /// Sends one of its own requests, unless that could take elements for a client that has disconnected. A turn may be handled before an
    /// earlier close, so this checks the connection. As in Redis, a half-close ends only a command that has blocked.
    /// </summary>
    protected void Send(RespSession session, in Request request, bool mayBeStale = false)
    {
        IRespOutput host = session.Context.Output;
        if (IsWrite && (host.IsClosedByHost || (HasWaited && host.IsClosedByClient)))
        {
            // Closing a blocked client passes its turn to the next one.
            IsWaiting = true;
            host.RequestClose();
            return;
        }

        session.Send(HasWaited ? request with { Revision = Rank } : request, mayBeStale);
    }

    /// <summary>Ends with the fault of a reply.</summary>
    protected void FailBy(RespSession session, in Reply reply) => End(session, FaultText.Of(reply.Fault, reply.Outcome, reply.Payload, IsWrite));

    /// <summary>What it waits for at a key, without its place.</summary>
    protected abstract ElementWait WaitAt(int key);

    /// <summary>It is its turn at a key.</summary>
    protected abstract void UseTurn(RespSession session, int key);

    /// <summary>A key's leader reports more elements than waiting clients.</summary>
    protected virtual void OnBacklog(RespSession session, int key)
    {
    }

    /// <summary>Takes the reply to one of its own requests.</summary>
    protected abstract void TakeOwn(RespSession session, int part, in Reply reply);

    /// <inheritdoc/>
    protected sealed override bool IsResult(FaultCode fault) => true;

    /// <inheritdoc/>
    protected sealed override bool Take(RespSession session, int part, in Reply reply)
    {
        if (part >= 2 * keys.Count)
        {
            TakeOwn(session, part - (2 * keys.Count), reply);
        }
        else if (part < keys.Count)
        {
            TakeTurn(session, part, reply);
        }
        else
        {
            TakeLeader(session, part - keys.Count, reply);
        }

        Outstanding = _isOver ? 0 : 1;
        return false;
    }

    private void TakeTurn(RespSession session, int key, in Reply reply)
    {
        _asked[key] = false;
        if ((reply.Flags & ReplyFlags.More) != ReplyFlags.None)
        {
            OnBacklog(session, key);
        }

        if (!IsWaiting)
        {
            return;
        }

        if (reply.Fault == FaultCode.NoLeader)
        {
            // A read finds the next leader, or fails as others do.
            _asked[key] = true;
            session.Send(new Request { Operation = Operation.Measure, Key = keys[key], Id = RequestId.Of(Number, keys.Count + key) }, mayBeStale: false);
        }
        else if (reply.Fault == FaultCode.Moved)
        {
            // The timer's reply is like a wake-up without a turn, after which it waits at the key's new partition.
            _asked[key] = true;
            ReplyLater(session, key, MovedRetryMs);
        }
        else if (reply.Fault is not (FaultCode.None or FaultCode.Timeout))
        {
            FailBy(session, reply);
        }
        else if ((reply.Flags & ReplyFlags.Found) != ReplyFlags.None)
        {
            BeginTurn(session, key);
        }
        else if (session.Context.NowMicros >= _untilMicros)
        {
            IsTimedOut = true;
            if (HasLastTurn)
            {
                // It may just have got a turn at another key, for which its own last requests would wait.
                GiveUpPlaces(session);
                BeginTurn(session, key);
            }
            else
            {
                Leave(session);
            }
        }
        else if (PollMs is not null)
        {
            BeginTurn(session, key);
        }
        else
        {
            Await(session);
        }
    }

    // While it uses a turn at another key, what that brings must not be lost.
    private void TakeLeader(RespSession session, int key, in Reply reply)
    {
        _asked[key] = false;
        if (IsWaiting && reply.Fault is (FaultCode.None or FaultCode.Moved))
        {
            Await(session);
        }
        else if (IsWaiting)
        {
            FailBy(session, reply);
        }
    }

    private void BeginTurn(RespSession session, int key)
    {
        IsWaiting = false;

        // The time spent blocked doesn't count for the slow log.
        session.Replies[Number].TakenMicros = session.Context.NowMicros;
        if (session.Access.StillHasRightsOf(user))
        {
            UseTurn(session, key);
        }
        else
        {
            End(session, "NOPERM ACL rules changed while the command was blocked."u8);
        }
    }

    private void GiveUpPlaces(RespSession session)
    {
        for (int i = 0; _hasPlaces && i < keys.Count; i++)
        {
            Ask(session, i, milliseconds: 0, RequestId.Unheard);
        }

        _hasPlaces = false;
    }

    private void Ask(RespSession session, int key, long milliseconds, ulong id)
    {
        ElementWait wait = WaitAt(key) with { HasWaited = HasWaited, Ticket = _ticket };
        Span<byte> value = stackalloc byte[ElementWait.Size + (wait.Stream?.Size ?? 0)];
        wait.Write(value);
        Request request = new() { Operation = Operation.Await, Key = keys[key], Value = value, Argument = milliseconds, Id = id };
        session.Send(request with { Revision = Rank }, mayBeStale: false, waitMs: (uint)milliseconds);
    }
}
