using Holdfast.Access;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Rest.Calls;
using Holdfast.Rest.Gate;
using Holdfast.Rest.Problems;

namespace Holdfast.Rest.Listing;

/// <summary>
/// Counts the keys of a range over all partitions, up to a limit and in steps. In each round the partitions that have more get equal shares of what is left of the
/// limit, so a count that the limit ends is exact, too.
/// </summary>
internal sealed class RangeCount
{
    private readonly ListingRange _range;
    private readonly ReadCallOptions _options;
    private readonly byte[] _counted;
    private readonly LayoutRetry _retry;
    private readonly Func<GateCall> _rent;
    private readonly PartitionProgress<Part> _parts;

    public RangeCount(LayoutRetry retry, in ListingRange range, in ReadCallOptions options, Login login, GateCallPool calls)
    {
        (_retry, _range, _options) = (retry, range, options);
        KeyRights keys = login.User.Permissions.ListedAt(RequestCommands.ListNames, range.Start);
        _counted = CountedKeys.Write(range.End, keys.AllowsRange(range.Start, range.End, KeyAccess.Read) ? [] : [.. keys.Readable.Select(static pattern => pattern.Bytes.ToArray())]);
        _rent = () => calls.Rent(login);
        _parts = new(retry.Layout);
    }

    /// <summary>What was counted.</summary>
    public CountBody Found { get; private set; }

    /// <summary>How stale the replies may be, in ms; null unless that is known of each.</summary>
    public uint? StalenessMs { get; private set; }

    /// <summary>Counts up to so many keys, or says why it can't.</summary>
    public async ValueTask<Problem?> RunAsync(long limit, CancellationToken cancellation)
    {
        while (true)
        {
            Part[] parts = _range.IsEmpty ? [] : [.. _parts.Layout.Owners.Select(id => _parts[id] ??= new Part(id))];
            Part[] open = Array.FindAll(parts, static part => part.Next is not []);
            Found = new CountBody(
                parts.Sum(static part => part.Keys), parts.Sum(static part => part.Bytes), parts.Sum(static part => part.Expiring),
                Complete: open.Length == 0);

            // Once the limit is reached, what is left to find out is whether any partition has one more.
            if (open.Length == 0 || (Found.Keys >= limit && open.Any(static part => part.HasNext)))
            {
                StalenessMs = parts.All(static part => part.StalenessMs is not null) ? parts.Max(static part => part.StalenessMs) : null;
                return null;
            }

            (long share, long rest) = Math.DivRem(limit - Found.Keys, open.Length);
            Fault?[] faults = await Task.WhenAll(open.Select((part, i) => StepAsync(part, share + (i < rest ? 1 : 0), cancellation)));
            if (Array.Find(faults, static fault => fault is not null) is { } failure)
            {
                if (!await _retry.ShouldRetryAsync(failure.Code, cancellation))
                {
                    return Problem.Of(failure);
                }

                _parts.Follow(_retry.Layout);
            }
        }
    }

    private async Task<Fault?> StepAsync(Part part, long limit, CancellationToken cancellation)
    {
        using GateCall call = _rent();
        await call.SendAsync(RequestFor(part, limit), cancellation);
        Reply reply = call.Reply;
        if (reply.Fault != FaultCode.None)
        {
            return reply.ToFault();
        }

        Invariant.Require(KeyTally.TryRead(reply.Payload, out KeyTally count), "a count is answered with one");
        (part.Keys, part.Bytes, part.Expiring) = (part.Keys + count.Keys, part.Bytes + count.Bytes, part.Expiring + count.Expiring);
        (part.Next, part.HasNext, part.StalenessMs) = (count.Next, count.HasNext, reply.StalenessMs);
        return null;
    }

    private Request RequestFor(Part part, long limit)
    {
        var request = new Request
        {
            Operation = Operation.CountRange,
            Partition = part.Id,
            SlotVersion = _parts.Layout.VersionOf(part.Id),
            Flags = part.Next is null && _range.AfterStart ? RequestFlags.AfterStart : RequestFlags.None,
            Argument = limit,
            Key = part.Next ?? _range.Start,
            Value = _counted,
        };
        _options.Mark(ref request);
        return request;
    }

    /// <summary>The position and the counts of one partition.</summary>
    private sealed class Part(PartitionId id)
    {
        public PartitionId Id => id;

        public long Keys { get; set; }

        public long Bytes { get; set; }

        public long Expiring { get; set; }

        public uint? StalenessMs { get; set; }

        /// <summary>The key to continue from; null before the first step, and empty after the last.</summary>
        public byte[]? Next { get; set; }

        /// <summary>Whether that key counts.</summary>
        public bool HasNext { get; set; }
    }
}
