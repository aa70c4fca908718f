using System.Text;
using Holdfast.Oracle.Recording;
using Holdfast.Oracle.Workload;
using Holdfast.Placement;
using Holdfast.Primitives;

namespace Holdfast.Oracle.Checking;

/// <summary>Which operations must take effect before others: real time, and "Order on one connection" in the guarantees.</summary>
/// <param name="partitions">The cluster's number of partitions.</param>
/// <param name="isStrict">Whether <c>pipeline-order</c> is strict.</param>
internal sealed class RequiredOrder(int partitions, bool isStrict)
{
    private readonly SlotLayout _ranges = new(partitions);

    /// <summary>Whether the operation at the first index of the history must take effect before the one at the second.</summary>
    public bool Precedes(History history, int first, int second)
    {
        Operation a = history.Operations[first], b = history.Operations[second];
        if (a.Outcome != Outcome.Completed)
        {
            return false;
        }

        return a.Received < b.Sent || b.Request.Watch == a.Request
            || (a.Client == b.Client && first < second && b.Outcome == Outcome.Completed && KeepsOrder(a.Request, b.Request));
    }

    private bool KeepsOrder(Request earlier, Request later)
    {
        if (earlier.IsPublish)
        {
            return later.Tags.Length > 0;
        }

        return isStrict || later.IsPublish || OnlyPartitionOf(earlier) is not { } first || OnlyPartitionOf(later) is not { } second
            || first == second;
    }

    /// <summary>Null for a request that is ordered with all others of its connection.</summary>
    private uint? OnlyPartitionOf(Request request)
    {
        if (request.IsBlocking || request.Commands.Any(command => command.IsScript))
        {
            return null;
        }

        // Keys that a command doesn't name, as those of a SORT pattern, may not be used.
        IEnumerable<string> named = request.Commands.SelectMany(command => command.Keys.Intersect(command.Words));
        uint[] used = [.. named.Concat(request.Watch?.Keys ?? []).Select(PartitionOf).Distinct()];
        return used.Length == 1 ? used[0] : null;
    }

    private uint PartitionOf(string key) => _ranges.PartitionOf(SlotHash.Of(Encoding.Latin1.GetBytes(key))).Value;
}
