using System.Buffers.Binary;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <summary>Notes when or how often keys are used, for eviction. It changes nothing that replicas compare.</summary>
public sealed class KeyUses
{
    // A call on more keys looks up the others again.
    private const int MaxFound = 256;

    private readonly RecordStore _store;
    private readonly KeyspaceArena _arena;
    private Record[]? _found;

    internal KeyUses(RecordStore store, KeyspaceArena arena) => (_store, _arena) = (store, arena);

    /// <inheritdoc cref="UseClock.IsPaused"/>
    public bool IsPaused
    {
        get => _arena.Uses.IsPaused;
        set => _arena.Uses.IsPaused = value;
    }

    /// <summary>Whether a call of a function counts as a use of its keys.</summary>
    public static bool IsUse(Function function) => function is not (Function.ObjectEncoding or Function.MemoryUsage or Function.Exists);

    /// <summary>Notes a read of the key that <see cref="KeyspaceState.TryGet"/> has just found, without a second lookup.</summary>
    public void NoteFound() => _arena.Uses.Note(_store.LastFound);

    /// <summary>The idle time or the frequency of the key that was just found; null if the other measure is tracked.</summary>
    public long? OfFound(UseMeasure measure) => !_arena.Uses.Keeps(measure) ? null
        : measure == UseMeasure.Frequency ? _arena.Uses.Frequency(_store.LastFound.Use)
        : _arena.Uses.IdleSeconds(_store.LastFound.Use);

    /// <summary>Whether the eviction policy tracks a measure.</summary>
    public bool Keeps(UseMeasure measure) => _arena.Uses.Keeps(measure);

    /// <summary>Notes a use of each key of a call, unless the call only inspects how the key is stored.</summary>
    /// <param name="body">A whole <see cref="CallBody"/>.</param>
    /// <param name="slots">The slots of its keys, each a u16.</param>
    public void NoteCall(ReadOnlySpan<byte> body, ReadOnlySpan<byte> slots) => FindKeys(body, slots);

    /// <summary>
    /// As <see cref="NoteCall"/>, for a call that is about to run: the keys are prefetched in groups, so its own lookups hit the CPU cache.
    /// For a call such as MGET, it also returns the stored records of the first keys, so that the call needn't look them up again. They are
    /// valid until the next change or call.
    /// </summary>
    internal ReadOnlySpan<Record> FindKeys(scoped ReadOnlySpan<byte> body, scoped ReadOnlySpan<byte> slots)
    {
        var call = CallBody.Read(body);
        bool isUse = IsUse(call.Function);
        Span<Record> found = BulkFunctions.IsRead(call.Function)
            ? (_found ??= new Record[MaxFound]).AsSpan(0, Math.Min(call.KeyCount, MaxFound))
            : default;
        if (!isUse && found.IsEmpty)
        {
            return default;
        }

        ArgumentReader arguments = call.Arguments;
        for (int first = 0; first < call.KeyCount; first += KeyPrefetch.Capacity)
        {
            int count = Math.Min(call.KeyCount - first, KeyPrefetch.Capacity);
            var group = new KeyPrefetch(_store.Table);
            ArgumentReader ahead = arguments;
            for (int i = 0; i < count; i++)
            {
                group.Add(CallValues.SlotAt(slots, first + i), ahead.Next());
            }

            if (count > 1)
            {
                group.Run();
            }

            for (int i = 0; i < count; i++)
            {
                Record stored = group.Find(i, CallValues.SlotAt(slots, first + i), arguments.Next());
                if (first + i < found.Length)
                {
                    found[first + i] = stored;
                }

                if (isUse)
                {
                    Note(stored);
                }
            }
        }

        return found;
    }

    /// <summary>Gives a restored key the idle time or the frequency that the call names, if any.</summary>
    internal void Restore(in Command restore)
    {
        const int Usual = 4;
        _ = CallBody.TryRead(restore.Value, out CallBody call);
        ArgumentReader arguments = call.Arguments;
        ReadOnlySpan<byte> use = default;
        while (call.ArgumentCount > Usual && arguments.Left > 0)
        {
            use = arguments.Next();
        }

        if (use.Length == UseMeasures.RestoredBytes && _arena.Uses.Keeps((UseMeasure)use[0])
            && _store.TryGet(restore.Slot, restore.Key, out _))
        {
            Record restored = _store.LastFound;
            restored.Use = _arena.Uses.Of(BinaryPrimitives.ReadUInt32LittleEndian(use[1..]));
        }
    }

    /// <summary>Notes a use of a record. An expired one is reset, because the record that replaces it inherits its use.</summary>
    internal void Note(Record stored)
    {
        if (stored.IsNone)
        {
            return;
        }

        if (_store.Clock.IsPast(stored))
        {
            stored.Use = _arena.Uses.OfNew;
        }
        else
        {
            _arena.Uses.Note(stored);
        }
    }
}
