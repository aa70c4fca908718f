using System.Numerics;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Runtime.Data.Routing;

/// <summary>
/// The numbers under which this process forwards writes to one partition, so that one that is sent again takes effect once (Ongaro §6.3).
/// </summary>
/// <param name="random">Gives each session its id.</param>
/// <param name="featureLevel">Returns the cluster's feature level.</param>
internal sealed class ForwarderSession(SeededRandom random, Func<uint> featureLevel)
{
    /// <summary>How many writes may be open at once. A partition of any version keeps 10,000 results for a session.</summary>
    public const int MaxOpen = 8192;

    /// <summary>
    /// The partition keeps all results after the lowest open number. Writes pass a slow one until their results take this much, which
    /// is an eighth of the partition's session table.
    /// </summary>
    public const int MaxKeptBytes = 8 << 20;

    /// <summary>The estimated size of a result without a payload. It limits the numbers in use to well below two million.</summary>
    public const int ResultBytes = 16;

    // A result with a payload may get a record of its own.
    private const int RecordBytes = 96;
    private const int BlockNumbers = 64;

    // A ring that covers the numbers from the lowest open one on. Its length is a power of two.
    private Block[] _blocks = new Block[2];
    private int _openCount;
    private long _keptBytes;

    /// <summary>The session; never zero.</summary>
    public ulong Id { get; private set; } = NewId(random);

    /// <summary>The last number that was taken; zero when none was.</summary>
    public ulong Last { get; private set; }

    /// <summary>The lowest number that is not closed.</summary>
    public ulong LowestOpen { get; private set; } = 1;

    /// <summary>Whether the partition knows the session: a write of it was applied.</summary>
    public bool IsBegun { get; private set; }

    /// <summary>Whether a number can be taken: the second one only once the partition knows the session.</summary>
    public bool CanTake => IsBegun ? IsBelow(MaxOpen, MaxKeptBytes) : Last == 0;

    /// <summary>Whether enough numbers can be taken for the waiting writes to resume.</summary>
    public bool HasRoom => IsBegun ? IsBelow((MaxOpen / 2) + 1, MaxKeptBytes - (MaxOpen * ResultBytes)) : Last == 0;

    /// <summary>Takes the next number; <see cref="CanTake"/> must hold.</summary>
    /// <param name="isPassable">Whether <see cref="OpenBefore"/> skips the number, so that later writes don't wait for it.</param>
    public ulong Take(bool isPassable = false)
    {
        Invariant.Require(CanTake, "a number is taken only when there is room for its answer");
        if (((Last + 1) / BlockNumbers) - (LowestOpen / BlockNumbers) == (ulong)_blocks.Length)
        {
            Grow();
        }

        ref Block block = ref BlockOf(++Last);
        block.Open |= Bit(Last);
        block.Passable |= isPassable ? Bit(Last) : 0;
        _openCount++;
        return Last;
    }

    /// <summary>
    /// A write's number with the lowest one that is open now. A write of an earlier session, which may have been applied there, keeps its number
    /// there; nobody counts any more what is open before it.
    /// </summary>
    public SessionNumber NumberOf(ulong id, ulong sequence) => new(id, sequence, id == Id ? LowestOpen : sequence);

    /// <summary>Whether a number that was taken is not closed.</summary>
    public bool IsOpen(ulong sequence) => sequence >= LowestOpen && (BlockOf(sequence).Open & Bit(sequence)) != 0;

    /// <summary>The highest open, non-passable number below <paramref name="sequence"/>; zero if there is none.</summary>
    public ulong OpenBefore(ulong sequence)
    {
        ulong mask = Bit(sequence) - 1;
        for (ulong first = FirstOfBlock(sequence); ; first -= BlockNumbers, mask = ulong.MaxValue)
        {
            ulong open = BlockOf(first).Open & ~BlockOf(first).Passable & mask;
            if (open != 0 || first <= LowestOpen)
            {
                return open == 0 ? 0 : first + (ulong)BitOperations.Log2(open);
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

        Invariant.Require(sequence <= Last && IsOpen(sequence), "a number is closed once, after it was taken");
        ref Block block = ref BlockOf(sequence);
        long bytes = payloadBytes == 0 ? ResultBytes : (long)RecordBytes + payloadBytes;
        block.Open &= ~Bit(sequence);
        block.KeptBytes += bytes;
        _keptBytes += bytes;
        _openCount--;
        if (sequence == LowestOpen)
        {
            FindLowestOpen();
        }
    }

    /// <summary>Goes on with another session: the partition does not know this one, or no more.</summary>
    public void Renew()
    {
        (Id, Last, LowestOpen, IsBegun) = (NewId(random), 0, 1, false);
        (_openCount, _keptBytes) = (0, 0);
        Array.Clear(_blocks);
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

    private ref Block BlockOf(ulong sequence) => ref _blocks[(sequence / BlockNumbers) & (ulong)(_blocks.Length - 1)];

    private bool IsBelow(int open, int keptBytes) => Last - LowestOpen + 1 < (ulong)open
        || (_openCount < open && _keptBytes < keptBytes && featureLevel() >= FeatureLevels.Pieces);

    private void FindLowestOpen()
    {
        ulong first = FirstOfBlock(LowestOpen);
        for (; BlockOf(first).Open == 0 && first < FirstOfBlock(Last + 1); first += BlockNumbers)
        {
            _keptBytes -= BlockOf(first).KeptBytes;
            BlockOf(first) = default;
        }

        LowestOpen = _openCount == 0 ? Last + 1 : first + (ulong)BitOperations.TrailingZeroCount(BlockOf(first).Open);
    }

    private void Grow()
    {
        var larger = new Block[2 * _blocks.Length];
        for (ulong first = FirstOfBlock(LowestOpen); first <= Last; first += BlockNumbers)
        {
            larger[(first / BlockNumbers) & (ulong)(larger.Length - 1)] = BlockOf(first);
        }

        _blocks = larger;
    }

    private struct Block
    {
        public ulong Open { get; set; }

        public ulong Passable { get; set; }

        public long KeptBytes { get; set; }
    }
}
