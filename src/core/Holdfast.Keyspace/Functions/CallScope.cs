using System.Buffers;
using System.Runtime.CompilerServices;
using Holdfast.Api;
using Holdfast.Buffers;
using Holdfast.Primitives;
using Holdfast.Redis;

namespace Holdfast.Keyspace;

/// <summary>
/// The keys, time and limits that the running function sees. An ordinary call works on the store. A <see cref="LongCall"/> works on its own
/// copies of the keys, and changes none.
/// </summary>
internal sealed class CallScope(RecordStore store, RecordEditor editor, CollectionWriter collections)
{
    private byte[] _buffer = [];

    public RecordStore Store => store;

    public RecordEditor Editor => editor;

    /// <summary>The state of the running call.</summary>
    public CallFrame Frame { get; private set; } = new();

    /// <summary>The long calls and searches that are not disposed yet. They must be before the keyspace is.</summary>
    public HashSet<IDisposable> CopyHolders { get; } = [];

    /// <inheritdoc cref="CallRunner.WholeCounts"/>
    public Dictionary<byte[], long>? WholeCounts { get; set; }

    /// <summary>Counts the steps of the running call.</summary>
    public WorkMeter Meter => Frame.Meter;

    /// <summary>The longest result of the running call or batch, in bytes.</summary>
    public int MaxReplyBytes => Frame.ResultLimit == 0 ? store.MaxReplyBytes : Frame.ResultLimit;

    /// <summary>The size of the buffers that are kept for the next call.</summary>
    public long BufferBytes
    {
        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        get => Frame.Result.Capacity + (long)_buffer.Length;
    }

    private BlockHeap Blocks => (Frame.Owner?.Table ?? store.Table).Records.Blocks;

    public void DropBuffers()
    {
        Frame.Result.Take();
        _buffer = [];
    }

    /// <summary>A buffer for a new value, with undefined content. Valid until the call ends.</summary>
    public Span<byte> Buffer(int length)
    {
        CountWork(length);
        if (_buffer.Length < length)
        {
            _buffer = LargeArrays.Allocate(length);
        }

        return _buffer.AsSpan(0, length);
    }

    /// <summary>Adds to <see cref="CallRunner.Work"/>.</summary>
    public void CountWork(long steps)
    {
        Frame.Work += steps;
        store.TouchedBytes += steps;
    }

    /// <summary>Sets the clock and the result limit for a read.</summary>
    public void BeginQuery(ulong nowMs) => (Frame.IsQuery, Frame.QueryMs, Frame.ResultLimit) = (true, nowMs, store.ReadResultLimit);

    /// <summary>Cleans up after a read, even one that threw, so that the next write sees nothing of it.</summary>
    public void EndQuery()
    {
        (Frame.IsQuery, Frame.QueryMs, Frame.ResultLimit) = (false, 0, 0);
        EndEdits(ApplyStatus.InvalidArgument);
    }

    /// <summary>Runs a slice of a long call, with that call's frame and time.</summary>
    public void RunIn(LongCall call, Action slice)
    {
        (CallFrame frame, ulong actingMs) = (Frame, store.Clock.ActingMs);
        (Frame, store.Clock.ActingMs) = (call.Frame, call.ActingMs);
        try
        {
            slice();
        }
        finally
        {
            (Frame, store.Clock.ActingMs) = (frame, actingMs);
        }
    }

    /// <summary>The time of the running call.</summary>
    public ulong ReadTime()
    {
        Frame.Owner?.UsesTime = true;
        return Math.Max(store.Clock.ActingMs, Frame.QueryMs);
    }

    /// <summary>The deadline of something whose lifetime starts now.</summary>
    public ulong DeadlineOf(Lifetime lifetime)
    {
        ulong deadlineMs = lifetime.DeadlineAt(store.Clock.ActingMs, present: 0);
        Frame.Owner?.UsesTime |= deadlineMs != 0 || lifetime.IsPast(store.Clock.ActingMs);
        return deadlineMs;
    }

    /// <summary>Whether a lifetime that starts now is already over.</summary>
    public bool IsPast(Lifetime lifetime)
    {
        if (lifetime.IsPast(store.Clock.ActingMs))
        {
            return DeadlineOf(lifetime) > 0;
        }

        if (lifetime.Kind == LifetimeKind.At && Frame.Owner is { } owner)
        {
            owner.ValidBeforeMs = Math.Min(owner.ValidBeforeMs, lifetime.Ms);
        }

        return false;
    }

    /// <summary>Gives a call's only collection a lifetime. If the call runs ahead, the lifetime starts again at its entry.</summary>
    public void SetLifetime(CollectionEdit edit, Lifetime lifetime)
    {
        edit.ExpireAt(lifetime.DeadlineAt(store.Clock.ActingMs, present: 0));
        Frame.Owner?.Expiring = (edit, lifetime);
    }

    /// <summary>A key's record; none if the key is absent or hidden.</summary>
    public Record Find(in CallKey key) => FindAny(key) is var record && KeyView.IsVisible(record) ? record : Record.None;

    /// <summary>Sets a key to a string. A deadline of zero is none, and null keeps the key's deadline.</summary>
    public void Put(in CallKey key, ReadOnlySpan<byte> value, ulong? deadlineMs)
    {
        if (MayChangeKeys())
        {
            KeyTarget target = store.Locate(key.Slot, key.Key);
            store.Put(target, value, deadlineMs ?? (target.Record.IsNone ? 0 : target.Record.DeadlineMs));
        }
    }

    /// <summary>Deletes a key, if it exists.</summary>
    public void Delete(in CallKey key)
    {
        if (MayChangeKeys() && store.Locate(key.Slot, key.Key) is { Record.IsNone: false } target)
        {
            store.Delete(target);
        }
    }

    /// <summary>The revision that a key would get if it were set now. The expiry of its old record takes a revision first.</summary>
    public Revision NextRevisionOf(in CallKey key) => store.Locate(key.Slot, key.Key) is { Record.IsNone: true, Stored.IsNone: false }
        ? store.Clock.Revision.Next.Next
        : store.Clock.Revision.Next;

    /// <summary>Opens a key's collection, or an empty one if the key is absent. False if the key holds another type.</summary>
    public bool TryOpen<TEdit>(in CallKey key, KeyType type, out TEdit edit)
        where TEdit : CollectionEdit, new()
    {
        if (Frame.Edits.Find(key) is { } open)
        {
            edit = (open as TEdit)!;
            return open.Type == type;
        }

        // Only the functions of a hidden type see its keys.
        Record record = type.IsHidden() ? FindAny(key) : Find(key);
        bool isOfType = record.IsNone || record.Type == type;
        edit = isOfType ? Frame.Edits.Take<TEdit>() : null!;
        edit?.Begin(this, Blocks, type, key, record, replaces: false);
        return isOfType;
    }

    /// <summary>Opens an empty collection that will replace a key's value, or that is discarded after the call.</summary>
    public TEdit OpenEmpty<TEdit>(in CallKey key, KeyType type, bool isKept)
        where TEdit : CollectionEdit, new()
    {
        TEdit edit = Frame.Edits.Take<TEdit>();
        edit.Begin(this, Blocks, type, key, Record.None, replaces: true);
        edit.IsKept = isKept;
        return edit;
    }

    /// <summary>
    /// Skips an edit that can no longer fail, if a trial needs neither the change nor the result. False if the caller must make it.
    /// </summary>
    public bool TryOmit(CollectionEdit edit)
    {
        if (store.LastUses is not { IsLast: true, IgnoresResult: true })
        {
            return false;
        }

        edit.IsKept = false;
        store.Omit(store.Locate(edit.Slot, edit.Key));
        return true;
    }

    /// <summary>Called before the first change of a large collection, so that its other readers don't see the change.</summary>
    public void BeginEdit(CollectionEdit edit)
    {
        if (Frame.Owner is { } call)
        {
            // The edit gets its own references, so it copies the blocks that it changes.
            RecordHeap.Share(call.Find(edit.Key));
        }
        else
        {
            collections.MakeWritable(edit);
        }
    }

    /// <summary>Closes the collections that the running call has opened, and stores their changes if it has succeeded.</summary>
    public void EndEdits(ApplyStatus status) => collections.EndEdits(Frame.Edits, status);

    /// <summary>Writes a key's type, and then a string's bytes or an <see cref="EditLog"/> that builds the collection.</summary>
    /// <returns>Whether all of it fitted into about so many bytes; null if the key is absent.</returns>
    public bool? Describe(in CallKey key, int maxBytes, ArrayBufferWriter<byte> output)
    {
        Record record = Find(key);
        if (record.IsNone)
        {
            return null;
        }

        if (record.Type != KeyType.String)
        {
            // Fields that have expired are left out, although the key's revision is still the same.
            Frame.Owner?.UsesTime |= record.HasFieldDeadlines;
            return CollectionItems.Describe(record, store.Clock.ActingMs, maxBytes, output, Meter);
        }

        if (ExceedsResultLimit(record.Value))
        {
            return false;
        }

        EditLog.Begin(KeyType.String, output);
        output.Write(record.Value);
        return true;
    }

    /// <summary>Whether a value alone exceeds the result limit, so that it must not be copied into a result.</summary>
    public bool ExceedsResultLimit(ReadOnlySpan<byte> value) => Frame.ResultLimit > 0 && value.Length > Frame.ResultLimit;

    /// <summary>The last move that the partition has taken part in.</summary>
    public uint SlotVersion => store.Ownership?.Version ?? 0;

    /// <summary>The index definitions, to change them; null for a call that runs on copies.</summary>
    public StoredCatalog? OpenCatalog() => MayChangeKeys() && !store.Options.IsScratch ? store.Catalog : null;

    /// <summary>The site record, to change it; null unless a standby's own batch is running.</summary>
    public StoredSite? OpenSite() => MayChangeKeys() && store.Clock.IsReplaying ? store.Site : null;

    /// <summary>Whether a standby's change finds a key, or some of its fields, that readers have already seen expire.</summary>
    public bool Revives(in CallKey key) => store.Clock.IsReplaying && Find(key) is { IsNone: false } record
        && (record.IsPast(store.Clock.TimeMs) || record.HasDueFields(store.Clock.TimeMs));

    private Record FindAny(in CallKey key) => Frame.Owner is { } call ? call.Find(key.Key) : store.Locate(key.Slot, key.Key).Record;

    private bool MayChangeKeys()
    {
        Frame.Owner?.NeedsKeyspace = true;
        return Frame.Owner is null;
    }
}
