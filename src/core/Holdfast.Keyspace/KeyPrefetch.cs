using System.Runtime.CompilerServices;
using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <summary>
/// Keys that are about to be looked up together, whose memory is fetched into the processor's cache meanwhile. A look-up waits three times
/// for memory, each time for what the one before found; of several keys these waits overlap (group prefetching: Chen, Ailamaki, Gibbons and
/// Mowry, "Improving Hash Join Performance through Prefetching", ICDE 2004). Changes nothing that anyone can see. For the keyspace's thread.
/// </summary>
public ref struct KeyPrefetch
{
    /// <summary>The most keys: more wait for memory at once than the processor can fetch, few enough that all stays in its first cache.</summary>
    public const int Capacity = 16;

    private readonly RecordTable _table;
    private Places _places;
    private int _count;
    private bool _hasCommands;

    /// <summary>Starts with no keys.</summary>
    public KeyPrefetch(KeyspaceState keyspace) => _table = keyspace.Table;

    internal KeyPrefetch(RecordTable table) => _table = table;

    /// <summary>Adds the key of a stored command. One without a key, or that can't be decoded, is passed over.</summary>
    public void Add(scoped ReadOnlySpan<byte> command)
    {
        if (CommandCodec.TryDecodeOuter(command, out Command decoded) && !decoded.Key.IsEmpty)
        {
            AddForWrite(decoded.Slot, decoded.Key);
        }
    }

    /// <summary>Adds a key that may be written.</summary>
    public void AddForWrite(Slot slot, scoped ReadOnlySpan<byte> key)
    {
        _hasCommands = true;
        Add(slot, key);
    }

    /// <summary>Adds a key.</summary>
    public void Add(Slot slot, scoped ReadOnlySpan<byte> key) => _places[_count++] = _table.PlaceOf(slot, key);

    /// <summary>Has their memory fetched; gives how many of them have a record, all but never too many.</summary>
    public readonly int Run() => _table.Hashes.Prefetch(((ReadOnlySpan<KeyPlace>)_places)[.._count], _hasCommands);

    /// <summary>Looks up the key that was added at an index, without hashing it again.</summary>
    internal readonly Record Find(int index, Slot slot, scoped ReadOnlySpan<byte> key) => _table.Find(_places[index], slot, key);

    [InlineArray(Capacity)]
    private struct Places
    {
        private KeyPlace _first;
    }
}
