using System.Globalization;
using Holdfast.Api;

namespace Holdfast.Verify;

/// <summary>
/// Checks the history of a list that is a queue, in linear time: no element is taken twice, or though nobody added it; those that were added and are neither taken nor there in the end
/// are no more than the takers of unknown outcome; and one taker gets the elements of one client in their order.
/// </summary>
internal static class QueueOrder
{
    /// <summary>What is wrong with a queue's history, for a person; null when nothing is.</summary>
    /// <param name="queue">The queue.</param>
    /// <param name="operations">All that was done with it.</param>
    /// <param name="lastReader">The client that read it once all others had ended.</param>
    public static string? Check(string queue, IReadOnlyList<ClientOperation> operations, int lastReader)
    {
        Dictionary<string, ClientOperation> added = new(StringComparer.Ordinal);
        foreach (ClientOperation push in operations.Where(o => o.Call?.Function == Function.RPush))
        {
            foreach (string element in push.Call!.Arguments)
            {
                added.Add(element, push);
            }
        }

        Dictionary<string, ClientOperation> taken = new(StringComparer.Ordinal);
        foreach (ClientOperation take in operations.Where(IsTaken))
        {
            if (!added.TryGetValue(take.Read, out ClientOperation? push) || push.Outcome == OperationOutcome.NotApplied)
            {
                return $"'{take.Read}' was taken from '{queue}', although no client added it\n  {push}\n  {take}";
            }

            if (!taken.TryAdd(take.Read, take))
            {
                return $"'{take.Read}' was taken from '{queue}' twice\n  {taken[take.Read]}\n  {take}";
            }
        }

        return WrongOrder(queue, added, taken.Values) ?? Lost(queue, operations, lastReader, added, taken);
    }

    private static bool IsTaken(ClientOperation operation) =>
        operation is { Outcome: OperationOutcome.Done, Call.Function: Function.LPop } && operation.Read != CollectionModel.Nothing;

    // An element of unknown outcome may have come late.
    private static string? WrongOrder(string queue, Dictionary<string, ClientOperation> added, IEnumerable<ClientOperation> takes)
    {
        Dictionary<(int Taker, string From), ClientOperation> last = [];
        foreach (ClientOperation take in takes.Where(take => added[take.Read].Outcome == OperationOutcome.Done))
        {
            string[] parts = take.Read.Split(':');
            (int, string) pair = (take.Client, parts[0]);
            if (last.TryGetValue(pair, out ClientOperation? before) && NumberOf(before.Read) > NumberOf(take.Read))
            {
                return $"two elements that one client pushed to '{queue}' were popped in the wrong order\n  {before}\n  {take}";
            }

            last[pair] = take;
        }

        return null;
    }

    private static string? Lost(
        string queue,
        IReadOnlyList<ClientOperation> operations,
        int lastReader,
        Dictionary<string, ClientOperation> added,
        Dictionary<string, ClientOperation> taken)
    {
        if (operations.LastOrDefault(o => o.Client == lastReader && o.Outcome == OperationOutcome.Done) is not { } read)
        {
            return null;
        }

        HashSet<string> left = [.. read.Read.Trim('[', ']').Split(", ", StringSplitOptions.RemoveEmptyEntries)];
        if (left.FirstOrDefault(taken.ContainsKey) is { } still)
        {
            return $"'{still}' is still in '{queue}'\n  {taken[still]}\n  {read}";
        }

        int unknown = operations.Count(o => o is { Outcome: OperationOutcome.Unknown, Call.Function: Function.LPop });
        string[] lost = [.. added.Where(push => push.Value.Outcome == OperationOutcome.Done && !left.Contains(push.Key) && !taken.ContainsKey(push.Key)).Select(push => push.Key)];
        return lost.Length <= unknown ? null
            : $"{lost.Length} elements are missing from '{queue}', but at most {unknown} of them "
                + $"could have been removed by pops with an unknown outcome: "
                + $"{string.Join(' ', lost)}\n  {read}";
    }

    private static int NumberOf(string element) => int.Parse(element.Split(':')[1], CultureInfo.InvariantCulture);
}
