using Holdfast.Api;
using Holdfast.Buffers;

namespace Holdfast.Runtime.Data.Drafts.Remote;

/// <summary>
/// Counts the <see cref="Operation.Draft"/> requests that a leader holds. They have their own limit, because the clients and
/// forwarded scripts that fill the rest of the budget may be waiting for them.
/// </summary>
internal sealed class LeaderMemory(EngineOptions options) : IDisposable
{
    private readonly Reservation _held = new(options.Budget.Requests);

    private BudgetShare Share => options.Budget.Requests;

    /// <summary>Why a request of this size is not accepted; null if it is.</summary>
    public Fault? Refuse(int bytes)
    {
        if (bytes > options.Budget.MaxRequestBytes)
        {
            string detail = BufferBudget.DescribeTooLarge("the request", options.Budget.MaxRequestBytes);
            return new Fault(FaultCode.ValueTooLarge, Outcome.NotApplied, detail);
        }

        if (bytes <= Share.UncountedBytes || _held.Bytes < Share.LimitBytes / 2 / options.PartitionEngines)
        {
            return null;
        }

        Share.CountWait();
        return new Fault(FaultCode.Overloaded, Outcome.NotApplied, "the leader holds too many requests of scripts; retry later");
    }

    /// <summary>Counts an accepted request.</summary>
    public void Add(int bytes) => _held.Add(Counted(bytes));

    /// <summary>A request that was counted is gone.</summary>
    public void Remove(int bytes) => _held.Add(-Counted(bytes));

    /// <inheritdoc/>
    public void Dispose() => _held.Dispose();

    private int Counted(int bytes) => bytes > Share.UncountedBytes ? bytes : 0;
}
