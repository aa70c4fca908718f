using Holdfast.Runtime.Data.Scripting;

namespace Holdfast.Runtime.Data.Transactions;

/// <summary>Finds out whether a waiting transaction needs one of the <see cref="BlockedKeys"/>. It is called with every tick.</summary>
internal struct BlockedKeyCheck
{
    private const int MinOperationBytes = 32;

    private BlockedAccess? _blocked;
    private ulong _checkedVersion;
    private long _probedMicros;

    public bool IsBlocked(Transaction transaction, BlockedKeys keys, long nowMicros)
    {
        // Going through the keys of a larger one would hold up the engine.
        int bytes = transaction.Request.Bytes.Length;
        if (transaction.Phase >= TransactionPhase.Prepares || bytes >= RoundLimits.MaxSharedCommitBytes)
        {
            return false;
        }

        if (_blocked is null ? !keys.IsEmpty && _checkedVersion != keys.Version : !keys.Blocks(_blocked))
        {
            (_blocked, _checkedVersion) = (keys.FindIn(transaction.Request.Decode(), transaction.Age), keys.Version);
        }

        if (_probedMicros == 0 || _blocked is not null)
        {
            _probedMicros = nowMicros;
        }
        else if (nowMicros - _probedMicros >= 2 * BlockedKeys.IntervalMicros(bytes / MinOperationBytes))
        {
            _probedMicros = nowMicros;
            keys.Probe(RequestNames.KeysOf(transaction.Request.Decode()), transaction.Home.Group.Partition);
        }

        return _blocked is not null;
    }
}
