using System.Text;
using Holdfast.Primitives;

namespace Holdfast.Rest.Diagnostics;

/// <summary>
/// Sums usage by database and by the segments of key names, in bounded memory. Where a prefix has too many different segments, such as
/// IDs, the small ones are merged into a wildcard: <c>user:1:cart</c> and <c>user:2:cart</c> become <c>user:*:cart</c>.
/// </summary>
internal sealed class PrefixTree
{
    /// <summary>The number of nodes at which the tree is compacted.</summary>
    public const int MaxNodes = 20_000;

    private const int MaxDepth = 6;
    private const int MaxSegmentBytes = 128;
    private const int MaxKeptChildren = 128;
    private const int MaxShownChildren = 20;

    // Segments are Latin-1, so no key contains this character.
    private const char Wildcard = '\u0100';

    private readonly Node?[] _databases = new Node?[KeyDatabase.Count];

    /// <summary>The number of nodes below the databases.</summary>
    public int Nodes { get; private set; }

    /// <summary>Adds a stored key.</summary>
    public void Add(ReadOnlySpan<byte> key, in Usage usage)
    {
        Node node = _databases[KeyDatabase.Of(key)] ??= new Node();
        node.Usage = node.Usage.Plus(usage);
        ReadOnlySpan<byte> rest = KeyDatabase.NameOf(key);
        for (int depth = 0; depth < MaxDepth && !rest.IsEmpty; depth++)
        {
            int length = rest.IndexOfAny(":/"u8) is >= 0 and int delimiter ? delimiter + 1 : rest.Length;
            string segment = Encoding.Latin1.GetString(rest[..length]);
            node = node.Child(length > MaxSegmentBytes ? WildcardFor(segment) : segment, out bool isNew);
            node.Usage = node.Usage.Plus(usage);
            Nodes += isNew ? 1 : 0;
            rest = rest[length..];
        }

        if (Nodes >= MaxNodes)
        {
            Compact();
        }
    }

    /// <summary>Lists each prefix before its subdivisions. Estimates leave out single keys and barely sampled prefixes.</summary>
    public List<PrefixUsageBody> List(Func<Usage, UsageBody> describe, bool isExact)
    {
        List<PrefixUsageBody> rows = [];
        for (int database = 0; database < _databases.Length; database++)
        {
            if (_databases[database] is { } root)
            {
                var copy = new Node();
                copy.Merge(root);
                Visit(database, copy, "", depth: 0);
            }
        }

        return rows;

        void Visit(int database, Node node, string prefix, int depth)
        {
            var name = KeyNameBody.Of(database, Encoding.Latin1.GetBytes(prefix.Replace(Wildcard, '*')));
            bool hasWildcard = prefix.Contains(Wildcard, StringComparison.Ordinal);
            rows.Add(new PrefixUsageBody(name, depth, hasWildcard, node.Usage.TypeNames, describe(node.Usage)));
            if (!isExact && !node.Usage.IsWellSampled)
            {
                return;
            }

            double largeBytes = node.Usage.Bytes / 100;
            double minBytes = node.Children.Count > MaxShownChildren ? largeBytes : 0;

            // Without variance, the bytes were measured instead of extrapolated.
            bool IsReliable(Usage usage) => usage.IsWellSampled || (usage.Variance == 0 && usage.Bytes >= largeBytes);
            node.Fold(MaxShownChildren, (segment, child) =>
                child.Usage.Bytes >= minBytes && (isExact || ((hasWildcard || IsPrefix(segment)) && IsReliable(child.Usage))));

            // A lone wildcard for whole keys would only repeat its parent.
            if (depth == 0 || node.Children.Count > 1 || !node.Children.ContainsKey(WildcardFor("")))
            {
                foreach ((string segment, Node child) in node.Children.OrderByDescending(static entry => entry.Value.Usage.Bytes))
                {
                    Visit(database, child, prefix + segment, depth + 1);
                }
            }
        }
    }

    private static bool IsPrefix(string segment) => segment is [.., ':' or '/'];

    private static string WildcardFor(string segment) => segment switch
    {
        [.., ':'] => "\u0100:",
        [.., '/'] => "\u0100/",
        _ => "\u0100",
    };

    // Wildcards alone need fewer than 200 nodes for each database, so the last round always makes room.
    private void Compact()
    {
        for (int keep = MaxKeptChildren * 2; keep > 0 && Nodes > MaxNodes / 2;)
        {
            keep /= 2;
            Nodes = 0;
            foreach (Node? root in _databases)
            {
                Nodes += root?.Shrink(keep) ?? 0;
            }
        }
    }

    private sealed class Node
    {
        private static readonly Dictionary<string, Node> None = [];

        public Usage Usage { get; set; }

        public Dictionary<string, Node> Children { get; private set; } = None;

        public Node Child(string segment, out bool isNew)
        {
            isNew = !Children.TryGetValue(segment, out Node? child);
            if (child is null)
            {
                Children = Children.Count == 0 ? [] : Children;
                Children[segment] = child = new Node();
            }

            return child;
        }

        public void Merge(Node other)
        {
            Usage = Usage.Plus(other.Usage);
            foreach ((string segment, Node child) in other.Children)
            {
                Child(segment, out _).Merge(child);
            }
        }

        /// <summary>Keeps the largest children that qualify, and merges the others into wildcards.</summary>
        public void Fold(int keep, Func<string, Node, bool> qualifies)
        {
            Dictionary<string, Node> all = Children;
            Children = None;
            foreach ((string segment, Node child) in all.OrderByDescending(static entry => entry.Value.Usage.Bytes))
            {
                bool stays = segment[0] != Wildcard && qualifies(segment, child) && keep-- > 0;
                Child(stays ? segment : WildcardFor(segment), out _).Merge(child);
            }
        }

        /// <summary>Limits the children at every level; returns the number of descendants.</summary>
        public int Shrink(int keep)
        {
            if (Children.Count > keep)
            {
                Fold(keep, static (_, _) => true);
            }

            int descendants = 0;
            foreach (Node child in Children.Values)
            {
                descendants += 1 + child.Shrink(keep);
            }

            return descendants;
        }
    }
}
