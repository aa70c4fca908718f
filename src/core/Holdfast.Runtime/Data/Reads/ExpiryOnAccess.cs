using System.Buffers;
using Holdfast.Api;
using Holdfast.Consensus;
using Holdfast.Keyspace;
using Holdfast.Placement;
using Holdfast.Primitives;
using Holdfast.Runtime.Control.Time;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Data.Transactions;

namespace Holdfast.Runtime.Data.Reads;

/// <summary>
/// Keeps a leader's requests from seeing keys and fields whose deadlines passed since the last tick (docs/adr/0007). Group time is
/// advanced through the log first, so what a request finds expired stays expired under every later leader.
/// </summary>
internal sealed class ExpiryOnAccess(PartitionReplica replica, ClusterClock clock)
{
    /// <summary>There can be ten of these entries in a tick, so each removes a tenth of what the tick's own entry does.</summary>
    private const uint MaxKeysPerEntry = 100;

    private readonly ArrayBufferWriter<byte> _command = new(32);
    private (LogIndex Index, ulong NowMs, bool MayBeOverdue) _checked;
    private (EntryId Entry, ulong StampMs) _advance;

    /// <summary>Whether the clock may have reached a deadline that group time has not. A write must then carry a timestamp.</summary>
    public bool MayBeOverdue
    {
        get
        {
            ulong nowMs = (ulong)clock.SettledMs;
            if (_checked.NowMs != nowMs || _checked.Index != replica.StateIndex)
            {
                _checked = (replica.StateIndex, nowMs, OverdueDeadlines.MayExist(replica.Machine.State, nowMs));
            }

            return _checked.MayBeOverdue;
        }
    }

    /// <summary>
    /// If a read would see something overdue, proposes an advance of group time, at most one per ms. Returns the entry that the read
    /// must wait for; zero if there is none, or if the log takes no entry now.
    /// </summary>
    public LogIndex AdvanceFor(in Request read) =>
        MayBeOverdue && (read.Operation == Operation.Search || SeesOverdue(read)) ? Advance(clock.UnixMs) : LogIndex.Zero;

    private LogIndex Advance(ulong stampMs)
    {
        if (_advance.Entry.Term != replica.Raft.Term || _advance.StampMs < stampMs)
        {
            _command.ResetWrittenCount();
            CommandCodec.Encode(Command.Advance(stampMs, MaxKeysPerEntry), _command);
            if (replica.Propose(_command.WrittenSpan, out EntryId entry) != ProposeResult.Accepted)
            {
                return LogIndex.Zero;
            }

            _advance = (entry, stampMs);
        }

        return _advance.Entry.Index;
    }

    private bool SeesOverdue(in Request read)
    {
        // Only a listing's first page waits. Otherwise each page would cost a commit while keys keep expiring.
        if (read.Operation is Operation.List or Operation.Scan)
        {
            return read.Cut.IsNone && replica.Machine.IsFirstPage(read);
        }

        var search = new OverdueSearch(replica, clock.UnixMs);
        RequestNames.Visit(read, ref search);
        return search.IsFound;
    }

    private struct OverdueSearch(PartitionReplica replica, ulong nowMs) : INameVisitor
    {
        public bool IsFound { get; private set; }

        public void Visit(ReadOnlySpan<byte> name, bool isWritten) =>
            IsFound = IsFound || OverdueDeadlines.Include(replica.Machine.State, SlotHash.Of(name, replica.PartitionBy), name, nowMs);

        public readonly void VisitRange(ReadOnlySpan<byte> start, ReadOnlySpan<byte> end, bool isWritten)
        {
            // Counts include expired keys for a moment, as in Redis.
        }
    }
}
