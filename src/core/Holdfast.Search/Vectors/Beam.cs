namespace Holdfast.Search;

/// <summary>A node with its <see cref="VectorCoder.Estimate"/>, as an integer that sorts in the same order.</summary>
internal readonly record struct Candidate(int Node, int Rank) : IComparable<Candidate>
{
    public static int RankOf(float estimate) =>
        BitConverter.SingleToInt32Bits(estimate) is var bits && bits < 0 ? bits ^ int.MaxValue : bits;

    public int CompareTo(Candidate other) => (Rank, Node).CompareTo((other.Rank, other.Node));
}

/// <summary>
/// A best-first search of a graph, one level and one node at a time. Its caller decides which nodes count as results; the search passes
/// through the others. The graph may change between two calls.
/// </summary>
internal sealed class Beam(Graph graph)
{
    private const int BytesPerVisit = 24;
    private const int StepsPerNode = 12;
    private const int WidthPerDescentWidth = 8;

    private readonly NodeTable _nodes = graph.Nodes;
    private readonly byte[] _target = new byte[graph.Coder.Bytes];
    private readonly NodeSet _isVisited = new();
    private readonly List<int> _visited = [];
    private readonly PriorityQueue<int, int> _nearestFirst = new();

    // Its priorities are the complements of the ranks.
    private readonly PriorityQueue<int, int> _furthestFirst = new();
    private int _level;
    private int _width;
    private int _maxRank;

    /// <summary>The results of the last level that has ended, nearest first.</summary>
    public List<Candidate> Found { get; } = [];

    /// <summary>A place for the caller's copy of <see cref="Graph.Unlinked"/>.</summary>
    public NodeSet Unlinked { get; } = new();

    public long Bytes => (long)_visited.Capacity * BytesPerVisit;

    /// <summary>The width for a level on the way down. With a single result, a search often ends in the wrong cluster.</summary>
    public static int DescentWidth(int width) => 1 + (width / WidthPerDescentWidth);

    public void Aim(ReadOnlySpan<byte> code)
    {
        code.CopyTo(_target);
        Found.Clear();
    }

    /// <summary>Starts a search for so many results, at the entry and at the results of the level above.</summary>
    public void BeginLevel(int level, int width)
    {
        _visited.ForEach(_isVisited.Remove);
        _visited.Clear();
        _nearestFirst.Clear();
        _furthestFirst.Clear();
        (_level, _width, _maxRank) = (level, width, int.MaxValue);
        foreach (Candidate start in Found)
        {
            if (TryVisit(start.Node))
            {
                _nearestFirst.Enqueue(start.Node, start.Rank);
            }
        }

        StartAt(graph.Entry);
    }

    public void StartAt(int node)
    {
        if (node != NodeTable.None && TryVisit(node))
        {
            Compare(node);
        }
    }

    /// <summary>Takes the nearest node that may lead to better results; false if there is none. It then sets <see cref="Found"/>.</summary>
    public bool TryTake(out Candidate next)
    {
        while (_nearestFirst.TryDequeue(out int node, out int rank) && rank < _maxRank)
        {
            if (_nodes.Has(node))
            {
                next = new Candidate(node, rank);
                return true;
            }
        }

        Found.Clear();
        while (_furthestFirst.TryDequeue(out int node, out int complement))
        {
            Found.Add(new Candidate(node, ~complement));
        }

        Found.Reverse();
        next = default;
        return false;
    }

    public void Keep(Candidate result)
    {
        if (_furthestFirst.Count < _width)
        {
            _furthestFirst.Enqueue(result.Node, ~result.Rank);
        }
        else
        {
            _furthestFirst.DequeueEnqueue(result.Node, ~result.Rank);
        }

        if (_furthestFirst.Count == _width && _furthestFirst.TryPeek(out _, out int complement))
        {
            _maxRank = ~complement;
        }
    }

    /// <summary>Follows the links of a node, and returns the steps that this took.</summary>
    public int Expand(int node)
    {
        int first = _visited.Count;
        foreach (int neighbor in _nodes.Has(node) ? _nodes.LinksOf(node, _level) : default)
        {
            if (TryVisit(neighbor))
            {
                _nodes.PrefetchHead(neighbor);
            }
        }

        for (int at = first; at < _visited.Count; at++)
        {
            if (at + 1 < _visited.Count)
            {
                _nodes.PrefetchCode(_visited[at + 1]);
            }

            Compare(_visited[at]);
        }

        return StepsPerNode + ((_visited.Count - first) * graph.Coder.Steps);
    }

    private bool TryVisit(int node)
    {
        if (!_isVisited.Add(node))
        {
            return false;
        }

        _visited.Add(node);
        return true;
    }

    private void Compare(int node)
    {
        if (_nodes.Has(node) && Candidate.RankOf(graph.Coder.Estimate(_target, _nodes.CodeOf(node))) is var rank && rank < _maxRank)
        {
            _nearestFirst.Enqueue(node, rank);
        }
    }
}
