using Holdfast.Api;
using Holdfast.Keyspace;
using Holdfast.Placement;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Transactions;

namespace Holdfast.Runtime.Data.Groups;

/// <summary>Whether a partition's state has the slots that a request was made for (docs/adr/0085).</summary>
internal static class SlotCheck
{
    /// <summary>False if the request has to fail with <see cref="FaultCode.Moved"/>. The slot is that of its key, if it has one.</summary>
    public static bool Serves(this PartitionMachine machine, in Request request, Slot slot) =>
        request.Operation.HasKey() && !machine.Slots.Contains(slot) && NeedsOwnKey(request) ? request.Binding == Binding.Partition
        : !machine.MayHaveOtherSlots || ServesAll(machine, request);

    /// <summary>The key of a bound batch only names the slot of its idempotency key. Its operations have their own.</summary>
    private static bool NeedsOwnKey(in Request request) =>
        request is not { Operation: Operation.Batch, Binding: not Binding.None, Token.IsEmpty: true };

    private static bool ServesAll(PartitionMachine machine, in Request request)
    {
        bool isSameVersion = (request.SlotVersion ?? 0) == machine.State.SlotVersion || machine.Bugs.IgnoresSlotVersions;
        if (request.Operation == Operation.Changes)
        {
            // A reader that knows markers can continue anywhere. But it must start in all partitions between the same two moves.
            bool isStart = (request.Flags & RequestFlags.FromNow) != RequestFlags.None && !request.Value.SequenceEqual(HistoryUse.Query);
            return isSameVersion || (!isStart && request.SlotVersion is not null);
        }

        if (request.Operation is Operation.List or Operation.Scan or Operation.Count && !request.Cut.IsNone)
        {
            // A cut keeps its keys, but a reader that doesn't know of moves would miss the partitions that were added.
            return isSameVersion || request.SlotVersion is not null;
        }

        if (request is { Operation: Operation.Search, Value.IsEmpty: true })
        {
            // Any owner has the current catalog, but an idle partition misses its changes.
            return machine.Slots.Count > 0;
        }

        if (request.Binding == Binding.Partition || request.Operation.Row().IsHandOver)
        {
            return true;
        }

        var search = new Search(machine, isSameVersion);
        RequestNames.Visit(request, ref search);
        return search.IsServed && (request.Operation != Operation.Decide || OwnsTokens(machine, request));
    }

    /// <summary>A retry looks for its idempotency key in the partition that owns the key's slot.</summary>
    private static bool OwnsTokens(PartitionMachine machine, in Request decision)
    {
        ReadOnlySpan<byte> members = StepRequest.BodyOf(decision).Members;
        while (RoundMember.TryRead(ref members, out RoundMember member))
        {
            if (!member.Token.IsEmpty && !machine.Slots.Contains(member.TokenSlot))
            {
                return false;
            }
        }

        return decision.Token.IsEmpty || machine.Slots.Contains(machine.TokenSlotOf(decision));
    }

    private struct Search(PartitionMachine machine, bool isSameVersion) : IKeyVisitor
    {
        public bool IsServed { get; private set; } = true;

        public void Visit(ReadOnlySpan<byte> name, bool isWritten) =>
            IsServed &= machine.Slots.IsAll || machine.Slots.Contains(SlotHash.Of(name, machine.PartitionBy));

        public void VisitRange(ReadOnlySpan<byte> start, ReadOnlySpan<byte> end, bool isWritten) => IsServed &= isSameVersion;
    }
}
