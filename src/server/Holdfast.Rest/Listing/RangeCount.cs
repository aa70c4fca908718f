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
internal sealed class RangeCount : IDisposable
{
    private readonly ListingRange _range;
    private readonly ReadCallOptions _options;
    private readonly byte[] _counted;
    private readonly Part[] _parts;

    public RangeCount(int partitions, in ListingRange range, in ReadCallOptions options, Login login, GateCallPool calls)
    {
        _range = range;
        _options = options;
        KeyRights keys = login.User.Permissions.ListedAt(RequestCommands.ListNames, range.Start);
        _counted = CountedKeys.Write(range.End, keys.AllowsRange(range.Start, range.End, KeyAccess.Read) ? [] : [.. keys.Readable.Select(static pattern => pattern.Bytes.ToArray())]);
        _parts = range.IsEmpty ? [] : [.. Enumerable.Range(0, partitions).Select(i => new Part(new PartitionId((uint)i), calls.Rent(login)))];
    }

    /// <summary>What was counted.</summary>
    public CountBody Found { get; private set; }

    /// <summary>How stale the answers may be, in ms; null when that isn't known of each.</summary>
    public uint? StalenessMs { get; private set; }

    /// <summary>Counts up to so many keys, or says why it can't.</summary>
    public async ValueTask<Problem?> RunAsync(long limit, CancellationToken cancellation)
    {
        Part[] open = _parts;

        // Once the limit is reached, what is left to find out is whether any partition has one more.
        while (open.Length > 0 && (Found.Keys < limit || !open.Any(static part => part.HasNext)))
        {
            (long share, long rest) = Math.DivRem(limit - Found.Keys, open.Length);
            ValueTask[] asked = [.. open.Select((part, i) => AskAsync(part, share + (i < rest ? 1 : 0), cancellation))];
            for (int i = 0; i < asked.Length; i++)
            {
                await asked[i];
                if (Take(open[i]) is { } problem)
                {
                    return problem;
                }
            }

            open = [.. open.Where(static part => part.Next.Length > 0)];
        }

        StalenessMs = _parts.All(static part => part.Call.Reply.StalenessMs is not null) ? _parts.Max(static part => part.Call.Reply.StalenessMs) : null;
        Found = Found with { Complete = open.Length == 0 };
        return null;
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        foreach (Part part in _parts)
        {
            part.Call.Dispose();
        }
    }

    private ValueTask AskAsync(Part part, long limit, CancellationToken cancellation)
    {
        bool isFirst = part.Next.Length == 0;
        var request = new Request
        {
            Operation = Operation.CountRange,
            Partition = part.Id,
            Flags = isFirst && _range.AfterStart ? RequestFlags.AfterStart : RequestFlags.None,
            Argument = limit,
            Key = isFirst ? _range.Start : part.Next,
            Value = _counted,
        };
        _options.Mark(ref request);
        return part.Call.SendAsync(request, cancellation);
    }

    private Problem? Take(Part part)
    {
        Reply reply = part.Call.Reply;
        if (reply.Fault != FaultCode.None)
        {
            return Problem.Of(reply.ToFault());
        }

        Invariant.Require(KeyTally.TryRead(reply.Payload, out KeyTally count), "a count is answered with one");
        Found = new CountBody(Found.Keys + count.Keys, Found.Bytes + count.Bytes, Found.Expiring + count.Expiring, Complete: false);
        part.Next = count.Next;
        part.HasNext = count.HasNext;
        return null;
    }

    /// <summary>How far a partition is.</summary>
    private sealed class Part(PartitionId id, GateCall call)
    {
        public PartitionId Id => id;

        public GateCall Call => call;

        /// <summary>The key to go on from; empty before the first step, and after the last.</summary>
        public byte[] Next { get; set; } = [];

        /// <summary>Whether that key counts.</summary>
        public bool HasNext { get; set; }
    }
}
