using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <summary>
/// Lets a keyspace change while another one has borrowed its collections (<see cref="KeyspaceState.Borrow"/>). The loan keeps a reference
/// to each of them, so the borrower never frees a block of the lender's heap. A keyspace has at most one loan at a time.
/// </summary>
public sealed class KeyspaceLoan : IDisposable
{
    private readonly RecordTable _table;
    private readonly Action _recall;
    private readonly List<Record> _pinned = [];
    private SlotMask? _arrived;

    /// <summary>Starts a loan.</summary>
    /// <param name="lender">The keyspace that lends.</param>
    /// <param name="recall">
    /// Is called before the lender is flushed or disposed. It must give back all that was borrowed, and then dispose the loan.
    /// </param>
    public KeyspaceLoan(KeyspaceState lender, Action recall)
    {
        Invariant.Require(lender.Table.Loan is null, "a keyspace has one loan at a time");
        (_table, _recall, Start) = (lender.Table, recall, lender.Revision);
        _table.Loan = this;
    }

    /// <summary>The lender's revision when the loan started.</summary>
    public Revision Start { get; }

    /// <summary>Whether the lender has taken a slot since <see cref="Start"/>. Its keys are newer, whatever their revisions.</summary>
    public bool HasArrived(Slot slot) => _arrived?.Contains(slot) == true;

    /// <summary>Keeps the blocks of one of the lender's values until the loan ends.</summary>
    public void Pin(in ValueView value)
    {
        if (value.CanBeLent)
        {
            _pinned.Add(_table.Records.Clone(value.Collection));
        }
    }

    /// <summary>Ends the loan. The borrower must have called <see cref="KeyspaceState.GiveBack"/>.</summary>
    public void Dispose()
    {
        _pinned.ForEach(_table.Records.Free);
        _pinned.Clear();
        _table.Loan = null;
    }

    internal void Exclude(SlotRange slots) => (_arrived ??= new()).Add(slots);

    internal void Recall()
    {
        _recall();
        Invariant.Require(_table.Loan is null, "a loan ends when it is recalled");
    }
}
