using System.Runtime.CompilerServices;
using System.Runtime.Intrinsics.X86;

namespace Holdfast.Search;

/// <summary>The part of a node before its code.</summary>
internal struct NodeHead
{
    /// <summary>The ID of its key.</summary>
    public long Id;

    /// <summary>The versions of its <see cref="VectorStore"/> that added and removed it.</summary>
    public long AddedAt, RemovedAt;

    /// <summary>How many links of the lowest level lead to it.</summary>
    public int InLinks;

    public byte TopLevel;

    /// <summary>Whether its insertion into the graph has begun.</summary>
    public bool IsInGraph;
}

/// <summary>
/// Numbered nodes in native memory, each with a <see cref="NodeHead"/>, a code and a list of links for each level. A node can move or be
/// freed while its reader is suspended, so keep only its number.
/// </summary>
public sealed unsafe class NodeTable
{
    internal const int None = -1;

    private const int MinCapacity = 8;
    private const int CacheLineBytes = 64;
    private const int MaxPrefetchedBytes = 2048;

    // The cost of visiting a node, in bytes of a budget.
    private const int VisitCost = 256;

    private readonly INodeHeap _heap;
    private readonly int _codeBytes;
    private readonly int _m;
    private readonly NodeSet _unused = new();
    private nint* _addresses;
    private int _capacity;
    private int _lastReused;

    /// <param name="heap">Its memory.</param>
    /// <param name="codeBytes">The size of a code; a multiple of 8.</param>
    /// <param name="m">The most links on an upper level, or zero without a graph. The lowest level has twice as many.</param>
    internal NodeTable(INodeHeap heap, int codeBytes, int m) => (_heap, _codeBytes, _m) = (heap, codeBytes, m);

    internal long Bytes { get; private set; }

    /// <summary>All numbers are below this.</summary>
    internal int End { get; private set; }

    internal ref NodeHead this[int node] => ref *(NodeHead*)_addresses[node];

    /// <summary>Frees nodes until the budget is used up; true once all memory is free.</summary>
    public bool Reclaim(ref long budget)
    {
        for (; End > 0 && budget > 0; End--, budget -= VisitCost)
        {
            if (Has(End - 1))
            {
                Release(_addresses[End - 1], SizeOf(this[End - 1].TopLevel));
            }
        }

        if (End == 0)
        {
            Resize(0);
        }

        return End == 0;
    }

    internal bool Has(int node) => _addresses[node] != 0;

    internal Span<byte> CodeOf(int node) => new((byte*)_addresses[node] + sizeof(NodeHead), _codeBytes);

    internal int MaxLinks(int level) => level == 0 ? 2 * _m : _m;

    internal Span<int> LinksOf(int node, int level) =>
        level <= this[node].TopLevel ? new(ListOf(node, level) + 1, *ListOf(node, level)) : default;

    internal void SetLinkCount(int node, int level, int count) => *ListOf(node, level) = count;

    internal int Add(in NodeHead head, ReadOnlySpan<byte> code)
    {
        if (_unused.Count == 0 && End == _capacity)
        {
            Resize(Math.Max(MinCapacity, 2 * _capacity));
        }

        int size = SizeOf(head.TopLevel);
        nint address = Allocate(size);
        int node = _unused.Count > 0 ? _lastReused = _unused.Take(_lastReused) : End++;
        _addresses[node] = address;
        new Span<byte>((void*)address, size)[(sizeof(NodeHead) + _codeBytes)..].Clear();
        this[node] = head;
        code.CopyTo(CodeOf(node));
        return node;
    }

    internal void Free(int node)
    {
        Release(_addresses[node], SizeOf(this[node].TopLevel));
        _addresses[node] = 0;
        _unused.Add(node);
    }

    /// <summary>Begins to load the start of a node, so that the cache misses of several nodes overlap.</summary>
    internal void PrefetchHead(int node) => Prefetch(_addresses[node], 2 * CacheLineBytes);

    internal void PrefetchCode(int node) =>
        Prefetch(_addresses[node], Math.Min(MaxPrefetchedBytes, sizeof(NodeHead) + _codeBytes + CacheLineBytes));

    /// <summary>Offers the nodes from a number on to a compaction, until the budget is used up. Returns whether it is done.</summary>
    internal bool Evacuate(ref long next, ref long budget)
    {
        if (next == 0 && _capacity > 0)
        {
            _addresses = (nint*)_heap.Evacuate((nint)_addresses, _capacity * sizeof(nint), ref budget);
        }

        for (; next < End && budget > 0; next++, budget -= VisitCost)
        {
            if (Has((int)next))
            {
                _addresses[next] = _heap.Evacuate(_addresses[next], SizeOf(this[(int)next].TopLevel), ref budget);
            }
        }

        return next >= End;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static void Prefetch(nint address, int bytes)
    {
        for (int offset = 0; Sse.IsSupported && offset < bytes; offset += CacheLineBytes)
        {
            Sse.Prefetch0((byte*)address + offset);
        }
    }

    private int* ListOf(int node, int level) => (int*)(_addresses[node] + OffsetOf(level));

    private int SizeOf(int topLevel) => OffsetOf(_m == 0 ? 0 : topLevel + 1);

    private int OffsetOf(int level) => sizeof(NodeHead) + _codeBytes + (sizeof(int) * (level == 0 ? 0 : _m + (level * (_m + 1))));

    private void Resize(int capacity)
    {
        nint* resized = capacity == 0 ? null : (nint*)Allocate(checked(capacity * sizeof(nint)));
        if (_capacity > 0)
        {
            new Span<nint>(_addresses, End).CopyTo(new Span<nint>(resized, capacity));
            Release((nint)_addresses, _capacity * sizeof(nint));
        }

        _addresses = resized;
        _capacity = capacity;
    }

    private nint Allocate(int bytes)
    {
        Bytes += bytes;
        return _heap.Allocate(bytes);
    }

    private void Release(nint piece, int bytes)
    {
        Bytes -= bytes;
        _heap.Free(piece, bytes);
    }
}
