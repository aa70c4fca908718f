namespace Holdfast.Runtime.Data.Transactions;

/// <summary>Keeps the results of a coordinator's prepares within the bound of <see cref="PartResults"/>.</summary>
/// <param name="options">The engine's options.</param>
/// <param name="transactions">All transactions of the coordinator, in the order of their arrival.</param>
internal sealed class ResultMemory(EngineOptions options, List<Transaction> transactions)
{
    private Transaction? _overdrawn;

    /// <summary>Whether a transaction may keep a further part's results. If not, it drops all, and needs the overdraft.</summary>
    public bool TryKeep(Transaction transaction, int partBytes)
    {
        if (PartResults.IsSmall(options, partBytes)
            || PartResults.Fit(options, transactions.Sum(static other => other.IsRunning ? other.Batch.ItemBytes : 0) + partBytes)
            || TryOverdraw(transaction))
        {
            return true;
        }

        options.Budget.Replies.CountWait();
        transaction.Batch.DropItems();
        transaction.NeedsOverdraft = true;
        return false;
    }

    /// <summary>One transaction at a time may hold results that don't fit, so that it can finish. Those that wait go in order.</summary>
    public bool TryOverdraw(Transaction transaction)
    {
        if (_overdrawn is not { IsRunning: true })
        {
            _overdrawn = transactions.Find(other =>
                other == transaction || other is { NeedsOverdraft: true, Phase: TransactionPhase.BackingOff });
        }

        return _overdrawn == transaction;
    }

    /// <summary>Forgets a transaction that has ended, so that its results can be freed.</summary>
    public void Tick() => _overdrawn = _overdrawn is { IsRunning: true } ? _overdrawn : null;
}
