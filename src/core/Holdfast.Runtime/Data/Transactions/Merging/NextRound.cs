using Holdfast.Api;

namespace Holdfast.Runtime.Data.Transactions.Merging;

/// <summary>The transactions that are about to start together, in order of arrival.</summary>
internal sealed class NextRound
{
    private const int MaxMembers = 256;

    /// <summary>An operation has at least a request's header, so this also keeps a step below the 10,000 operations of a round.</summary>
    private const int MaxBytes = Limits.MaxSmallBatchOperations * Request.HeaderBytes;

    private int _bytes;
    private bool _hasComputed;

    /// <summary>The transactions.</summary>
    public List<Transaction> Members { get; } = [];

    /// <summary>Their tickets in the queue.</summary>
    public HashSet<TransactionId> Tickets { get; } = [];

    /// <summary>Whether the round stays within its limits with another member, and can put its computed members first.</summary>
    public bool HasRoomFor(Transaction next) => Members.Count < MaxMembers && _bytes + next.Request.Bytes.Length <= MaxBytes
        && (next.IsComputed ? _hasComputed || !Members.Exists(NeedsItsPlace) : !(_hasComputed && NeedsItsPlace(next)));

    /// <summary>Adds a member.</summary>
    public void Add(Transaction next)
    {
        Members.Add(next);
        Tickets.Add(next.Ticket);
        _bytes += next.Request.Bytes.Length;
        _hasComputed |= next.IsComputed;
    }

    private static bool NeedsItsPlace(Transaction member) => MergeRules.NeedsItsPlace(member.Request.Decode());
}
