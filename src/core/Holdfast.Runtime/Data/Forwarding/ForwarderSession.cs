using System.Numerics;
using System.Runtime.InteropServices;
using Holdfast.Api;
using Holdfast.Keyspace;
using Holdfast.Primitives;

namespace Holdfast.Runtime.Data.Forwarding;

/// <summary>
/// The numbers under which this process forwards writes to one partition, so that one that is sent again takes effect once (Ongaro §6.3).
/// </summary>
/// <param name="random">Gives each session its id.</param>
/// <param name="releaseBytes">How many bytes of results may pass an open number before the partition is notified.</param>
internal sealed class ForwarderSession(SeededRandom random, int releaseBytes)
{
    // The estimated sizes of a stored result without a payload, and of the record that one with a payload may get.
    private const int ResultBytes = 16;
    private const int RecordBytes = 96;

    private const int LargeResultBytes = 64 << 10;

    private const int BlockNumbers = SessionRelease.BlockNumbers;

    // In ascending order. Blocks without open numbers are removed whenever the list has doubled.
    private readonly List<Block> _blocks = [];
    private int _compactAtCount;
    private long _passedBytes;

    // A later write frees at most one large result, so those pile up even if they are closed in order.
    private long _largeBytes;

    /// <summary>The session; never zero.</summary>
    public ulong Id { get; private set; } = NewId(random);

    /// <summary>The last number that was taken; zero when none was.</summary>
    public ulong Last { get; private set; }

    /// <summary>The lowest number that is not closed.</summary>
    public ulong LowestOpen { get; private set; } = 1;

    /// <summary>Whether the partition knows the session: a write of it was applied.</summary>
    public bool IsBegun { get; private set; }

    /// <summary>Whether a number can be taken: the second one only once the partition knows the session.</summary>
    public bool CanTake => IsBegun || Last == 0;

    /// <summary>Whether the partition keeps enough closed results to be worth a release.</summary>
    public bool NeedsRelease => Math.Max(_passedBytes, _largeBytes) >= releaseBytes;

    /// <summary>Takes the next number; <see cref="CanTake"/> must hold.</summary>
    public ulong Take()
    {
        Invariant.Require(CanTake, "the second number is taken only after the first write was applied");
        if (++Last == 1 || Last % BlockNumbers == 0)
        {
            AddBlock(FirstOfBlock(Last));
        }

        BlockAt(_blocks.Count - 1).Open |= Bit(Last);
        return Last;
    }

    /// <summary>
    /// A write's number with the lowest one that is open now. A write of an earlier session, which may have been applied there, keeps its number
    /// there; nobody counts any more what is open before it.
    /// </summary>
    public SessionNumber NumberOf(ulong id, ulong sequence) => new(id, sequence, id == Id ? LowestOpen : sequence);

    /// <summary>Whether a number that was taken is not closed.</summary>
    public bool IsOpen(ulong sequence) => IndexOf(sequence) is >= 0 and int index && (BlockAt(index).Open & Bit(sequence)) != 0;

    /// <summary>The highest open number below an open one; zero if there is none.</summary>
    public ulong OpenBefore(ulong sequence)
    {
        ulong mask = Bit(sequence) - 1;
        for (int index = IndexOf(sequence); ; index--, mask = ulong.MaxValue)
        {
            Block block = _blocks[index];
            ulong open = block.Open & mask;
            if (open != 0 || block.First <= LowestOpen)
            {
                return open == 0 ? 0 : block.First + (ulong)BitOperations.Log2(open);
            }
        }
    }

    /// <summary>
    /// Nobody waits any more for the answer to a number. From when a later write is applied that says so, the partition does not take a late
    /// copy of this one. When it was the first, and is not known to have begun the session, another session takes its place.
    /// </summary>
    public void Close(ulong id, ulong sequence, bool wasApplied, int payloadBytes = 0)
    {
        if (id != Id)
        {
            return;
        }

        IsBegun |= wasApplied;
        if (!IsBegun)
        {
            Renew();
            return;
        }

        int index = IndexOf(sequence);
        Invariant.Require(index >= 0 && (BlockAt(index).Open & Bit(sequence)) != 0, "a number is closed once, after it was taken");
        BlockAt(index).Open &= ~Bit(sequence);
        _largeBytes += payloadBytes >= LargeResultBytes ? payloadBytes : 0;
        if (sequence != LowestOpen)
        {
            _passedBytes += payloadBytes == 0 ? ResultBytes : (long)RecordBytes + payloadBytes;
            return;
        }

        LowestOpen = FindLowestOpen(index);
        _passedBytes = LowestOpen > Last ? 0 : _passedBytes;
    }

    /// <summary>Encodes the closed numbers as a <see cref="SessionRelease"/>, and counts their results as freed.</summary>
    public byte[] TakeRelease()
    {
        (_passedBytes, _largeBytes) = (0, 0);
        return SessionRelease.Encode(
            Id, Last + 1, [.. _blocks.Where(static block => block.Open != 0).Select(static block => (block.First, block.Open))]);
    }

    /// <summary>The last release may not have been applied, so another is needed unless all numbers are closed by now.</summary>
    public void OnReleaseFailed() => _passedBytes += IsBegun && LowestOpen <= Last ? releaseBytes : 0;

    /// <summary>Goes on with another session: the partition does not know this one, or no more.</summary>
    public void Renew()
    {
        (Id, Last, LowestOpen, IsBegun) = (NewId(random), 0, 1, false);
        (_passedBytes, _largeBytes) = (0, 0);
        _blocks.Clear();
    }

    private static ulong NewId(SeededRandom random)
    {
        ulong id;
        do
        {
            id = random.NextUInt64();
        }
        while (id == 0);
        return id;
    }

    private static ulong Bit(ulong sequence) => 1UL << (int)(sequence % BlockNumbers);

    private static ulong FirstOfBlock(ulong sequence) => sequence - (sequence % BlockNumbers);

    private ref Block BlockAt(int index) => ref CollectionsMarshal.AsSpan(_blocks)[index];

    // Negative if the number's block was removed.
    private int IndexOf(ulong sequence) => CollectionsMarshal.AsSpan(_blocks).BinarySearch(new BlockKey(FirstOfBlock(sequence)));

    private void AddBlock(ulong first)
    {
        if (_blocks.Count >= _compactAtCount)
        {
            _blocks.RemoveAll(static block => block.Open == 0);
            _compactAtCount = 2 * _blocks.Count;
        }

        _blocks.Add(new Block { First = first });
    }

    private ulong FindLowestOpen(int fromIndex)
    {
        foreach (ref readonly Block block in CollectionsMarshal.AsSpan(_blocks)[fromIndex..])
        {
            if (block.Open != 0)
            {
                return block.First + (ulong)BitOperations.TrailingZeroCount(block.Open);
            }
        }

        return Last + 1;
    }

    private readonly struct BlockKey(ulong first) : IComparable<Block>
    {
        public int CompareTo(Block other) => first.CompareTo(other.First);
    }

    private struct Block
    {
        public ulong First { get; init; }

        public ulong Open { get; set; }
    }
}
