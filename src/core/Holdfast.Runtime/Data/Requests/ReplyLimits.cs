using System.Buffers;
using Holdfast.Api;

namespace Holdfast.Runtime.Data.Requests;

/// <summary>
/// A reply to a write can't be computed again, so the node that must pass it on to the client sends its limit with the write
/// (<see cref="Request.ReplyLimit"/>). A limit of zero is no limit.
/// </summary>
internal static class ReplyLimits
{
    /// <summary>The limit of a node for a write that it forwards.</summary>
    public static int Of(EngineOptions options, in PendingRequest write)
    {
        // The replies to scripts are short, and so are those to commits without listings.
        if (write.Session.IsOfCluster && !StartsWithListing(write))
        {
            return 0;
        }

        return write.Operation is Operation.Call or Operation.Batch ? options.ResultLimit
            : (Request.FlagsOf(write.Bytes) & RequestFlags.ReturnOld) == RequestFlags.None || !write.Operation.IsWrite() ? 0
            : (int)Math.Min(options.Budget.Replies.MaxClientBytes, Limits.MaxReplyBytes);
    }

    /// <summary>The stricter of two limits.</summary>
    public static int Lower(int one, int other) => one == 0 || other == 0 ? Math.Max(one, other) : Math.Min(one, other);

    /// <summary>Whether a reply is too long for a limit.</summary>
    public static bool Exceeds(long replyBytes, int limit) => limit > 0 && replyBytes > limit;

    private static bool StartsWithListing(in PendingRequest write) => write.Operation == Operation.Batch
        && Request.TryRead(write.Decode().Value, out Request first, out _) == OperationStatus.Done && first.Operation == Operation.Listing;
}
