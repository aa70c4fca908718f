using System.Buffers.Binary;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <summary>
/// A sorted set. Its items are in the order of scores, and then of members: the score as 8 bytes that compare as it does, and the member. A large one has its members a second time, in
/// the order of their hashes (u32, big-endian): each with its length (varint) before it, and its score behind it.
/// </summary>
internal sealed class SortedSetEdit : CollectionEdit
{
    private const int ScoreSize = sizeof(ulong);

    private readonly BlockTree _members = new();
    private byte[] _item = [];

    /// <inheritdoc/>
    public override unsafe CollectionHead Head => base.Head with { Members = _members.Root.Address };

    /// <summary>The members of a large one, in the order in which scans see them.</summary>
    public BlockTree Members => _members;

    /// <summary>Finds a member's score.</summary>
    public bool TryGetScore(ReadOnlySpan<byte> member, out double score)
    {
        Meter.Add(2 * WorkMeter.TreeSteps);
        if (IsLarge)
        {
            ReadOnlySpan<byte> beginning = WriteMember(member);
            long at = _members.Find(beginning, isBeginning: true, out bool isThere);
            score = isThere ? ReadScore(_members[at][beginning.Length..]) : 0;
            return isThere;
        }

        Block leaf = Items.Root;
        for (int i = 0; i < (int)Count; i++)
        {
            ReadOnlySpan<byte> item = leaf[i];
            if (item[ScoreSize..].SequenceEqual(member))
            {
                score = ReadScore(item);
                return true;
            }
        }

        score = 0;
        return false;
    }

    /// <summary>Gives a member a score, which is a number; adds it when it isn't there. Whether it is new.</summary>
    public bool Put(ReadOnlySpan<byte> member, double score) => Put(member, score, TryGetScore(member, out double old), old);

    /// <summary>The same, for a caller that has the result of <see cref="TryGetScore"/>.</summary>
    public bool Put(ReadOnlySpan<byte> member, double score, bool found, double old)
    {
        if (found && old == score)
        {
            return false;
        }

        Touch();
        TellPut(member, score);
        if (found)
        {
            TakeItem(RankOf(member, old));
        }

        ReadOnlySpan<byte> item = Write(member, score);
        Items.Insert(Items.Find(item, isBeginning: false, out _), item);
        if (IsLarge)
        {
            Weigh(item, isAdded: true);
            PutMember(member, score, found);
        }

        Grow();
        return !found;
    }

    /// <summary>
    /// Adds a member that comes after all others in the order of hashes, with an appender to <see cref="Members"/>. After the last one
    /// <see cref="IndexByScore"/> must follow.
    /// </summary>
    public void AppendByHash(uint hash, ReadOnlySpan<byte> member, double score, TreeAppender appender)
    {
        if (IsLarge)
        {
            TellPut(member, score);
            appender.Add(WithScore(WriteMember(member, hash), score));
        }
        else
        {
            Put(member, score);
        }
    }

    /// <summary>
    /// Adds an item that comes after all others in the order of scores, with an appender to the items. After the last one
    /// <see cref="IndexByHash"/> must follow.
    /// </summary>
    public void AppendByScore(ReadOnlySpan<byte> item, TreeAppender appender)
    {
        ReadOnlySpan<byte> member = Split(item, out double score);
        if (IsLarge)
        {
            TellPut(member, score);
            Weigh(item, isAdded: true);
            appender.Add(item);
        }
        else
        {
            Put(member, score);
        }
    }

    /// <summary>Rebuilds the items from <see cref="Members"/>, if only that tree was changed.</summary>
    public void IndexByScore()
    {
        if (!IsLarge || Count == _members.Count)
        {
            return;
        }

        using var sort = new ItemSort(Meter, _members.Count);
        for (ItemCursor cursor = _members.From(0); cursor.MoveNext();)
        {
            ReadOnlySpan<byte> item = cursor.Current;
            sort.Add(BinaryPrimitives.ReadUInt64BigEndian(item[^ScoreSize..]), MapEdit.FieldOf(item));
        }

        sort.Sort();
        Items.Clear();
        (Sum, Bytes) = (0, 0);
        using TreeAppender appender = AppendTo(Items);
        for (long i = 0; i < sort.Count; i++)
        {
            ReadOnlySpan<byte> both = sort.BytesAt(i, behind: ScoreSize);
            ReadOnlySpan<byte> item = Write(both[..^ScoreSize], ReadScore(both[^ScoreSize..]));
            Weigh(item, isAdded: true);
            appender.Add(item);
            Meter.Add(2);
        }
    }

    /// <summary>Rebuilds <see cref="Members"/> from the items, if only those were changed.</summary>
    public void IndexByHash()
    {
        if (!IsLarge || Count == _members.Count)
        {
            return;
        }

        using var sort = new ItemSort(Meter, Count);
        for (ItemCursor cursor = Items.From(0); cursor.MoveNext();)
        {
            ReadOnlySpan<byte> member = cursor.Current[ScoreSize..];
            ulong order = HashOrderOf(member);
            sort.Add(order, member, tag: (uint)(order >> 32));
        }

        sort.Sort();
        _members.Clear();
        using TreeAppender appender = AppendTo(_members);
        for (long i = 0; i < sort.Count; i++)
        {
            ReadOnlySpan<byte> member = Split(sort.BytesAt(i, before: ScoreSize), out double score);
            appender.Add(WithScore(WriteMember(member, sort.TagAt(i)), score));
            Meter.Add(4 + (member.Length / 16));
        }
    }

    /// <summary>A number that orders members as <see cref="Members"/> does, with the hash in its high half. Bytes decide ties.</summary>
    public ulong HashOrderOf(ReadOnlySpan<byte> member)
    {
        // No member is so long that its length takes more than four bytes.
        Span<byte> length = stackalloc byte[sizeof(ulong)];
        length.Clear();
        new ByteWriter(length).Varint((uint)member.Length);
        Meter.Add(1 + (member.Length / 16));
        return ((ulong)Hasher.OrderOf(member) << 32) | BinaryPrimitives.ReadUInt32BigEndian(length);
    }

    /// <summary>Removes members from a rank on.</summary>
    public void RemoveRange(long rank, long count)
    {
        // Indexing a member that stays is about so much cheaper than removing one.
        const int IndexDiscount = 6;

        // Watches and backups need the members. A commit doesn't, because the replicas find them again.
        bool logsMembers = count <= 1 || !IsCommit;
        if (!logsMembers)
        {
            Tell(new EditItem { Step = EditStep.Remove, Index = rank, Count = count });
        }

        if (!IsLarge || count <= Math.Max(1, (Count - count) / IndexDiscount))
        {
            for (long i = 0; i < count; i++)
            {
                RemoveAt(rank, logsMembers);
            }

            return;
        }

        Touch();
        for (ItemCursor cursor = Items.From(rank); cursor.MoveNext() && cursor.Index < rank + count;)
        {
            if (logsMembers)
            {
                Tell(new EditItem { Step = EditStep.Take, Name = cursor.Current[ScoreSize..] });
            }

            Weigh(cursor.Current, isAdded: false);
        }

        RemoveItems(rank, count);
        IndexByHash();
    }

    /// <summary>Removes a member; whether it was there.</summary>
    public bool Remove(ReadOnlySpan<byte> member)
    {
        bool found = TryGetScore(member, out double score);
        if (found)
        {
            RemoveAt(RankOf(member, score));
        }

        return found;
    }

    /// <summary>Removes the member of a rank.</summary>
    public void RemoveAt(long rank, bool logsMember = true)
    {
        Touch();
        Meter.Add(2 * WorkMeter.TreeSteps);
        if (logsMember)
        {
            Tell(new EditItem { Step = EditStep.Take, Name = Items[rank][ScoreSize..] });
        }

        if (IsLarge)
        {
            long at = _members.Find(WriteMember(Items[rank][ScoreSize..]), isBeginning: true, out _);
            _members.RemoveRange(at, 1);
        }

        TakeItem(rank);
    }

    /// <summary>The member and score of a rank; good until the next change.</summary>
    public ReadOnlySpan<byte> MemberAt(long rank, out double score)
    {
        Meter.Add(WorkMeter.TreeSteps / 2);
        ReadOnlySpan<byte> item = Items[rank];
        score = ReadScore(item);
        return item[ScoreSize..];
    }

    /// <summary>The rank of a member that has a score: how many come before it.</summary>
    public long RankOf(ReadOnlySpan<byte> member, double score) => Items.Find(Write(member, score), isBeginning: false, out _);

    /// <summary>How many members have a lower score, or none above it.</summary>
    public long CountBelow(double score, bool isIncluded)
    {
        Span<byte> sought = stackalloc byte[ScoreSize];
        ulong order = OrderOf(score);
        if (isIncluded && order == ulong.MaxValue)
        {
            return Count;
        }

        BinaryPrimitives.WriteUInt64BigEndian(sought, isIncluded ? order + 1 : order);
        return Items.Find(sought, isBeginning: false, out _);
    }

    /// <summary>Takes an item of <see cref="CollectionEdit.Items"/> apart.</summary>
    public static ReadOnlySpan<byte> Split(ReadOnlySpan<byte> item, out double score)
    {
        score = ReadScore(item);
        return item[ScoreSize..];
    }

    /// <summary>Takes an item of <see cref="Members"/> apart.</summary>
    public static ReadOnlySpan<byte> SplitMember(ReadOnlySpan<byte> item, out double score)
    {
        MapEdit.Split(item, out ReadOnlySpan<byte> member, out ReadOnlySpan<byte> value);
        score = ReadScore(value);
        return member;
    }

    /// <inheritdoc/>
    public override void End(bool isStored)
    {
        if (HasOwnItems(isStored))
        {
            _members.Clear();
        }

        base.End(isStored);
    }

    /// <inheritdoc/>
    public override bool IsItem(ReadOnlySpan<byte> item) => item.Length >= ScoreSize;

    /// <inheritdoc/>
    public override void Load(ReadOnlySpan<byte> item)
    {
        base.Load(item);
        Sum += Hasher.SumOf(item);
        PutMember(Split(item, out double score), score, isThere: false);
    }

    /// <inheritdoc/>
    protected override unsafe void OpenMembers(in CollectionHead head) => _members.Open(Blocks, new Block(head.Members), head.Count);

    /// <inheritdoc/>
    protected override void Spread()
    {
        (Sum, Bytes) = (0, 0);
        ItemCursor cursor = Items.From(0);
        while (cursor.MoveNext())
        {
            Weigh(cursor.Current, isAdded: true);
            PutMember(Split(cursor.Current, out double score), score, isThere: false);
        }
    }

    // Positive numbers have a zero in the first bit, and rise with the others; negative ones fall. Zero has one form here.
    private static ulong OrderOf(double score)
    {
        ulong bits = BitConverter.DoubleToUInt64Bits(score == 0 ? 0 : score);
        return (bits & (1UL << 63)) == 0 ? bits | (1UL << 63) : ~bits;
    }

    private static double ReadScore(ReadOnlySpan<byte> item)
    {
        ulong order = BinaryPrimitives.ReadUInt64BigEndian(item);
        return BitConverter.UInt64BitsToDouble((order & (1UL << 63)) == 0 ? ~order : order & ~(1UL << 63));
    }

    private void TellPut(ReadOnlySpan<byte> member, double score)
    {
        Span<byte> told = stackalloc byte[sizeof(double)];
        BinaryPrimitives.WriteDoubleLittleEndian(told, score);
        Tell(new EditItem { Step = EditStep.Put, Name = member, Value = told });
    }

    // Completes what WriteMember wrote.
    private ReadOnlySpan<byte> WithScore(ReadOnlySpan<byte> beginning, double score)
    {
        BinaryPrimitives.WriteUInt64BigEndian(_item.AsSpan(beginning.Length), OrderOf(score));
        return _item.AsSpan(0, beginning.Length + ScoreSize);
    }

    private void TakeItem(long rank)
    {
        if (IsLarge)
        {
            Weigh(Items[rank], isAdded: false);
        }

        Items.RemoveRange(rank, 1);
    }

    private void PutMember(ReadOnlySpan<byte> member, double score, bool isThere)
    {
        ReadOnlySpan<byte> beginning = WriteMember(member);
        long at = _members.Find(beginning, isBeginning: true, out _);
        ReadOnlySpan<byte> item = WithScore(beginning, score);
        if (isThere)
        {
            _members.Replace(at, item);
        }
        else
        {
            _members.Insert(at, item);
        }
    }

    private ReadOnlySpan<byte> Write(ReadOnlySpan<byte> member, double score)
    {
        Reserve(member);
        BinaryPrimitives.WriteUInt64BigEndian(_item, OrderOf(score));
        member.CopyTo(_item.AsSpan(ScoreSize));
        return _item.AsSpan(0, ScoreSize + member.Length);
    }

    // With room for a score behind it.
    private ReadOnlySpan<byte> WriteMember(ReadOnlySpan<byte> member, uint? hash = null)
    {
        Reserve(member);
        BinaryPrimitives.WriteUInt32BigEndian(_item, hash ?? Hasher.OrderOf(member));
        var writer = new ByteWriter(_item.AsSpan(sizeof(uint)));
        writer.Varint((uint)member.Length);
        writer.Bytes(member);
        return _item.AsSpan(0, sizeof(uint) + writer.Written);
    }

    private void Reserve(ReadOnlySpan<byte> member)
    {
        int size = sizeof(uint) + StoredBytesOf(member) + ScoreSize;
        if (_item.Length < size)
        {
            _item = GC.AllocateUninitializedArray<byte>(size);
        }
    }
}
