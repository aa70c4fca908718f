using System.Runtime.InteropServices;
using Holdfast.Api;
using Holdfast.Runtime.Data.Requests;

namespace Holdfast.Runtime.Peers.InterEngine;

/// <summary>The properties that a proxy session copies from its original.</summary>
[Flags]
internal enum SessionTraits : byte
{
    None = 0,
    IsForwarder = 1,
    IsCounted = 2,
    IsOfTransactions = 4,
    IsOrdered = 8,
    PublishesCommits = 16,
    IsDirected = 32,
}

/// <summary>
/// Sends requests to the engine that owns their partition. A proxy session there submits them in the same order, with the same ids, and
/// sends the replies back, under credit-based flow control. Messages between engines aren't lost, so nothing is kept for a retry.
/// </summary>
internal sealed class ProxySessions(EngineOutbox outbox, IRequestRouter router, int engines)
{
    /// <summary>A proxy session's reads wait while this many bytes of its replies are in flight or undelivered.</summary>
    private const long WindowBytes = 1 << 20;

    /// <summary>The same limit for all sessions of an engine together.</summary>
    private const long MaxUnreadBytes = 16 << 20;

    private readonly Dictionary<ulong, Origin> _origins = [];
    private readonly Dictionary<(int Engine, ulong Session), Proxy> _proxies = [];
    private readonly List<Origin> _creditDue = [];
    private ulong _lastId;

    /// <summary>Sends a session's request to another engine.</summary>
    public void Submit(int engine, EngineSession session, ReadOnlySpan<byte> request)
    {
        Origin origin = session.Origin ??= Open(session);
        origin.Engines |= 1 << engine;
        outbox.Add(engine, new ItemHead(ItemKind.Request, origin.Id, origin.Traits), request);
    }

    /// <summary>Handles an item about a session from another engine's batch.</summary>
    public void Receive(int from, in ItemHead head, ReadOnlySpan<byte> bytes, long nowMicros)
    {
        switch (head.Kind)
        {
            case ItemKind.Request:
                ref Proxy? proxy = ref CollectionsMarshal.GetValueRefOrAddDefault(_proxies, (from, head.Session), out _);
                (proxy ??= new Proxy(outbox, router, from, head)).Session.Submit(bytes);
                break;
            case ItemKind.Replies when _origins.TryGetValue(head.Session, out Origin? origin):
                origin.Session.Pass(bytes);
                origin.UncreditedBytes[from] += bytes.Length;
                if (origin.UncreditedBytes[from] >= WindowBytes / 2 && !origin.IsCreditDue)
                {
                    origin.IsCreditDue = true;
                    _creditDue.Add(origin);
                }

                break;
            case ItemKind.Credit:
                _proxies[(from, head.Session)].UncreditedBytes -= MemoryMarshal.Read<long>(bytes);
                break;
            case ItemKind.Closed when _proxies.Remove((from, head.Session), out Proxy? closed):
                closed.Session.Dispose();
                break;
            case ItemKind.Silent:
                _proxies[(from, head.Session)].Session.NoteSilent(nowMicros);
                break;
            case ItemKind.Withdrawing:
                _proxies[(from, head.Session)].Session.IsWithdrawing = bytes[0] != 0;
                break;
            default:
                break;
        }
    }

    /// <summary>Reopens the windows of the sessions whose clients have taken their replies.</summary>
    public void SendCredits()
    {
        for (int i = _creditDue.Count - 1; i >= 0; i--)
        {
            Origin origin = _creditDue[i];
            if (!origin.Session.TakesReplies || origin.Session.HasUndelivered)
            {
                continue;
            }

            origin.IsCreditDue = false;
            _creditDue.RemoveAt(i);
            for (int engine = 0; engine < engines; engine++)
            {
                Span<long> credit = origin.UncreditedBytes.AsSpan(engine, 1);
                if (credit[0] > 0)
                {
                    outbox.Add(engine, new ItemHead(ItemKind.Credit, origin.Id), MemoryMarshal.AsBytes(credit));
                    credit[0] = 0;
                }
            }
        }
    }

    private Origin Open(EngineSession session)
    {
        var origin = new Origin(this, session, ++_lastId, engines);
        _origins.Add(origin.Id, origin);
        return origin;
    }

    private void Close(Origin origin)
    {
        _origins.Remove(origin.Id);
        if (origin.IsCreditDue)
        {
            _creditDue.Remove(origin);
        }

        Notify(origin, ItemKind.Closed);
    }

    private void Notify(Origin origin, ItemKind kind, params ReadOnlySpan<byte> bytes)
    {
        for (int engine = 0; engine < engines; engine++)
        {
            if ((origin.Engines & (1 << engine)) != 0)
            {
                outbox.Add(engine, new ItemHead(kind, origin.Id), bytes);
            }
        }
    }

    /// <summary>A session of this engine that has proxy sessions at others.</summary>
    internal sealed class Origin(ProxySessions owner, EngineSession session, ulong id, int engines)
    {
        public EngineSession Session => session;

        public ulong Id => id;

        public SessionTraits Traits { get; } = (session.IsForwarder ? SessionTraits.IsForwarder : SessionTraits.None)
            | (session.IsCounted ? SessionTraits.IsCounted : SessionTraits.None)
            | (session.IsDirected ? SessionTraits.IsDirected : SessionTraits.None)
            | (session.IsOfTransactions ? SessionTraits.IsOfTransactions : SessionTraits.None)
            | (session.IsOrdered ? SessionTraits.IsOrdered : SessionTraits.None)
            | (session.PublishesCommits ? SessionTraits.PublishesCommits : SessionTraits.None);

        /// <summary>One bit for each engine that has a proxy session.</summary>
        public int Engines { get; set; }

        /// <summary>The bytes of replies that each engine has sent since its last credit.</summary>
        public long[] UncreditedBytes { get; } = new long[engines];

        /// <summary>Whether some engine has used up half its window.</summary>
        public bool IsCreditDue { get; set; }

        /// <summary>Closes the proxy sessions.</summary>
        public void Close() => owner.Close(this);

        /// <summary>Passes <see cref="EngineSession.NoteSilent"/> on to the proxy sessions.</summary>
        public void NoteSilent() => owner.Notify(this, ItemKind.Silent);

        /// <summary>Passes <see cref="EngineSession.IsWithdrawing"/> on to the proxy sessions.</summary>
        public void NoteWithdrawing() => owner.Notify(this, ItemKind.Withdrawing, session.IsWithdrawing ? (byte)1 : (byte)0);
    }

    /// <summary>A session here that acts for one of another engine.</summary>
    private sealed class Proxy : IReplySink
    {
        private readonly EngineOutbox _outbox;
        private readonly int _engine;
        private readonly ItemHead _replies;
        private readonly long _maxUnreadBytes;

        public Proxy(EngineOutbox outbox, IRequestRouter router, int engine, in ItemHead first)
        {
            (_outbox, _engine, _replies) = (outbox, engine, new ItemHead(ItemKind.Replies, first.Session));
            _maxUnreadBytes = Math.Min(MaxUnreadBytes, router.Replies.MaxUndeliveredBytes * 2);
            Session = new EngineSession(router, this, first.Traits.HasFlag(SessionTraits.IsForwarder))
            {
                IsCounted = first.Traits.HasFlag(SessionTraits.IsCounted),
                IsDirected = first.Traits.HasFlag(SessionTraits.IsDirected),
                IsOfTransactions = first.Traits.HasFlag(SessionTraits.IsOfTransactions),
                IsOrdered = first.Traits.HasFlag(SessionTraits.IsOrdered),
                PublishesCommits = first.Traits.HasFlag(SessionTraits.PublishesCommits),
                QueuedBytes = () => outbox.UnreadBy(engine),
            };
        }

        public EngineSession Session { get; }

        public long UncreditedBytes { get; set; }

        public bool HasRoom => UncreditedBytes < WindowBytes && _outbox.UnreadBy(_engine) < _maxUnreadBytes;

        public void OnReplies(ReadOnlySpan<byte> replies)
        {
            UncreditedBytes += replies.Length;
            _outbox.Add(_engine, _replies, replies);
        }
    }
}
