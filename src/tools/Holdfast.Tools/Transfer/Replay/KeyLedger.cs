using System.Buffers.Binary;
using System.Runtime.InteropServices;
using System.Security.Cryptography;

namespace Holdfast.Transfer.Replay;

/// <summary>The keys that a cluster would have if it evicted none. It keeps only a 64-bit hash of each name.</summary>
internal sealed class KeyLedger
{
    private readonly Dictionary<int, HashSet<ulong>> _databases = [];

    public bool Contains(SourceKey key) => _databases.TryGetValue(key.Database, out HashSet<ulong>? keys) && keys.Contains(HashOf(key));

    public void Set(SourceKey key, bool exists) => _ = exists ? In(key.Database).Add(HashOf(key)) : In(key.Database).Remove(HashOf(key));

    /// <summary>Follows a flush, or a SWAPDB that the cluster ran or that is about to be emulated. Other commands change nothing.</summary>
    public void ApplyToDatabases(ReplayCommand command)
    {
        if (command.Name == "FLUSHALL")
        {
            _databases.Clear();
        }
        else if (command.Name == "FLUSHDB")
        {
            _databases.Remove(command.Database);
        }
        else if (command is { Name: "SWAPDB", Words: [_, var one, var other] }
            && (CommandWords.Number(one), CommandWords.Number(other)) is ({ } first, { } second) && first != second)
        {
            // An emulation moves the keys one by one, and so corrects the entries of those that exist.
            In((int)first).UnionWith(In((int)second));
            In((int)second).UnionWith(In((int)first));
        }
    }

    private static ulong HashOf(SourceKey key)
    {
        Span<byte> hash = stackalloc byte[SHA256.HashSizeInBytes];
        SHA256.HashData(MemoryMarshal.AsBytes(key.Name.AsSpan()), hash);
        return BinaryPrimitives.ReadUInt64LittleEndian(hash);
    }

    private HashSet<ulong> In(int database) => CollectionsMarshal.GetValueRefOrAddDefault(_databases, database, out _) ??= [];
}
