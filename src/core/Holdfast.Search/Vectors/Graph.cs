namespace Holdfast.Search;

/// <summary>The links of a hierarchical navigable small world (HNSW) graph, after Malkov and Yashunin, 2016.</summary>
internal sealed class Graph(NodeTable nodes, VectorCoder coder)
{
    // One for the linker, and one for queries that need no slices.
    private const int KeptBeams = 2;
    private const int MaxKeptBeamBytes = 256 << 10;

    private readonly Stack<Beam> _beams = new();

    public NodeTable Nodes => nodes;

    public VectorCoder Coder => coder;

    /// <summary>The node at which all searches start.</summary>
    public int Entry { get; set; } = NodeTable.None;

    /// <summary>The nodes to which no link leads, such as new ones. Each query compares all of them.</summary>
    public NodeSet Unlinked { get; } = new();

    /// <summary>Nodes that were removed up to this version are obsolete: no query needs them, and they get no new links.</summary>
    public long Horizon { get; set; }

    public bool IsObsolete(int node) => nodes[node].RemovedAt <= Horizon;

    public float Estimate(int left, int right) => coder.Estimate(nodes.CodeOf(left), nodes.CodeOf(right));

    public bool AreAlike(int left, int right) => coder.AreAlike(nodes.CodeOf(left), nodes.CodeOf(right));

    /// <summary>Adds a link to a list that has room.</summary>
    public void Link(int from, int level, int to)
    {
        nodes.SetLinkCount(from, level, nodes.LinksOf(from, level).Length + 1);
        nodes.LinksOf(from, level)[^1] = to;
        if (level == 0 && nodes[to].InLinks++ == 0)
        {
            Unlinked.Remove(to);
        }
    }

    /// <summary>Removes the link at a position. The last link takes its place.</summary>
    public void UnlinkAt(int from, int level, int position)
    {
        Span<int> links = nodes.LinksOf(from, level);
        if (level == 0)
        {
            UncountLinkTo(links[position]);
        }

        links[position] = links[^1];
        nodes.SetLinkCount(from, level, links.Length - 1);
    }

    public void UncountLinkTo(int node)
    {
        if (--nodes[node].InLinks == 0)
        {
            Unlinked.Add(node);
        }
    }

    /// <summary>The position of a link to an obsolete node; -1 if there is none.</summary>
    public int FindObsoleteLink(int from, int level)
    {
        Span<int> links = nodes.LinksOf(from, level);
        int at = links.Length - 1;
        while (at >= 0 && !IsObsolete(links[at]))
        {
            at--;
        }

        return at;
    }

    public void Free(int node)
    {
        Unlinked.Remove(node);
        nodes.Free(node);
    }

    public Beam RentBeam() => _beams.TryPop(out Beam? beam) ? beam : new Beam(this);

    public void Return(Beam beam)
    {
        if (_beams.Count < KeptBeams && beam.Bytes <= MaxKeptBeamBytes)
        {
            _beams.Push(beam);
        }
    }
}
