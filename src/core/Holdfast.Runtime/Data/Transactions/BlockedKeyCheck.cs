using Holdfast.Keyspace;
using Holdfast.Runtime.Data.Scripting;

namespace Holdfast.Runtime.Data.Transactions;

/// <summary>Finds out whether a waiting transaction needs one of the <see cref="BlockedKeys"/>. It is called with every tick.</summary>
internal struct BlockedKeyCheck
{
    // Keeps the checks of a transaction with very many keys to a small share of the CPU time.
    private const long PauseMicrosPerKey = 2;

    private BlockedAccess? _blocked;
    private ulong _checkedVersion;
    private long _nextCheckMicros;
    private long _probedMicros;

    public bool IsBlocked(Transaction transaction, BlockedKeys blocked, NameLocks claims, long nowMicros)
    {
        if (transaction.Phase >= TransactionPhase.Preparing)
        {
            return false;
        }

        IReadOnlyList<byte[]> keys = claims.NamesOf(transaction.Ticket);
        bool mayHaveChanged = _blocked is null
            ? !blocked.IsEmpty && _checkedVersion != blocked.Version && nowMicros >= _nextCheckMicros
            : !blocked.Blocks(_blocked);
        if (mayHaveChanged)
        {
            _blocked = blocked.FindIn(transaction.Request.Decode(), transaction.Age);
            (_checkedVersion, _nextCheckMicros) = (blocked.Version, nowMicros + (PauseMicrosPerKey * keys.Count));
        }

        if (_probedMicros == 0 || _blocked is not null)
        {
            _probedMicros = nowMicros;
        }
        else if (nowMicros - _probedMicros >= BlockedKeys.IntervalMicros(keys.Count) + BlockedKeys.IntervalMicros(keys: 0))
        {
            _probedMicros = nowMicros;
            blocked.Probe(keys, transaction.Home.Group.Partition);
        }

        return _blocked is not null;
    }
}
