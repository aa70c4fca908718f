using Holdfast.Api;

namespace Holdfast.Rest.Cluster;

/// <summary>Describes operations for users, who know commands instead of the names of the native protocol.</summary>
internal static class OperationDescriptions
{
    /// <summary>A few words, with typical Redis commands. The engine records only the operation, which several commands share.</summary>
    public static string Of(Operation operation) => operation switch
    {
        Operation.Get => "read a string (GET)",
        Operation.Measure or Operation.Check => "check a key (EXISTS, STRLEN, …)",
        Operation.MarkAbsent => "watch an absent key (WATCH)",
        Operation.Put => "write a string (SET)",
        Operation.Append => "append to a string (APPEND)",
        Operation.Delete => "delete a key (DEL)",
        Operation.Increment => "change a counter (INCR, …)",
        Operation.List => "list keys (KEYS, …)",
        Operation.Scan => "scan keys (SCAN)",
        Operation.Count or Operation.CountRange => "count keys",
        Operation.Clear => "delete keys by prefix",
        Operation.Flush => "delete all keys (FLUSHALL, FLUSHDB)",
        Operation.Expire => "change a TTL (EXPIRE, …)",
        Operation.Deadline => "read a TTL (TTL, …)",
        Operation.Batch => "batch or transaction (MULTI, MSET, …)",
        Operation.ReadBatch => "read several keys (MGET, …)",
        Operation.Copy => "copy a key (COPY)",
        Operation.Rename => "rename a key (RENAME)",
        Operation.Changes => "read changes for a watch",
        Operation.Call => "write command (HSET, LPUSH, …)",
        Operation.Query => "read command (HGET, LRANGE, …)",
        Operation.Script or Operation.Effects => "script (EVAL, FCALL)",
        Operation.Draft => "use a large key for a script or command on another node",
        Operation.LockKeys => "lock keys for a script or command on another node",
        Operation.ReleaseResults => "free the results of forwarded writes",
        Operation.Search => "query an index (FT.SEARCH)",
        Operation.Probe => "look for lost requests of another node",
        Operation.Prepare => "transaction: lock the keys",
        Operation.Decide => "transaction: commit",
        Operation.Finish => "transaction: apply and unlock",
        Operation.Resolve => "transaction: look up the outcome",
        Operation.Cut => "take a snapshot",
        Operation.EndCut => "release a snapshot",
        Operation.ReadIndex => "confirm a read on a replica",
        Operation.RaiseRevision => "prepare a restore",
        Operation.Await => "wait for elements (BLPOP, …)",
        Operation.AwaitAbsence => "wait for a lock",
        Operation.Publish => "publish a message (PUBLISH)",
        Operation.Subscribe or Operation.Unsubscribe => "change a subscription",
        Operation.Listeners => "list subscriptions (PUBSUB)",
        Operation.Move or Operation.Place => "change the cluster's layout",
        Operation.LogIn => "log in (AUTH)",
        Operation.SetUser => "change a user (ACL)",
        Operation.SetLibraries => "change functions (FUNCTION)",
        Operation.SetSetting => "change a setting (CONFIG SET)",
        Operation.Broadcast => "command for all nodes (CLIENT LIST, …)",
        _ => operation.Row().Name,
    };
}
