using Holdfast.Api;
using Holdfast.Keyspace;
using Holdfast.Primitives;

namespace Holdfast.Runtime.Data.Groups;

/// <summary>Answers <see cref="Access.DatabaseProbes"/> from the history. If that is too long or gone, it counts as a change.</summary>
internal static class RecentChanges
{
    private const int MaxScannedBytes = 256 << 10;

    /// <summary>Whether a key with this prefix may have changed after a revision.</summary>
    public static bool MayHaveChanged(KeyspaceState state, Revision since, ReadOnlySpan<byte> prefix) =>
        MayHaveMatch(state, since, prefix, new Search(onlyRemovals: false, database: null));

    /// <summary>Whether a key of a database, or of any if that is null, may have been removed after a revision.</summary>
    public static bool MayHaveRemoved(KeyspaceState state, Revision since, int? database) =>
        MayHaveMatch(state, since, prefix: default, new Search(onlyRemovals: true, database));

    private static bool MayHaveMatch(KeyspaceState state, Revision since, ReadOnlySpan<byte> prefix, Search search)
    {
        var query = new ChangeQuery { After = since, Prefix = prefix, MaxScannedBytes = MaxScannedBytes };
        ChangesResult scan = state.ReadChanges(query, ref search);
        return search.IsFound || scan.More || scan.HasGap || since > state.Revision;
    }

    private struct Search(bool onlyRemovals, int? database) : IChangeVisitor
    {
        public bool IsFound { get; private set; }

        public void Visit(ChangeView change) => IsFound |= change.Kind is ChangeKind.Flush or ChangeKind.Slots
            || (!(onlyRemovals && change.Kind is ChangeKind.Put or ChangeKind.Edit)
                && (database is null || KeyDatabase.Of(change.Key) == database));
    }
}
