using System.Runtime.InteropServices;
using Holdfast.Primitives;

namespace Holdfast.Json;

/// <summary>Finds duplicate members in the objects that a parser has open. It keeps only hashes, since duplicates are rare.</summary>
internal sealed class MemberNames(Budget budget)
{
    private const int MaxComparedInPairs = 128;
    private const int LookupSteps = 8;
    private const int BytesPerHash = 32;
    private const int BytesPerCopiedMember = 96;

    private readonly List<ulong> _hashes = new(capacity: 32);

    public int Count => _hashes.Count;

    public void Add(ReadOnlySpan<byte> name)
    {
        // FNV-1a
        ulong hash = 0xCBF29CE484222325;
        foreach (byte next in name)
        {
            hash = (hash ^ next) * 0x100000001B3;
        }

        _hashes.Add(hash);
        budget.RequireMemory((long)Count * BytesPerHash);
    }

    /// <summary>Forgets the names from an index on. True if two of them may be equal.</summary>
    public bool EndObject(int first)
    {
        ReadOnlySpan<ulong> hashes = CollectionsMarshal.AsSpan(_hashes)[first..];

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

        CollectionsMarshal.SetCount(_hashes, first);
        return isRepeated;
    }

    /// <summary>Rewrites the object at the end of a text. A repeated member keeps its first place and its last value.</summary>
    public void RemoveDuplicates(TextBuffer text, int start)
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
}
