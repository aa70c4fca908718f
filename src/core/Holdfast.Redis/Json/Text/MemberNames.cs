using System.Buffers.Binary;
using System.Numerics;
using Holdfast.Primitives;

namespace Holdfast.Json;

/// <summary>Finds duplicate members in the objects that a parser has open. It keeps only hashes, since duplicates are rare.</summary>
internal ref struct MemberNames(Budget budget, Span<ulong> buffer)
{
    public const int UsualCount = 32;

    private const int MaxComparedInPairs = 128;
    private const int LookupSteps = 8;
    private const int BytesPerHash = 32;
    private const int BytesPerCopiedMember = 96;

    private Span<ulong> _hashes = buffer;

    public int Count { get; private set; }

    public void Add(scoped ReadOnlySpan<byte> quotedName)
    {
        if (Count == _hashes.Length)
        {
            budget.RequireMemory((long)Count * BytesPerHash);
            ulong[] larger = new ulong[2 * Count];
            _hashes.CopyTo(larger);
            _hashes = larger;
        }

        _hashes[Count++] = HashOf(quotedName);
    }

    /// <summary>Forgets the names from an index on. True if two of them may be equal.</summary>
    public bool EndObject(int first)
    {
        ReadOnlySpan<ulong> hashes = _hashes[first..Count];

        // The hash code of a tuple is randomized, so chosen names can't fill one bucket.
        HashSet<(uint, uint)>? seen = hashes.Length > MaxComparedInPairs ? new(hashes.Length) : null;
        bool isRepeated = false;
        for (int i = 0; i < hashes.Length && !isRepeated; i++)
        {
            isRepeated = seen is null ? hashes[..i].Contains(hashes[i]) : !seen.Add(((uint)hashes[i], (uint)(hashes[i] >> 32)));
            if (seen is not null)
            {
                budget.Meter(LookupSteps);
            }
        }

        Count = first;
        return isRepeated;
    }

    /// <summary>Rewrites the object at the end of a text. A repeated member keeps its first place and its last value.</summary>
    public readonly void RemoveDuplicates(TextBuffer text, int start)
    {
        OrderedDictionary<byte[], byte[]> members = new(BytesComparer.Instance);
        for (var member = new Children(text.Written[start..], budget); member.MoveNext(); budget.Meter(LookupSteps))
        {
            members[member.Name.ToArray()] = member.Value.ToArray();
            budget.RequireMemory((long)members.Count * BytesPerCopiedMember);
        }

        text.Length = start + 1;
        foreach ((byte[] name, byte[] value) in members)
        {
            text.AddChild(name, value);
            budget.CountCopy(value.Length);
        }

        text.Add((byte)'}');
    }

    // Reads whole words, of which the last two may overlap.
    private static ulong HashOf(ReadOnlySpan<byte> name)
    {
        const ulong Factor = 0x9E3779B97F4A7C15;
        ulong hash = (ulong)name.Length * Factor;
        for (int at = 0; at < name.Length - sizeof(uint); at += sizeof(uint))
        {
            hash = BitOperations.RotateLeft((hash ^ BinaryPrimitives.ReadUInt32LittleEndian(name[at..])) * Factor, 29);
        }

        return hash ^ (name.Length < sizeof(uint) ? name[1] : BinaryPrimitives.ReadUInt32LittleEndian(name[^sizeof(uint)..]));
    }
}
