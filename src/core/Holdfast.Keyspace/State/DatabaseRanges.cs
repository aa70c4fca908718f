using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <summary>The ranges of keys of each numbered database. Database 0 has everything around the prefixes of the others.</summary>
internal static class DatabaseRanges
{
    private static readonly (byte[] Start, byte[] End)[][] All = [.. Enumerable.Range(0, KeyDatabase.Count).Select(Compute)];

    /// <summary>In key order. An empty end is the end of all keys.</summary>
    public static ReadOnlySpan<(byte[] Start, byte[] End)> Of(int database) => All[database];

    /// <summary>The ranges of several databases.</summary>
    public static IEnumerable<(byte[] Start, byte[] End)> Of(DatabaseSet databases) =>
        databases.Enumerate().SelectMany(static database => All[database]);

    private static (byte[] Start, byte[] End)[] Compute(int database)
    {
        if (database > 0)
        {
            byte[] prefix = KeyDatabase.Prefix(database).ToArray();
            return [(prefix, [.. prefix[..^1], (byte)(prefix[^1] + 1)])];
        }

        List<(byte[] Start, byte[] End)> others = [.. Enumerable.Range(1, KeyDatabase.Count - 1).SelectMany(Compute)];
        others.Sort(static (one, other) => one.Start.AsSpan().SequenceCompareTo(other.Start));
        return [.. others.Select(static range => range.End).Prepend([]).Zip(others.Select(static range => range.Start).Append([]))];
    }
}
