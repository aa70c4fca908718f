namespace Holdfast.Resp.Transactions;

/// <summary>What becomes of a command between MULTI and EXEC.</summary>
internal enum TransactionRule : byte
{
    /// <summary>It is queued.</summary>
    Queued,

    /// <summary>It is queued, and answered as of when EXEC runs.</summary>
    Late,

    /// <summary>It is queued, and shows all keys as they are at its place.</summary>
    ReadsAll,

    /// <summary>It is queued, as a change of all keys; where a node speaks for some partitions alone, it is carried out once the others are.</summary>
    ChangesAll,

    /// <summary>It is queued, and runs by itself after the commit, when its turn in the reply comes. It changes no key.</summary>
    Afterwards,

    /// <summary>It is carried out at once.</summary>
    AtOnce,
}
