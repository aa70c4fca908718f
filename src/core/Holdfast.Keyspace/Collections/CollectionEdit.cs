using System.Runtime.InteropServices;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <summary>
/// A key's collection while a function works with it. What it changes becomes the key's when the function ends, as one change. A small collection is the record's own value, and a large
/// one a tree; it stays one, so that this depends on what was done alone, and never on how a replica has laid it out.
/// </summary>
internal abstract class CollectionEdit
{
    /// <summary>The largest leaf that is a record's value. Part of what the log means: never changes.</summary>
    public const int MostEmbedded = 1024;

    /// <summary>What more was done than so many bytes tell is not told. Part of what snapshots mean: never changes.</summary>
    public const int MostTold = 24 << 20;

    // The limits of a compact collection. The bytes suffice for fields and values of 64 bytes with deadlines. They never change.
    private const int MaxCompactItems = 128;
    private const int MaxCompactBytes = 40 << 10;

    // With ReplayRules.HasLongerOrderedHashes, a compact hash may be this many times larger.
    private const int HashFactor = 4;

    // What a long change needed is not kept for the next.
    private const int KeptBytes = 1 << 16;

    // More than an item takes in the log besides its name and value.
    private const int LogItemHeadBytes = 64;

    private readonly ResultBuffer _log = new();
    private byte[] _key = [];
    private int _keyLength;
    private int _maxLogBytes = MostTold;
    private bool _isUntold;
    private bool _mayBeCompact;
    private bool _hasHashLimits;

    /// <summary>What the key holds, or is to hold.</summary>
    public KeyType Type { get; private set; }

    public Slot Slot { get; private set; }

    public ReadOnlySpan<byte> Key => _key.AsSpan(0, _keyLength);

    /// <summary>How many elements there are; none where the key is absent.</summary>
    public long Count => Items.Count;

    /// <summary>Whether it takes the place of what the key had, which a function asks for that stores its result.</summary>
    public bool Replaces { get; private set; }

    /// <summary>Whether the key gets it.</summary>
    public bool IsKept { get; set; }

    /// <summary>When the key is to expire, in ms of group time, zero for never; null: as before.</summary>
    public ulong? DeadlineMs { get; private set; }

    /// <summary>Whether the function has changed it.</summary>
    public bool IsChanged { get; private set; }

    /// <summary>Whether the key was absent, or is replaced.</summary>
    public bool WasAbsent { get; private set; }

    /// <summary>The events that <see cref="Notify"/> has added.</summary>
    public List<KeyEvent> Events { get; } = [];

    /// <summary>Whether events are published even without a change, as for LTRIM. Only for functions with one key.</summary>
    public bool NotifiesUnchanged { get; set; }

    /// <summary>Whether the items are a tree, and not a record's value.</summary>
    public bool IsLarge { get; protected set; }

    /// <summary>Whether it is short enough to be scanned in one step and, if it is a hash, to keep its insertion order.</summary>
    public bool IsCompact => _mayBeCompact && HasCompactSize(Count, Bytes, _hasHashLimits);

    /// <summary>What the record of a hash with field deadlines has after its head; default for all others.</summary>
    public virtual FieldTimes FieldTimes => default;

    /// <summary>What was done, as an <see cref="EditLog"/>.</summary>
    public ReadOnlySpan<byte> Log => _log.WrittenSpan;

    /// <summary>The items.</summary>
    public BlockTree Items { get; } = new();

    /// <summary>What the record of a large collection is to have.</summary>
    public virtual unsafe CollectionHead Head => new() { Items = Items.Root.Address, Count = Count, Bytes = Bytes, Sum = Sum };

    /// <summary>Counts the steps of the function that has it open.</summary>
    public WorkMeter Meter { get; private set; } = null!;

    /// <summary>Whether the log is full, so that further steps need not be added.</summary>
    protected bool IsUntold => _isUntold;

    /// <summary>The call that has it open; null while it is loaded from a snapshot.</summary>
    protected CallScope? Scope { get; private set; }

    protected ElementHasher Hasher { get; private set; } = null!;

    /// <summary>Where the keyspace counts expired fields.</summary>
    protected ExpiryCounter Expired => Scope!.Store.Expired;

    protected BlockHeap Blocks { get; private set; } = null!;

    /// <summary>Of a large collection: see <see cref="CollectionHead.Bytes"/>.</summary>
    protected long Bytes { get; set; }

    /// <summary>Of a large collection: see <see cref="CollectionHead.Sum"/>.</summary>
    protected ulong Sum { get; set; }

    /// <summary>Begins to work with what a key has.</summary>
    /// <param name="scope">The call that opens it.</param>
    /// <param name="blocks">Where large collections are.</param>
    /// <param name="type">What it holds, or is to hold.</param>
    /// <param name="key">The key.</param>
    /// <param name="record">What it has; none when it is absent, or is to be replaced.</param>
    /// <param name="replaces">Whether it is to be replaced.</param>
    public unsafe void Begin(CallScope scope, BlockHeap blocks, KeyType type, in CallKey key, Record record, bool replaces)
    {
        (Scope, Blocks, Hasher, Type, Slot, Replaces) = (scope, blocks, scope.Store.Elements, type, key.Slot, replaces);
        if (_key.Length < key.Key.Length)
        {
            _key = new byte[key.Key.Length];
        }

        key.Key.CopyTo(_key);
        _keyLength = key.Key.Length;
        Meter = scope.Meter;

        // The steps of a scratch keyspace become a commit, which would otherwise have to hold the whole collection.
        _maxLogBytes = scope.Store.Options.IsScratch ? Limits.MaxBatchBytes : MostTold;
        IsChanged = _isUntold = false;
        (IsKept, DeadlineMs, _mayBeCompact) = (true, null, scope.Store.Rules.HasFieldExpiry);

        // A scratch keyspace may hold a copy from a partition with a higher level. The lookups of a compact hash work in any order.
        _hasHashLimits = type == KeyType.Hash
            && (scope.Store.Rules.HasLongerOrderedHashes || scope.Store.Options.IsScratch);
        (WasAbsent, NotifiesUnchanged) = (record.IsNone, false);
        Events.Clear();
        IsLarge = !record.IsNone && record.IsTree;
        CollectionHead head = IsLarge ? record.Collection : default;
        var root = new Block(IsLarge ? head.Items : record.IsNone ? null : record.ValueAddress);
        Items.Open(blocks, root, IsLarge ? head.Count : root.IsNone ? 0 : root.Count);
        Items.ChangesSharedBlocks = scope.Store.Options.Bugs.ChangesSharedBlocks && IsLarge;
        (Bytes, Sum) = (head.Bytes, head.Sum);
        OpenMembers(head);
        _log.ResetWrittenCount();
        EditLog.Begin(type, _log);
        if (replaces)
        {
            IsChanged = true;
            Tell(new EditItem { Step = EditStep.Clear });
        }
    }

    /// <summary>Begins to build a large collection of its items (<see cref="Load"/>), as a snapshot has them.</summary>
    public void BeginLoading(ElementHasher hasher, BlockHeap blocks, KeyType type)
    {
        (Scope, Blocks, Hasher, Type, IsLarge, IsChanged) = (null, blocks, hasher, type, true, true);
        (Bytes, Sum, Meter) = (0, 0, new WorkMeter());
        Items.Open(blocks, Block.None, 0);
        OpenMembers(default);
    }

    /// <summary>Whether bytes can be an item.</summary>
    public abstract bool IsItem(ReadOnlySpan<byte> item);

    /// <summary>Adds an item behind the others.</summary>
    public virtual void Load(ReadOnlySpan<byte> item)
    {
        Items.Insert(Count, item);
        Bytes += StoredBytesOf(item);
    }

    /// <summary>Adds an event, once, to those that a change of the key publishes. The function's declared event comes first.</summary>
    public void Notify(KeyEvent keyEvent)
    {
        if (!Events.Contains(keyEvent))
        {
            Events.Add(keyEvent);
        }
    }

    /// <summary>Gives the key another deadline, zero for none.</summary>
    public void ExpireAt(ulong deadlineMs)
    {
        Touch();
        Items.Own();
        DeadlineMs = deadlineMs;
    }

    /// <summary>Has it stored as a large collection, as it will be from then on.</summary>
    public void Enlarge()
    {
        Touch();
        Tell(new EditItem { Step = EditStep.Enlarge });
        BecomeLarge();
    }

    /// <summary>Leaves all further steps out of the log. A backup then reads the collection whole.</summary>
    public void OmitSteps()
    {
        Tell(new EditItem { Step = EditStep.Untold });
        _isUntold = true;
    }

    /// <summary>Begins to add many items at the end of one of its trees.</summary>
    public TreeAppender AppendTo(BlockTree tree) => new(tree, Blocks);

    /// <summary>The value of its record: the head of a large collection, or all of a small one. It is not empty.</summary>
    /// <param name="buffer">Has <see cref="MostEmbedded"/> bytes.</param>
    public Span<byte> WriteValue(Span<byte> buffer)
    {
        if (!IsLarge)
        {
            Items.Root.Embed(buffer[..Items.Root.Size]);
            return buffer[..Items.Root.Size];
        }

        MemoryMarshal.Write(buffer, Head);
        MemoryMarshal.Write(buffer[CollectionHead.Size..], FieldTimes);
        return buffer[..Record.SizeOfTree(FieldTimes)];
    }

    /// <summary>The deadline that its key gets, given the record that the key has.</summary>
    public ulong DeadlineAfter(Record record) => DeadlineMs ?? (Replaces || record.IsNone ? 0 : record.DeadlineMs);

    /// <summary>Ends the work with it. What is not the key's goes.</summary>
    public virtual void End(bool isStored)
    {
        if (HasOwnItems(isStored))
        {
            Items.Clear();
        }

        _log.ReleaseIfLarger(KeptBytes);
    }

    /// <summary>The bytes that an item takes in a snapshot.</summary>
    public static int StoredBytesOf(ReadOnlySpan<byte> item) => ByteWriter.SizeOfVarint((uint)item.Length) + item.Length;

    /// <summary>Whether a collection of this size can be <see cref="IsCompact"/>.</summary>
    public static bool HasCompactSize(long count, long bytes, bool isHash) =>
        count <= MaxCompactItems * (isHash ? HashFactor : 1) && bytes <= MaxCompactBytes * (isHash ? HashFactor : 1);

    /// <summary>Whether no record has the items.</summary>
    protected bool HasOwnItems(bool isStored) => IsChanged && !(IsLarge && isStored);

    /// <summary>Turns a small collection into a tree.</summary>
    protected void BecomeLarge()
    {
        if (!IsLarge)
        {
            Items.Own();
            IsLarge = true;
            Spread();
        }
    }

    /// <summary>The group time of the call, on which its result then depends.</summary>
    protected ulong ReadGroupTime() => Scope!.DeadlineOf(Lifetime.After(0));

    /// <summary>Whether the log becomes a script's commit.</summary>
    protected bool IsCommit => Scope!.Store.Options.IsScratch;

    /// <summary>Called before each change.</summary>
    protected void Touch()
    {
        if (!IsChanged)
        {
            IsChanged = true;
            if (IsLarge)
            {
                Scope!.BeginEdit(this);
            }
        }
    }

    /// <summary>Notes what was done, for watches and backups.</summary>
    protected void Tell(in EditItem item)
    {
        int bytes = item.Name.Length + item.Value.Length;
        Meter.Add(1 + (bytes / WorkMeter.BytesPerStep));
        if (_isUntold)
        {
            return;
        }

        _isUntold = _log.WrittenCount + bytes > _maxLogBytes;
        _log.MakeRoom(_isUntold ? 0 : bytes + LogItemHeadBytes, Meter);
        EditLog.Add(_isUntold ? new EditItem { Step = EditStep.Untold } : item, _log);
    }

    /// <summary>Called after a small collection grew: makes a large one of it once it is too long for a record.</summary>
    protected void Grow()
    {
        if (!IsLarge && (!Items.Root.IsLeaf || Items.Root.Size > MostEmbedded))
        {
            IsLarge = true;
            Spread();
        }
    }

    /// <summary>Of a large collection whose sum doesn't depend on the order: counts an item that comes or goes.</summary>
    protected void Weigh(ReadOnlySpan<byte> item, bool isAdded)
    {
        if (IsLarge)
        {
            Meter.Add(1 + (item.Length / 64));
            ulong sum = Hasher.SumOf(item);
            Sum += isAdded ? sum : 0 - sum;
            Bytes += isAdded ? StoredBytesOf(item) : -StoredBytesOf(item);
        }
    }

    /// <summary>Removes a range of items from the tree.</summary>
    protected void RemoveItems(long index, long count)
    {
        const long AtOnce = 16_384;
        for (long left = count; left > 0; left -= AtOnce)
        {
            Items.RemoveRange(index, Math.Min(left, AtOnce));
            Meter.Add(Math.Min(left, AtOnce) / 2);
        }
    }

    /// <summary>
    /// Removes the items of rising indexes from the tree. Where they are many, it is faster to rebuild it from the others.
    /// </summary>
    protected void RemoveItems(ReadOnlySpan<long> indexes)
    {
        if (!IsLarge || indexes.Length <= Math.Max(1, Count / WorkMeter.TreeSteps))
        {
            for (int i = indexes.Length - 1; i >= 0; i--)
            {
                Meter.Add(WorkMeter.TreeSteps);
                Items.RemoveRange(indexes[i], 1);
            }

            return;
        }

        Block old = Items.Root;
        ItemCursor cursor = Items.From(0);
        Items.Open(Blocks, Block.None, 0);
        try
        {
            using TreeAppender appender = AppendTo(Items);
            for (int next = 0; cursor.MoveNext(); Meter.Add(1))
            {
                if (next < indexes.Length && indexes[next] == cursor.Index)
                {
                    next++;
                }
                else
                {
                    appender.Add(cursor.Current);
                }
            }
        }
        finally
        {
            Blocks.Release(old);
        }
    }

    /// <summary>Lays the items out as those of a large collection are, and adds them up.</summary>
    protected abstract void Spread();

    /// <summary>Sets up what a type has besides its items, such as the second tree of a sorted set.</summary>
    protected virtual void OpenMembers(in CollectionHead head)
    {
    }
}
