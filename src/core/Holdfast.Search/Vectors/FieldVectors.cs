using System.Runtime.InteropServices;

namespace Holdfast.Search;

/// <summary>
/// The vectors of one field, as one tree sees them. A key's item in that tree has an <i>entry</i> for each vector: the number of its node,
/// and for a document also the vector, because parsing it again would be slow. The vector of a hash is read from its key.
/// </summary>
internal sealed class FieldVectors
{
    private readonly long? _pinned;

    // A snapshot shares the store, and so gives no nodes to the keys that it indexes itself.
    private HashSet<long>? _ownKeys;

    public FieldVectors(IndexField field, VectorStore store, long? pinned = null) => (Field, Store, _pinned) = (field, store, pinned);

    public IndexField Field { get; }

    public VectorStore Store { get; }

    /// <summary>The IDs of keys whose nodes don't apply.</summary>
    public IEnumerable<long> OwnKeys => _ownKeys ?? [];

    public bool HasCopies => Field.Source.Path is not null;

    public int EntryBytes => sizeof(int) + (HasCopies ? Field.Vector!.Bytes : 0);

    private NodeTable Nodes => Store.Graph.Nodes;

    public FieldVectors Snapshot() => new(Field, Store, Store.Pin());

    /// <summary>Whether a node is a vector of this tree.</summary>
    public bool Shows(int node)
    {
        long version = _pinned ?? Store.Version;
        return Nodes.Has(node) && Nodes[node].AddedAt <= version && version < Nodes[node].RemovedAt
            && _ownKeys?.Contains(Nodes[node].Id) != true;
    }

    /// <summary>No vector of some entries is nearer to the vector of a code than this.</summary>
    public double LowerBound(ReadOnlySpan<byte> code, ReadOnlySpan<byte> entries, IIndexHost host)
    {
        double least = double.PositiveInfinity;
        for (VectorCoder coder = Store.Graph.Coder; !entries.IsEmpty; entries = entries[EntryBytes..])
        {
            int node = MemoryMarshal.Read<int>(entries);
            host.Meter(2 * coder.Steps);
            least = Math.Min(least, node == NodeTable.None ? double.NegativeInfinity : coder.LowerBound(code, Nodes.CodeOf(node)));
        }

        return least;
    }

    /// <summary>Replaces the vectors of a key, and writes its new entries. An unchanged vector keeps its node.</summary>
    public void Replace(long id, ReadOnlySpan<byte> oldEntries, ReadOnlySpan<byte> vectors, IIndexHost host, ByteBuffer output)
    {
        VectorFormat format = Field.Vector!;
        if (_pinned is not null)
        {
            (_ownKeys ??= []).Add(id);
            oldEntries = default;
        }

        for (; !vectors.IsEmpty; vectors = vectors[format.Bytes..])
        {
            host.Meter(format.Coder.EncodeSteps);
            int node = _pinned is null ? Replace(id, TakeNode(ref oldEntries), vectors[..format.Bytes], output) : NodeTable.None;
            MemoryMarshal.Write(output.Extend(sizeof(int)), node);
            output.Add(HasCopies ? vectors[..format.Bytes] : default);
        }

        while (!oldEntries.IsEmpty)
        {
            host.Meter(IndexLayout.LookupSteps);
            Store.Remove(TakeNode(ref oldEntries));
        }
    }

    public void Close()
    {
        if (_pinned is { } version)
        {
            Store.Unpin(version);
        }
        else
        {
            Store.Close();
        }
    }

    private int TakeNode(ref ReadOnlySpan<byte> entries)
    {
        int node = entries.IsEmpty ? NodeTable.None : MemoryMarshal.Read<int>(entries);
        entries = entries.IsEmpty ? entries : entries[EntryBytes..];
        return node;
    }

    // The code is written to the free end of a buffer.
    private int Replace(long id, int old, ReadOnlySpan<byte> vector, ByteBuffer scratch)
    {
        Span<byte> code = scratch.Extend(Store.Graph.Coder.Bytes);
        scratch.Length -= code.Length;
        Store.Graph.Coder.Encode(vector, code);
        if (old != NodeTable.None)
        {
            if (code.SequenceEqual(Nodes.CodeOf(old)))
            {
                return old;
            }

            Store.Remove(old);
        }

        return Store.Add(id, code);
    }
}
