using Holdfast.Api;
using Holdfast.Keyspace;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Data.Transactions;

namespace Holdfast.Runtime.Durability.Space;

/// <summary>
/// Limits the results that a node stores for idempotency keys. Each stays for minutes, whatever its client does, and the limit per
/// partition is part of the log's meaning and too large for a small node. So leaders refuse new keys at half of the budget.
/// Likewise, absence marks get their further limit shares only within the budget.
/// </summary>
/// <param name="replicas">This engine's replicas.</param>
/// <param name="budgets">The budgets of the nodes.</param>
/// <param name="options">This node's budget and engines.</param>
internal sealed class TokenLimit(IReadOnlyList<PartitionReplica> replicas, ReplicaBudgets budgets, EngineOptions options)
{
    private const string Advice = " is full; retry later, or give the nodes more memory or a higher --max-buffer-memory";
    private const int BytesPerMark = 128;

    // The sessions of other nodes count too, and must not use up a tiny budget by themselves.
    private const long MinBytes = 1 << 20;

    /// <summary>Why there is no room for the idempotency key or the mark that a write would add; otherwise null.</summary>
    public string? Refuse(PartitionReplica replica, in Request write) =>
        HasNewToken(replica, write) && IsFull(replica) ? "the storage for idempotency keys" + Advice
        : write.Operation == Operation.MarkAbsent && HasTooManyMarks(replica) && replica.Machine.State.Marks.Of(write.Key) == Revision.None
            ? "the storage for watched keys that don't exist" + Advice
        : null;

    // The results of a batch over several partitions are stored by its decision, which may cover a whole round of batches.
    private static bool HasNewToken(PartitionReplica replica, in Request write)
    {
        bool isNew = IsNew(replica, write.Token);
        ReadOnlySpan<byte> members = write.Operation == Operation.Decide ? StepRequest.BodyOf(write).Members : default;
        while (!isNew && RoundMember.TryRead(ref members, out RoundMember member))
        {
            isNew = IsNew(replica, member.Token);
        }

        return isNew;
    }

    // A new leader recognizes a retry only after it has applied its predecessor's entries.
    private static bool IsNew(PartitionReplica replica, ReadOnlySpan<byte> token) =>
        !token.IsEmpty && replica.AppliedTerm == replica.Raft.Term
        && !replica.Machine.State.IsRetry(CommandOrigin.OfToken(token, fingerprint: 0), replica.Machine.State.TimeMs);

    private bool IsFull(PartitionReplica replica) => replicas.Sum(static each => each.Machine.State.StoredResultBytes)
        >= Math.Max(MinBytes, BudgetOf(replica) / 2);

    private bool HasTooManyMarks(PartitionReplica replica) => replica.Machine.State.Marks.Count > AbsenceMarks.MaxCount
        && replicas.Sum(static each => each.Machine.State.Marks.Count) * BytesPerMark >= BudgetOf(replica) / 2;

    private long BudgetOf(PartitionReplica replica) =>
        (budgets.SmallestBytesOf(replica) ?? options.Budget.Bytes) / options.PartitionEngines;
}
