namespace Holdfast.Search;

/// <summary>The sums over the rows of an index.</summary>
public readonly record struct IndexTotals(long Keys, long InvalidKeys, long TextLength);

/// <summary>Keeps one partition's part of an index equal to its keys, one key at a time.</summary>
/// <remarks>A key that needs more than <c>maxKeyBytes</c> of memory is marked for <see cref="UnindexedKeys"/>.</remarks>
public sealed class IndexWriter(IndexDefinition definition, IItemTree tree, IIndexHost host, long maxKeyBytes)
{
    private KeyAnalyzer? _analyzer;
    private IndexRow _old = new();
    private IndexRow _new = new();
    private ByteBuffer _item = new();
    private (string Message, byte[] Key) _lastError = ("", []);
    private long _id;
    private bool _isUnchanged;

    /// <summary>They must be set first if the tree is not empty.</summary>
    public IndexTotals Totals { get; set; }

    public IndexStatus Status => new()
    {
        Keys = Totals.Keys,
        InvalidKeys = Totals.InvalidKeys,
        Records = tree.Count - Totals.Keys - Totals.InvalidKeys,
        LastError = _lastError.Message,
        LastErrorKey = _lastError.Key,
    };

    /// <summary>When the first indexed key or field expires, in ms since the Unix epoch; null if none does.</summary>
    public ulong? FirstDeadlineMs =>
        FirstDeadline is { IsEmpty: false } first ? (ulong)Numbers.FromSortable(first[IndexLayout.TermHeadBytes..]) : null;

    // Deadlines are the last section.
    private ReadOnlySpan<byte> FirstDeadline =>
        tree.Count > 0 && tree[tree.Count - 1][0] == (byte)Section.Deadline ? tree[tree.PositionOf([(byte)Section.Deadline])] : default;

    /// <summary>A key that has expired, or lost a field, since it was indexed; null if there is none.</summary>
    public (ushort Slot, byte[] Key)? FindExpired(ulong timeMs)
    {
        if (!(FirstDeadlineMs <= timeMs))
        {
            return null;
        }

        var row = new IndexRow();
        row.Load(tree.Find(Section.Row, 0, IndexLayout.IdOf(FirstDeadline)));
        return (row.Slot, row.Key.ToArray());
    }

    /// <summary>Reads a key, and returns the most steps that <see cref="Store"/> takes. It changes nothing, so it can be aborted.</summary>
    /// <param name="slot">The key's slot.</param>
    /// <param name="key">The key.</param>
    /// <param name="hash">A hash of the key that clients can't predict.</param>
    /// <param name="stored">The key's value, or null if it is absent.</param>
    public long Read(ushort slot, ReadOnlySpan<byte> key, uint hash, IStoredValue? stored)
    {
        ulong digest = stored is null ? KeyDigest.Unknown : KeyDigest.Of(definition, stored, host, maxKeyBytes);
        ReadOnlySpan<byte> row = FindRow(key, hash);
        _isUnchanged = digest != KeyDigest.Unknown && !row.IsEmpty && IndexRow.DigestOf(row) == digest;
        if (_isUnchanged)
        {
            return 0;
        }

        host.Meter(row.Length / IndexLayout.BytesPerStep);
        _old.Load(row);
        _analyzer ??= new(definition, host, maxKeyBytes);
        if (_analyzer.Analyze(_id, slot, key, digest, stored) is { } error)
        {
            _lastError = (error, key.ToArray());
        }

        _new.Load(_analyzer.Row);
        long steps = (long)(_old.TermCount + _new.TermCount) * IndexLayout.ChangeSteps;
        foreach ((IndexField field, ByteBuffer vectors) in _analyzer.Vectors)
        {
            steps += (long)vectors.Length / field.Vector!.Bytes * field.Vector.Coder.EncodeSteps;
            steps += (long)tree.FindEntries(field, _id).Length / tree.Vectors.Of(field).EntryBytes * IndexLayout.LookupSteps;
        }

        return steps;
    }

    /// <summary>Stores the differences that <see cref="Read"/> has found.</summary>
    public void Store()
    {
        if (_isUnchanged)
        {
            return;
        }

        if (!_old.Item.SequenceEqual(_new.Item))
        {
            StoreTerms();
            StoreNamed(Section.Row, 0, _new.Item.IsEmpty ? default : _new.Item[IndexLayout.NameBytes..]);
            Count(_old, -1);
            Count(_new, 1);
        }

        foreach ((IndexField field, ByteBuffer vectors) in _analyzer!.Vectors)
        {
            StoreVectors(field, vectors.Written);
        }

        // Frees the buffers of a large key.
        _analyzer.Clear();
        _old.Load(default);
        _new.Load(default);
    }

    /// <summary>Frees its buffers between two keys. Thousands of idle writers would otherwise fill a small node.</summary>
    public void Trim()
    {
        if (_analyzer is not null)
        {
            (_analyzer, _old, _new, _item) = (null, new(), new(), new());
        }
    }

    // Also sets the ID: the row's, or else the first free one for the hash.
    private ReadOnlySpan<byte> FindRow(ReadOnlySpan<byte> key, uint hash)
    {
        host.Meter(IndexLayout.LookupSteps);
        _id = (long)hash << 8;
        ReadOnlySpan<byte> sameHash = IndexLayout.Name(Section.Row, 0, _id, stackalloc byte[IndexLayout.NameBytes])[..^1];
        if (tree.Find(sameHash) is var any && (any.IsEmpty || IndexRow.KeyOf(any).SequenceEqual(key)))
        {
            _id = any.IsEmpty ? _id : IndexLayout.IdOf(any[..IndexLayout.NameBytes]);
            return any;
        }

        for (long at = tree.PositionOf(sameHash); at < tree.Count && tree[at] is var row && row.StartsWith(sameHash); at++)
        {
            long id = IndexLayout.IdOf(row[..IndexLayout.NameBytes]);
            if (IndexRow.KeyOf(row).SequenceEqual(key))
            {
                _id = id;
                return row;
            }

            _id += id == _id ? 1 : 0;
        }

        return _id >> 8 == hash ? default : throw new SearchException("too many keys have the same hash");
    }

    private void StoreTerms()
    {
        (int oldCount, int newCount) = (_old.TermCount, _new.TermCount);
        ReadOnlySpan<byte> tail = (_new.Item.IsEmpty ? _old : _new).Item[IndexLayout.TermHeadBytes..IndexLayout.NameBytes];
        for (int o = 0, n = 0, order; o < oldCount || n < newCount; o += order <= 0 ? 1 : 0, n += order >= 0 ? 1 : 0)
        {
            order = o == oldCount ? 1 : n == newCount ? -1 : _old.TermAt(o).SequenceCompareTo(_new.TermAt(n));
            host.Meter(1);
            if (order != 0)
            {
                _item.Add(order < 0 ? _old.TermAt(o) : _new.TermAt(n));
                _item.Add(tail);
                StoreItem(_item.Length, exists: order > 0);
            }
        }
    }

    private void StoreVectors(IndexField field, ReadOnlySpan<byte> vectors)
    {
        host.Meter(2 * IndexLayout.LookupSteps);
        IndexLayout.Name(Section.Vector, field.Number, _id, _item.Extend(IndexLayout.NameBytes));
        tree.Vectors.Of(field).Replace(_id, tree.FindEntries(field, _id), vectors, host, _item);
        StoreItem(IndexLayout.NameBytes, exists: !vectors.IsEmpty);
    }

    private void StoreNamed(Section section, byte field, ReadOnlySpan<byte> value)
    {
        IndexLayout.Name(section, field, _id, _item.Extend(IndexLayout.NameBytes));
        _item.Add(value);
        StoreItem(IndexLayout.NameBytes, exists: !value.IsEmpty);
    }

    private void StoreItem(int nameBytes, bool exists)
    {
        host.Meter(IndexLayout.ChangeSteps + (_item.Length / IndexLayout.BytesPerStep));
        if (exists)
        {
            tree.Put(_item.Written, nameBytes);
        }
        else
        {
            tree.Remove(_item.Written);
        }

        _item.Clear();
    }

    private void Count(IndexRow row, int sign) => Totals = row.IsValid
        ? Totals with { Keys = Totals.Keys + sign, TextLength = Totals.TextLength + (sign * row.TextLength) }
        : Totals with { InvalidKeys = Totals.InvalidKeys + (row.Item.IsEmpty ? 0 : sign) };
}
