using System.Buffers;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <summary>Serves batches that only read, without the log (docs/adr/0057).</summary>
public static class BatchReader
{
    // The check for absent keys gives up beyond this much history, and reports a change.
    private const int MaxScannedBytes = 256 << 10;

    /// <summary>Runs a batch without writes on the current state. It gives what applying the batch would give.</summary>
    /// <remarks>
    /// If there is a list for <paramref name="longQueries"/>, queries that take long are aborted. The list gets their indexes, and their
    /// items have no result.
    /// </remarks>
    public static ApplyResult Read(
        KeyspaceState keyspace, scoped Command batch, ulong nowMs, IBufferWriter<byte> output, List<int>? longQueries = null) =>
        keyspace.Batches.Read(batch, nowMs, output, longQueries);

    /// <summary>
    /// Whether a key of a batch may have changed after a revision. A key that was created and deleted again has changed, and so has one
    /// that is past its deadline but not removed yet.
    /// </summary>
    public static bool HasChanged(KeyspaceState keyspace, in Command batch, Revision since)
    {
        if (since > keyspace.Revision)
        {
            return true;
        }

        if (since == keyspace.Revision && !MayHoldExpired(keyspace))
        {
            return false;
        }

        // A key that a hand-over has brought may have a low revision, although it has changed.
        if (since < keyspace.Store.Ownership?.TakenAt)
        {
            return true;
        }

        var search = new Search(keyspace, since);
        for (var operations = new BatchOperations(batch.Value); !operations.IsAtEnd;)
        {
            operations.Read(out Command operation);
            search.Check(operation);
        }

        if (search.HasChanged || search.Absent is null)
        {
            return search.HasChanged;
        }

        ChangesResult scan = keyspace.ReadChanges(new ChangeQuery { After = since, MaxScannedBytes = MaxScannedBytes }, ref search);
        return search.HasChanged || scan.More || scan.HasGap;
    }

    // Only expiry changes a key without a new revision. Locked keys are left out of the deadline indexes.
    private static bool MayHoldExpired(KeyspaceState keyspace) => !keyspace.Locks.IsEmpty
        || keyspace.Table.Fields.FirstMs - 1 < keyspace.TimeMs
        || (keyspace.Table.FirstToExpire is { IsNone: false } first && first.IsPast(keyspace.TimeMs));

    private struct Search(KeyspaceState keyspace, Revision since) : IChangeVisitor
    {
        public bool HasChanged { get; private set; }

        public HashSet<byte[]>? Absent { get; private set; }

        public void Check(in Command read)
        {
            if (read.Kind != CommandKind.Call)
            {
                Invariant.Require(read.Kind is CommandKind.Get or CommandKind.Measure or CommandKind.Check, "any other read has one key");
                Check(read.Slot, read.Key);
                return;
            }

            var call = CallBody.Read(read.Value);
            ArgumentReader keys = call.Arguments;
            for (int i = 0; i < call.KeyCount; i++)
            {
                Check(CallValues.SlotAt(read.Slots, i), keys.Next());
            }
        }

        public void Visit(ChangeView change) =>
            HasChanged |= change.Kind == ChangeKind.Flush || Absent!.GetAlternateLookup<ReadOnlySpan<byte>>().Contains(change.Key);

        private void Check(Slot slot, ReadOnlySpan<byte> name)
        {
            // The read has just loaded this key's part of the hash index into the CPU cache. The ordered index is several times slower.
            Record record = keyspace.Table.Find(slot, name);
            if (!record.IsNone)
            {
                HasChanged |= record.Revision > since || record.IsPast(keyspace.TimeMs) || record.HasDueFields(keyspace.TimeMs);
            }
            else if (since < keyspace.Revision)
            {
                (Absent ??= new(BytesComparer.Instance)).Add(name.ToArray());
            }
        }
    }
}
