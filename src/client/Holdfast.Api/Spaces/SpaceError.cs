using System.Text;
using Holdfast.Primitives;

namespace Holdfast.Api;

/// <summary>Why the state machine refused a call on a space. Nothing was changed.</summary>
public enum SpaceError
{
    /// <summary>It did not.</summary>
    None,

    /// <summary>The revision is below the compacted one.</summary>
    Compacted,

    /// <summary>The revision is above the current one.</summary>
    FutureRevision,

    /// <summary>A put is to keep the value or lease of an absent key.</summary>
    KeyNotFound,

    /// <summary>There is no such lease.</summary>
    LeaseNotFound,

    /// <summary>The lease ID is in use.</summary>
    LeaseExists,

    /// <summary>The TTL is above <see cref="SpaceLimits.MaxLeaseSeconds"/>.</summary>
    LeaseTtlTooLarge,

    /// <summary>A transaction writes a key twice.</summary>
    DuplicateKey,

    /// <summary>The results would exceed <see cref="Limits.MaxSmallReplyBytes"/>.</summary>
    ReplyTooLarge,

    /// <summary>The arguments can't be decoded, or exceed <see cref="SpaceLimits"/>.</summary>
    Malformed,

    /// <summary>A transaction would exceed <see cref="SpaceLimits.MaxVisitedKeys"/>.</summary>
    TooMuchWork,

    /// <summary>A client has activated an alarm, so the space refuses puts and new leases.</summary>
    NoSpace,
}

/// <summary>The texts of <see cref="SpaceError"/>. Replicas store them to answer retries, so they never change.</summary>
public static class SpaceErrors
{
    /// <summary>The text, which for etcd's errors is what follows <c>etcdserver: </c>.</summary>
    public static string Text(this SpaceError error) => error switch
    {
        SpaceError.Compacted => "mvcc: required revision has been compacted",
        SpaceError.FutureRevision => "mvcc: required revision is a future revision",
        SpaceError.KeyNotFound => "key not found",
        SpaceError.LeaseNotFound => "requested lease not found",
        SpaceError.LeaseExists => "lease already exists",
        SpaceError.LeaseTtlTooLarge => "too large lease TTL",
        SpaceError.DuplicateKey => "duplicate key given in txn request",
        SpaceError.ReplyTooLarge => "the response would be larger than 32 MiB",
        SpaceError.Malformed => "the call is malformed",
        SpaceError.TooMuchWork => "the transaction would visit too many keys; split it, or narrow its ranges",
        SpaceError.NoSpace => "mvcc: database space exceeded",
        _ => throw Invariant.Unreachable("every error has a text"),
    };

    /// <summary>The error in a reply; none if it succeeded or has another kind of fault.</summary>
    public static SpaceError Of(in Reply reply)
    {
        if (reply.Fault != FaultCode.InvalidArgument)
        {
            return SpaceError.None;
        }

        string text = Encoding.UTF8.GetString(reply.Payload);
        return Array.Find(
            Enum.GetValues<SpaceError>(), error => error != SpaceError.None && string.Equals(error.Text(), text, StringComparison.Ordinal));
    }
}
