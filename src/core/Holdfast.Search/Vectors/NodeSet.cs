using System.Numerics;

namespace Holdfast.Search;

/// <summary>A set of node numbers, with one bit for each.</summary>
internal sealed class NodeSet
{
    private const int Shift = 6;

    private ulong[] _words = [];

    public int Count { get; private set; }

    /// <summary>False if it was there already.</summary>
    public bool Add(int node)
    {
        if (node >> Shift >= _words.Length)
        {
            Array.Resize(ref _words, (int)BitOperations.RoundUpToPowerOf2((uint)(node >> Shift) + 1));
        }

        ref ulong word = ref _words[node >> Shift];
        int added = (int)(~word >> node) & 1;
        word |= 1UL << node;
        Count += added;
        return added != 0;
    }

    public void Remove(int node)
    {
        if (node >> Shift < _words.Length)
        {
            Count -= (int)(_words[node >> Shift] >> node) & 1;
            _words[node >> Shift] &= ~(1UL << node);
        }
    }

    /// <summary>The first member from a number on; <see cref="NodeTable.None"/> if there is none.</summary>
    public int Next(int from)
    {
        int at = from >> Shift;
        if (Count == 0 || at >= _words.Length)
        {
            return NodeTable.None;
        }

        if (_words[at] >> from is not 0 and var rest)
        {
            return from + BitOperations.TrailingZeroCount(rest);
        }

        int skipped = _words.AsSpan(++at).IndexOfAnyExcept(0UL);
        return skipped < 0 ? NodeTable.None : ((at + skipped) << Shift) + BitOperations.TrailingZeroCount(_words[at + skipped]);
    }

    /// <summary>Removes and returns the first member from a number on, or else the first of all. It must have one.</summary>
    public int Take(int from)
    {
        int node = Next(from) is not NodeTable.None and var next ? next : Next(0);
        Remove(node);
        return node;
    }

    public void CopyFrom(NodeSet other)
    {
        Array.Resize(ref _words, other._words.Length);
        other._words.CopyTo(_words, 0);
        Count = other.Count;
    }
}
