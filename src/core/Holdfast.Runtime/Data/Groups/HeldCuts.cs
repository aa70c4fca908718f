using Holdfast.Api;
using Holdfast.Runtime.Data.Requests;

namespace Holdfast.Runtime.Data.Groups;

/// <summary>The earlier moments that a partition's leader keeps for who reads them page by page, and how long nobody has.</summary>
internal sealed class HeldCuts(PartitionMachine machine)
{
    /// <summary>How many there may be at a time; whoever asks for another one finds none.</summary>
    private const int Most = 1_000;

    /// <summary>How often <see cref="EndIdle"/> comes before one that nobody reads ends. A reader may be slow, and holds a page of each partition.</summary>
    private const int Patience = 300;

    /// <summary>The same, of one that was never read: perhaps whoever asked for it never heard of it.</summary>
    private const int FirstPatience = 30;

    /// <summary>The same, of one that was read to its end: the last answer may have been lost.</summary>
    private const int LastPatience = 5;

    private readonly Dictionary<TransactionId, int> _patience = [];
    private readonly Dictionary<TransactionId, (EngineSession Session, long SilentAtMicros)> _readers = [];
    private (int Slots, long Bytes) _limit = (-1, 0);

    /// <summary>Whether a client may still read one. Only the leader has them, so they end when leadership moves.</summary>
    public bool AreKept => _patience.Count > 0;

    /// <summary>
    /// Whether one is being read through a node that is still there. Only then do hand-overs wait. A cut survives them while it has memory
    /// for the keys that leave, so a reader that starts late or returns through another node can continue.
    /// </summary>
    public bool HasReaders => _readers.Values.Any(static reader =>
        !reader.Session.IsForwarder || (!reader.Session.IsClosed && reader.Session.SilentAtMicros == reader.SilentAtMicros));

    /// <summary>The most memory that all of them may take, by the slots of the partition.</summary>
    public Func<int, long> MaxBytesOf { get; set; } = static _ => long.MaxValue;

    /// <summary>Before an entry is applied: whether this node was asked for it, and so keeps the moment that it may ask for.</summary>
    public void Expect(bool isAsked)
    {
        machine.State.Cuts.KeepsRequested = isAsked;
        if (_limit.Slots != machine.Slots.Count)
        {
            _limit = (machine.Slots.Count, MaxBytesOf(machine.Slots.Count));
        }

        machine.State.Cuts.MaxBytes = _limit.Bytes;
    }

    /// <summary>One was begun.</summary>
    public void Begin(TransactionId id)
    {
        if (_patience.Count < Most)
        {
            _patience.TryAdd(id, FirstPatience);
        }
        else
        {
            machine.State.Cuts.End(id);
        }
    }

    /// <summary>Notes the session of a read when it arrives. Its node may be gone by the time of the reply.</summary>
    public void NoteReader(TransactionId id, EngineSession session)
    {
        if (_patience.ContainsKey(id))
        {
            _readers[id] = (session, session.SilentAtMicros);
        }
    }

    /// <summary>A node may have restarted before it counted as down. The remaining readers return with their next read.</summary>
    public void ForgetReaders() => _readers.Clear();

    /// <summary>Somebody has read some of one.</summary>
    public void Read(TransactionId id, bool isDone)
    {
        if (_patience.ContainsKey(id))
        {
            _patience[id] = isDone ? LastPatience : Patience;
        }
    }

    /// <summary>Nobody reads one any more.</summary>
    public void End(TransactionId id)
    {
        _patience.Remove(id);
        _readers.Remove(id);
        machine.State.Cuts.End(id);
    }

    /// <summary>Each second or so: ends those that nobody reads.</summary>
    public void EndIdle()
    {
        foreach (TransactionId id in _patience.Keys.ToArray())
        {
            if (--_patience[id] == 0)
            {
                End(id);
            }
        }
    }
}
