namespace Holdfast.Api;

/// <summary>All faults: the one place that says what each means to front ends, clients and nodes.</summary>
public static class FaultTable
{
    private static readonly FaultRow[] Rows =
    [
        new(FaultCode.None, "none", 200),
        new(FaultCode.BadRequest, "bad-request", 400),
        new(FaultCode.InvalidKey, "invalid-key", 400) { IsResult = true },
        new(FaultCode.KeyTooLarge, "key-too-large", 400),
        new(FaultCode.ValueTooLarge, "value-too-large", 413, "ERR string exceeds maximum allowed size (proto-max-bulk-len)") { IsResult = true, IsOfOperation = true },
        new(FaultCode.NotAnInteger, "not-an-integer", 409, "ERR value is not an integer or out of range") { IsResult = true, IsOfOperation = true },
        new(FaultCode.Overflow, "overflow", 409, "ERR increment or decrement would overflow") { IsResult = true, IsOfOperation = true },
        new(FaultCode.ConditionFailed, "condition-failed", 412) { IsResult = true, IsOfOperation = true },
        new(FaultCode.CrossSlot, "cross-slot", 409, "CROSSSLOT Keys in request don't hash to the same slot"),
        new(FaultCode.Overloaded, "overloaded", 503, "TRYAGAIN not-applied: ") { IsPassing = true },
        new(FaultCode.NoLeader, "no-leader", 503, "CLUSTERDOWN not-applied: ") { IsPassing = true },
        new(FaultCode.Starting, "starting", 503, "LOADING Holdfast is starting: ") { IsPassing = true },
        new(FaultCode.Stopping, "stopping", 503, "CLUSTERDOWN not-applied: ") { IsPassing = true },
        new(FaultCode.Timeout, "timeout", 504, "TRYAGAIN not-applied: ") { IsPassing = true },
        new(FaultCode.DiskFull, "disk-full", 507),
        new(FaultCode.MemoryFull, "memory-full", 507, "OOM command not allowed when used memory > 'maxmemory'."),
        new(FaultCode.Unsupported, "unsupported", 501),
        new(FaultCode.NotFound, "not-found", 404, "ERR no such key") { IsResult = true, IsOfOperation = true },
        new(FaultCode.IdempotencyMismatch, "idempotency-mismatch", 422),
        new(FaultCode.SessionExpired, "session-expired", 409),
        new(FaultCode.InvalidArgument, "invalid-argument", 400, "ERR ") { IsResult = true, IsOfOperation = true },
        new(FaultCode.NotEnoughNodes, "not-enough-nodes", 409),
        new(FaultCode.LoginRequired, "login-required", 401, "NOAUTH Authentication required."),
        new(FaultCode.Forbidden, "forbidden", 403, "NOPERM "),
        new(FaultCode.TooManyRequests, "too-many-requests", 429, "TRYAGAIN not-applied: ") { IsPassing = true },
        new(FaultCode.AlreadyExists, "already-exists", 409),
        new(FaultCode.SnapshotGone, "snapshot-gone", 410),
        new(FaultCode.WrongType, "wrong-type", 409, "WRONGTYPE Operation against a key holding the wrong kind of value") { IsResult = true, IsOfOperation = true },
        new(FaultCode.Moved, "moved", 503, "TRYAGAIN not-applied: ") { IsPassing = true },
        new(FaultCode.ReadOnly, "read-only", 409, "READONLY You can't write against a read only replica."),
        new(FaultCode.Loading, "loading", 503, "LOADING Redis is loading the dataset in memory") { IsPassing = true },
    ];

    /// <summary>What is general about a fault. A later version may answer with one that is not known here: it is told as it came, and nothing is concluded from it.</summary>
    public static FaultRow Row(this FaultCode code) => (int)code < Rows.Length ? Rows[(int)code] : new FaultRow(code, "unknown-fault", 500);

    /// <summary>The operation of a batch that is at fault, from 0; null when none is alone.</summary>
    public static int? FailedOperation(FaultCode code, ReplyFlags flags, long number) =>
        code.Row().IsOfOperation && (flags & ReplyFlags.AsWhole) == ReplyFlags.None ? (int)number : null;
}
