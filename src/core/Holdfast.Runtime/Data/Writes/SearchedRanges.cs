using System.Buffers;
using Holdfast.Api;
using Holdfast.Keyspace;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Data.Locks;
using Holdfast.Search;

namespace Holdfast.Runtime.Data.Writes;

/// <summary>
/// The condition that no key under a prefix has changed since a script searched it (docs/adr/0084). It needs the indexes, which
/// replicas don't agree on, so the leader evaluates it when it translates the commit for the log.
/// </summary>
internal static class SearchedRanges
{
    /// <summary>Marks the searches among a commit's listings that may be outdated. Every replica then fails the commit.</summary>
    public static ReadOnlySpan<byte> Resolve(PartitionReplica leader, ReadOnlySpan<byte> listings)
    {
        for (ReadOnlySpan<byte> rest = listings; ScriptListing.TryRead(ref rest, out ScriptListing listing);)
        {
            if (listing.IsSearch && MayHaveChanged(leader, listing))
            {
                var failing = new ArrayBufferWriter<byte>();
                (listing with { From = ScriptListing.Outdated }).Write(failing);
                return failing.WrittenSpan;
            }
        }

        return listings;
    }

    /// <summary>Whether the entries that a replica has applied may have changed the result of a search.</summary>
    public static bool IsOutdated(KeyspaceState state, in ScriptListing search) => search.Digest != (ulong)state.Indexes.CatalogVersion
        || search.DeadlineMs <= state.TimeMs
        || (!search.Start.SequenceEqual(CatalogRequests.KeyPrefix)
            && state.Indexes.MayHaveChanged(search.Start, since: new Revision(search.From.Value - 1)));

    private static bool MayHaveChanged(PartitionReplica leader, in ScriptListing search)
    {
        KeyspaceState state = leader.Machine.State;
        var pending = new WriteSearch(search.Start.ToArray());
        return IsOutdated(state, search)
            || state.Locks.OldestInTheWay(search.Start, search.End, writes: false) is not null
            || !PendingNames.TryVisit(leader, ref pending) || pending.IsFound;
    }

    private struct WriteSearch(byte[] prefix) : INameVisitor
    {
        public bool IsFound { get; private set; }

        public void Visit(ReadOnlySpan<byte> name, bool isWritten) => IsFound |= isWritten && name.StartsWith(prefix);

        public void VisitRange(ReadOnlySpan<byte> start, ReadOnlySpan<byte> end, bool isWritten) => IsFound |= isWritten;
    }
}
