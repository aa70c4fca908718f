using Holdfast.Api;
using Holdfast.Keyspace;
using Holdfast.Runtime.Data.Transactions;

namespace Holdfast.Runtime.Data.Groups;

/// <content>Reads of what transactions hold.</content>
internal sealed partial class PartitionMachine
{
    /// <summary>Whether a read can be answered now. One that takes what a replica has always can.</summary>
    public bool IsReadable(in Request read)
    {
        if (State.Locks.IsEmpty || (read.Flags & RequestFlags.Stale) != RequestFlags.None || read.IsOnSpace() || IgnoresLocks(read))
        {
            return true;
        }

        var search = new LockedSearch(State);
        RequestNames.Visit(read, ref search);
        return search.IsReadable;
    }

    /// <summary>True only with a planted bug.</summary>
    public bool IgnoresLocks(in Request read) => Bugs.ReadsPastLocks
        || (Bugs.SearchesPastLocks
            && read is { Operation: Operation.Search } or { Operation: Operation.List, Flags: RequestFlags.IfRevision });

    private struct LockedSearch(KeyspaceState state) : INameVisitor
    {
        public bool IsReadable { get; private set; } = true;

        public void Visit(ReadOnlySpan<byte> name, bool isWritten) => IsReadable &= state.IsReadable(name);

        public void VisitRange(ReadOnlySpan<byte> start, ReadOnlySpan<byte> end, bool isWritten) =>
            IsReadable &= state.Locks.OldestInTheWay(start, end, writes: false) is null;
    }
}
