using System.Diagnostics.CodeAnalysis;

namespace Holdfast.Primitives;

/// <summary>
/// Which partition owns each slot, and which slots are about to move (docs/adr/0085). A cluster starts with even ranges. Immutable.
/// </summary>
public sealed class SlotLayout
{
    /// <summary>The most partitions that a cluster can have.</summary>
    public const int MaxPartitions = 1024;

    private const byte Format = 1;

    private readonly ushort[] _owners;
    private readonly uint[] _versions;
    private readonly SlotSet[] _slots;

    /// <summary>Creates the layout of a new cluster: one range per partition, in order, with sizes that differ by at most one.</summary>
    public SlotLayout(int partitions)
        : this(EvenOwners(partitions), new uint[partitions], move: null)
    {
    }

    private SlotLayout(ushort[] owners, uint[] versions, SlotMove? move)
    {
        (_owners, _versions, Move, Version) = (owners, versions, move, versions.Max());
        List<(SlotRange Slots, PartitionId Owner)> runs = [];
        for (int first = 0; first < Slot.Count; first += runs[^1].Slots.Count)
        {
            int count = owners.AsSpan(first).IndexOfAnyExcept(owners[first]);
            runs.Add((SlotRange.Of(first, count < 0 ? Slot.Count - first : count), new PartitionId(owners[first])));
        }

        ILookup<uint, SlotRange> ranges = runs.ToLookup(static run => run.Owner.Value, static run => run.Slots);
        _slots = [.. versions.Select((_, partition) => new SlotSet([.. ranges[(uint)partition]]))];
        Runs = runs;
        Owners = [.. ranges.Select(static owner => owner.Key).Order().Select(static owner => new PartitionId(owner))];
        OnlyOwner = runs is [var only] ? only.Owner : null;
    }

    /// <summary>The number of partitions, including idle ones, which own no slots. It never falls.</summary>
    public int Partitions => _versions.Length;

    /// <summary>The id of the last move that has ended; zero before the first.</summary>
    public uint Version { get; }

    /// <summary>Whether a move has begun since the cluster was formed.</summary>
    public bool HasChanged => Version > 0 || Move is not null;

    /// <summary>The move in progress. Its slots count as the source's until it ends, but requests for them have to wait.</summary>
    public SlotMove? Move { get; }

    /// <summary>All slots in order, as the longest ranges that have one owner.</summary>
    public IReadOnlyList<(SlotRange Slots, PartitionId Owner)> Runs { get; }

    /// <summary>The partitions that own slots, in order.</summary>
    public IReadOnlyList<PartitionId> Owners { get; }

    /// <summary>The partition that owns all slots, if one does.</summary>
    public PartitionId? OnlyOwner { get; }

    /// <summary>The layout with the given owner of each slot and version of each partition, and no move.</summary>
    public static SlotLayout Of(IReadOnlyList<PartitionId> owners, IReadOnlyList<uint> versions)
    {
        Invariant.Require(owners.Count == Slot.Count && owners.All(owner => owner.Value < versions.Count), "each slot has an owner");
        return new([.. owners.Select(static owner => (ushort)owner.Value)], [.. versions], move: null);
    }

    /// <summary>The owner of a slot, in constant time.</summary>
    public PartitionId PartitionOf(Slot slot) => new(_owners[slot.Value]);

    /// <summary>The one of <see cref="Runs"/> that includes a slot.</summary>
    public SlotRange RunOf(Slot slot) => SlotsOf(PartitionOf(slot)).RangeFrom(slot).GetValueOrDefault();

    /// <summary>The slots of a partition.</summary>
    public SlotSet SlotsOf(PartitionId partition) => _slots[partition.Value];

    /// <summary>The id of the last move that a partition took part in. A request for all its keys must name this version.</summary>
    public uint VersionOf(PartitionId partition) => _versions[partition.Value];

    /// <summary>Whether a slot is part of the move in progress.</summary>
    public bool IsMoving(Slot slot) => Move is { } move && move.Slots.Contains(slot);

    /// <summary>This layout with further partitions, which are idle.</summary>
    public SlotLayout WithPartitions(int partitions)
    {
        Invariant.Require(partitions >= Partitions && partitions <= MaxPartitions, "a layout only gains partitions, up to 1024");
        return new(_owners, [.. _versions, .. new uint[partitions - Partitions]], Move);
    }

    /// <summary>This layout with the next move, of slots that have one owner.</summary>
    public SlotLayout WithMove(SlotRange slots, PartitionId target)
    {
        var move = new SlotMove(Version + 1, PartitionOf(slots.First), target, slots);
        Invariant.Require(Move is null && IsValid(move, _owners, _versions), "a move takes slots of one partition to another");
        return new(_owners, _versions, move);
    }

    /// <summary>The layout after the move in progress, in which the source gave its first <paramref name="given"/> slots.</summary>
    public SlotLayout AfterMove(int given)
    {
        SlotMove move = Move ?? throw Invariant.Unreachable("only a move in progress can end");
        Invariant.Require(given >= 0 && given <= move.Slots.Count, "a source gives only slots of the move");
        ushort[] owners = [.. _owners];
        owners.AsSpan(move.Slots.First.Value, given).Fill((ushort)move.Target.Value);

        // Even a source that gives nothing logs the move, so that a delayed copy of the request can't give the slots later.
        uint[] versions = [.. _versions];
        versions[move.Source.Value] = move.Id;
        versions[move.Target.Value] = given > 0 ? move.Id : versions[move.Target.Value];
        return new(owners, versions, move: null);
    }

    /// <summary>
    /// Encodes it: the format (u8, 1), the number of partitions and the version of each, the length and owner of each run (all varints),
    /// and the <see cref="SlotMove"/> if there is one.
    /// </summary>
    public byte[] ToBytes()
    {
        byte[] bytes = new byte[1 + ((1 + Partitions + (2 * Runs.Count)) * ByteWriter.MaxVarintSize) + SlotMove.Size];
        var writer = new ByteWriter(bytes);
        writer.Byte(Format);
        writer.Varint((ulong)Partitions);
        foreach (uint version in _versions)
        {
            writer.Varint(version);
        }

        foreach ((SlotRange slots, PartitionId owner) in Runs)
        {
            writer.Varint((ulong)slots.Count);
            writer.Varint(owner.Value);
        }

        Move?.Write(ref writer);
        return bytes[..writer.Written];
    }

    /// <summary>Decodes a layout; false if the bytes are not a valid one.</summary>
    public static bool TryRead(ReadOnlySpan<byte> bytes, [NotNullWhen(true)] out SlotLayout? layout)
    {
        layout = null;
        var reader = new ByteReader(bytes);
        if (reader.Byte() != Format || reader.Varint() is not (> 0 and <= MaxPartitions and var partitions))
        {
            return false;
        }

        uint[] versions = new uint[partitions];
        foreach (ref uint version in versions.AsSpan())
        {
            version = (uint)reader.Varint();
        }

        ushort[] owners = new ushort[Slot.Count];
        for (Span<ushort> rest = owners; !rest.IsEmpty;)
        {
            (ulong count, ulong owner) = (reader.Varint(), reader.Varint());
            if (reader.Failed || count == 0 || count > (ulong)rest.Length || owner >= partitions)
            {
                return false;
            }

            rest[..(int)count].Fill((ushort)owner);
            rest = rest[(int)count..];
        }

        bool hasMove = !reader.IsAtEnd;
        SlotMove? move = hasMove ? SlotMove.Read(ref reader) : null;
        if (!hasMove || (move is { } read && reader.IsAtEnd && IsValid(read, owners, versions)))
        {
            layout = new SlotLayout(owners, versions, move);
        }

        return layout is not null;
    }

    private static bool IsValid(SlotMove move, ushort[] owners, uint[] versions) =>
        move.Id == versions.Max() + 1 && move.Target != move.Source && move.Target.Value < versions.Length
        && !owners.AsSpan(move.Slots.First.Value, move.Slots.Count).ContainsAnyExcept((ushort)move.Source.Value);

    private static ushort[] EvenOwners(int partitions)
    {
        Invariant.Require(partitions is >= 1 and <= MaxPartitions, "a cluster has 1..1024 partitions");
        ushort[] owners = new ushort[Slot.Count];
        for (int partition = 1; partition < partitions; partition++)
        {
            owners.AsSpan((partition * Slot.Count / partitions)..((partition + 1) * Slot.Count / partitions)).Fill((ushort)partition);
        }

        return owners;
    }
}
