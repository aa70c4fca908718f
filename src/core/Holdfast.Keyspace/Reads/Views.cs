using System.Buffers;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <summary>A value as it stands in memory: valid until the keyspace's next change.</summary>
public readonly ref struct ValueView
{
    /// <summary>A collection that takes more is told in parts.</summary>
    private const int MostToldAtOnce = 64 * 1024;

    internal ValueView(Revision revision, ulong deadlineMs, ReadOnlySpan<byte> value)
    {
        Revision = revision;
        DeadlineMs = deadlineMs;
        Value = value;
    }

    /// <summary>The partition's revision when the key last changed.</summary>
    public Revision Revision { get; }

    /// <summary>When the key expires, in ms of group time; 0 for never.</summary>
    public ulong DeadlineMs { get; }

    /// <summary>The bytes of a string; empty for all else.</summary>
    public ReadOnlySpan<byte> Value { get; }

    /// <summary>What the key holds.</summary>
    public KeyType Type { get; internal init; }

    /// <summary>How many elements a collection has; of a stream's items, the entries alone.</summary>
    public long Elements => Collection.IsNone ? 0 : StoredTypes.Of(Type).LengthOf(Collection, TimeMs);

    /// <summary>The earliest deadline of a hash's fields, which may have passed; zero if there is none.</summary>
    public ulong FirstFieldDeadlineMs => Collection is { IsNone: false, HasFieldDeadlines: true } ? Collection.FieldTimes.FirstMs : 0;

    /// <summary>When the last field of a hash expires; zero if some field has no deadline.</summary>
    public ulong LastFieldDeadlineMs => Collection is { IsNone: false, HasFieldDeadlines: true } ? Collection.FieldTimes.LastMs : 0;

    /// <summary>When the key expires, by its own deadline or with its last field; zero for never.</summary>
    public ulong EndMs => LastFieldDeadlineMs is > 0 and var lastMs && (DeadlineMs == 0 || lastMs < DeadlineMs) ? lastMs : DeadlineMs;

    /// <summary>Whether it is a hash with field deadlines, or a stream with idempotent producers or released entries.</summary>
    public bool NeedsNewerRdbType => Type == KeyType.Stream ? StreamView.Of(Collection).HasProducersOrReleased : FirstFieldDeadlineMs != 0;

    /// <summary>Whether it is a collection that may take more than one part to tell.</summary>
    public bool IsLong => Collection is { IsNone: false } && Collection.LogicalBytes > MostToldAtOnce;

    /// <summary>Whether <see cref="KeyspaceState.Borrow"/> shares its blocks instead of copying it.</summary>
    public bool CanBeLent => Collection is { IsNone: false, IsTree: true };

    /// <summary>The bytes of a string, or of a collection's elements.</summary>
    public long Bytes => Collection.IsNone ? Value.Length : Collection.LogicalBytes;

    internal Record Collection { get; init; }

    /// <summary>The group time by which the fields of a hash have expired.</summary>
    internal ulong TimeMs { get; init; }

    /// <summary>How many entries a stream has for a blocked reader; null when it is no stream, or lacks the reader's group.</summary>
    public long? EntriesFor(StreamWait wait)
    {
        StreamView stream = Type == KeyType.Stream ? StreamView.Of(Collection) : default;
        return wait.Group is not null ? stream.TryGetGroup(wait.Group, out StreamItem group) ? stream.EntriesAfter(group.Id).Count : null
            : stream.Exists ? stream.EntriesAfter(wait.After).Count
            : null;
    }

    /// <summary>Writes an <see cref="EditLog"/> that builds the collection, or goes on with one that did in part.</summary>
    /// <param name="from">The first element.</param>
    /// <param name="maxBytes">About how many bytes to write, if it <see cref="IsLong"/>.</param>
    /// <param name="output">Where to.</param>
    /// <returns>The element to go on at; zero when that was all.</returns>
    public long Describe(long from, int maxBytes, ArrayBufferWriter<byte> output) =>
        CollectionItems.DescribePart(Collection, TimeMs, from, IsLong ? output.WrittenCount + maxBytes : int.MaxValue, output);

    /// <summary>Writes the log of a whole collection; false if a long one exceeds a size.</summary>
    /// <param name="maxBytes">The size.</param>
    /// <param name="output">An empty buffer.</param>
    /// <param name="onProgress">Called after every few elements of a long collection. It may suspend the caller.</param>
    public bool TryDescribe(int maxBytes, ArrayBufferWriter<byte> output, Action onProgress)
    {
        var meter = new WorkMeter();
        meter.AtLimit = () =>
        {
            onProgress();
            meter.Allow(WorkMeter.TreeSteps);
        };
        meter.Allow(IsLong ? WorkMeter.TreeSteps : long.MaxValue);
        return CollectionItems.Describe(Collection, TimeMs, IsLong ? maxBytes : int.MaxValue, output, meter);
    }
}

/// <summary>A key and its value as they stand in memory: valid until the keyspace's next change.</summary>
public readonly ref struct PairView
{
    internal PairView(Slot slot, ReadOnlySpan<byte> key, ValueView value)
    {
        Slot = slot;
        Key = key;
        Entry = value;
    }

    /// <summary>The key's slot.</summary>
    public Slot Slot { get; }

    /// <summary>The key.</summary>
    public ReadOnlySpan<byte> Key { get; }

    /// <summary>The key's value. In a cut it may lack a string's bytes: use <see cref="ReadString"/>.</summary>
    public ValueView Entry { get; }

    /// <summary>The length of a string; zero for other types.</summary>
    public int StringLength => Edited?.Length ?? Entry.Value.Length;

    internal EditedString? Edited { get; init; }

    /// <summary>A range of a string. If it has to be rebuilt, it is valid until <paramref name="scratch"/> is used again.</summary>
    public ReadOnlySpan<byte> ReadString(int offset, int count, IBufferWriter<byte> scratch)
    {
        if (Edited is null)
        {
            return Entry.Value.Slice(offset, count);
        }

        Span<byte> range = scratch.GetSpan(count)[..count];
        Edited.CopyTo(offset, range);
        return range;
    }
}

/// <summary>Receives the pairs of a <see cref="KeyspaceState.Scan"/> or <see cref="KeyspaceState.List"/>. Must not change the keyspace.</summary>
public interface IPairVisitor
{
    /// <summary>Takes the next pair; what it keeps it must copy.</summary>
    void Visit(PairView pair);
}
