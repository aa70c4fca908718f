using Holdfast.Api;

namespace Holdfast.Keyspace;

/// <content>Naming the transaction that changes belong to.</content>
internal sealed unsafe partial class ChangeHistory
{
    // Of the changes that are added; none while they stand alone.
    private TransactionId _transaction;
    private int _joined;

    /// <summary>The transaction that new changes belong to, if any.</summary>
    public TransactionId CurrentTransaction => _transaction;

    /// <summary>The changes from now on belong to a transaction, until <see cref="EndTransaction"/>.</summary>
    public void BeginTransaction(TransactionId transaction) => (_transaction, _joined) = (transaction, 0);

    /// <summary>Ends it. If it had one change, which is all that it can have had anywhere, that one stands alone after all.</summary>
    public void EndTransaction(bool isWhole)
    {
        _transaction = default;
        if (isWhole && _joined == 1 && _last.Fields.Kind != ChangeKind.Events)
        {
            _last.Leave();
            _blocks.CutBack(_blocks.End - TransactionId.Size);
            Bytes -= TransactionId.Size;
        }
    }
}
