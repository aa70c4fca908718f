namespace Holdfast.EtcdWatch;

/// <summary>
/// Finds the watchers of a key in logarithmic time. It is an interval tree: an AVL tree ordered by first key, in which each node knows
/// the highest end below it.
/// </summary>
internal sealed class WatcherIndex
{
    private Node? _root;

    public void Add(Watcher watcher) => _root = Add(_root, watcher);

    /// <summary>Removes a watcher that was added.</summary>
    public void Remove(Watcher watcher) => _root = Remove(_root!, watcher);

    /// <summary>Appends the watchers of a key to a list.</summary>
    public void Find(ReadOnlySpan<byte> key, List<Watcher> found) => Find(_root, key, found);

    private static void Find(Node? node, ReadOnlySpan<byte> key, List<Watcher> found)
    {
        for (; node is not null && IsBefore(key, node.HighestEnd); node = node.Right)
        {
            Find(node.Left, key, found);
            if (key.SequenceCompareTo(node.Watcher.Spec.Keys.Key.Span) < 0)
            {
                break;
            }

            if (IsBefore(key, node.Watcher.End))
            {
                found.Add(node.Watcher);
            }
        }
    }

    private static bool IsBefore(ReadOnlySpan<byte> key, byte[]? end) => end is null || key.SequenceCompareTo(end) < 0;

    private static bool Precedes(Watcher one, Watcher other)
    {
        int order = one.Spec.Keys.Key.Span.SequenceCompareTo(other.Spec.Keys.Key.Span);
        return order < 0 || (order == 0 && one.Serial < other.Serial);
    }

    private static Node Add(Node? node, Watcher watcher)
    {
        if (node is null)
        {
            return Update(new Node { Watcher = watcher });
        }

        ref Node? child = ref Precedes(watcher, node.Watcher) ? ref node.Left : ref node.Right;
        child = Add(child, watcher);
        return Balance(node);
    }

    private static Node? Remove(Node node, Watcher watcher)
    {
        if (node.Watcher != watcher)
        {
            ref Node? child = ref Precedes(watcher, node.Watcher) ? ref node.Left : ref node.Right;
            child = Remove(child!, watcher);
            return Balance(node);
        }

        if (node.Left is null || node.Right is null)
        {
            return node.Left ?? node.Right;
        }

        Node next = node.Right;
        while (next.Left is not null)
        {
            next = next.Left;
        }

        node.Watcher = next.Watcher;
        node.Right = Remove(node.Right, next.Watcher);
        return Balance(node);
    }

    private static Node Balance(Node node)
    {
        if (Tilt(node) > 1)
        {
            node.Right = Tilt(node.Right!) < 0 ? RotateRight(node.Right!) : node.Right;
            return RotateLeft(node);
        }

        if (Tilt(node) < -1)
        {
            node.Left = Tilt(node.Left!) > 0 ? RotateLeft(node.Left!) : node.Left;
            return RotateRight(node);
        }

        return Update(node);
    }

    private static Node RotateLeft(Node node)
    {
        Node top = node.Right!;
        node.Right = top.Left;
        top.Left = Update(node);
        return Update(top);
    }

    private static Node RotateRight(Node node)
    {
        Node top = node.Left!;
        node.Left = top.Right;
        top.Right = Update(node);
        return Update(top);
    }

    private static Node Update(Node node)
    {
        node.Height = 1 + Math.Max(HeightOf(node.Left), HeightOf(node.Right));
        node.HighestEnd = Higher(Higher(node.Watcher.End, node.Left), node.Right);
        return node;
    }

    private static byte[]? Higher(byte[]? end, Node? node) =>
        node is not null && end is not null && IsBefore(end, node.HighestEnd) ? node.HighestEnd : end;

    private static int Tilt(Node node) => HeightOf(node.Right) - HeightOf(node.Left);

    private static int HeightOf(Node? node) => node?.Height ?? 0;

    private sealed class Node
    {
        public required Watcher Watcher;
        public Node? Left;
        public Node? Right;
        public byte[]? HighestEnd;
        public int Height;
    }
}
