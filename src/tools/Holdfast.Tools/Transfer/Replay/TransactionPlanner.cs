using Holdfast.Api;
using Holdfast.Redis;
using static Holdfast.Transfer.Replay.CommandWords;

namespace Holdfast.Transfer.Replay;

/// <summary>Decides how many steps go into the next transaction, so that none fails for a limit of transactions.</summary>
internal sealed class TransactionPlanner(IReplayTarget target)
{
    /// <summary>No command counts for more operations than it has words.</summary>
    private const int MaxWords = Limits.MaxSmallBatchOperations - 1_000;

    private const long MaxBytes = 12 << 20;

    /// <summary>A transaction may read and copy 64 MiB of values, and a change of bits does both with the whole value.</summary>
    private const long MaxCopiedBytes = 24 << 20;

    /// <summary>
    /// The number of steps from <paramref name="start"/> on; zero if that step must run outside a transaction.
    /// </summary>
    public async Task<int> CountAsync(List<ReplayCommand> steps, int start, CancellationToken cancellationToken)
    {
        ReplayCommand first = steps[start];
        if (first.IsFlush)
        {
            // A transaction with a flush stays in one database, and the position is stored in the first.
            return first.Database == 0 ? 1 : 0;
        }

        int end = start;
        for ((long words, long bytes) = (0, 0); end < steps.Count && CanShareTransaction(steps[end]); end++)
        {
            (words, bytes) = (words + steps[end].Words.Length, bytes + steps[end].Bytes);
            if (end > start && (words > MaxWords || bytes > MaxBytes))
            {
                break;
            }
        }

        end = await LimitAsync(steps, start, end, cancellationToken);

        // The steps of one command stay together if they can.
        int whole = end == start ? -1 : steps.FindLastIndex(end - 1, end - start, step => step.After is not null);
        return (whole < 0 ? end : whole + 1) - start;
    }

    /// <summary>EXEC runs FUNCTION after its commit, so a lost connection could store the position but skip the command.</summary>
    private static bool CanShareTransaction(ReplayCommand step) =>
        !step.IsFlush && step.Name != "FUNCTION" && IndexCommands.PublicName(step.Name) is null;

    private static bool CopiesValue(ReplayCommand step) =>
        step.Name is "SETBIT" or "BITFIELD" or "SETRANGE" or "BITOP" or "COPY" or "MOVE" or "RENAME" or "RENAMENX";

    /// <summary>An upper bound of the length to which a command extends its value.</summary>
    private static long Reach(ReplayCommand step) => step.Name switch
    {
        "SETBIT" when step.Words.Length > 2 => (Number(step.Words[2]) ?? 0) / 8,
        "SETRANGE" when step.Words.Length > 2 => (Number(step.Words[2]) ?? 0) + step.Bytes,
        "BITFIELD" =>
            step.Words.Index().Where(word => word.Index > 3 && step.Words[word.Index - 1] is [(byte)'i' or (byte)'u', <= (byte)'9', ..])
            .Select(word => word.Item is [(byte)'#', .. var index] ? 8 * Number(index) : Number(word.Item) / 8).Max() ?? 0,
        _ => 0,
    };

    /// <summary>Ends the transaction before the step that would copy too much.</summary>
    private async Task<int> LimitAsync(List<ReplayCommand> steps, int start, int end, CancellationToken cancellationToken)
    {
        Dictionary<SourceKey, long> sizes = await MeasureAsync(steps[start..end].Where(CopiesValue), cancellationToken);
        long copied = 0;
        for (int i = start; i < end && sizes.Count > 0; i++)
        {
            ReplayCommand step = steps[i];
            var keys = CommandKeys.Of(step);
            long input = keys.Inputs.Sum(key => sizes.GetValueOrDefault(key));
            long size = CopiesValue(step) ? Math.Max(input, Reach(step)) : input + step.Bytes;
            foreach (SourceKey key in keys.Outputs.Where(sizes.ContainsKey))
            {
                sizes[key] = size;
            }

            copied += CopiesValue(step) ? size : 0;
            if (i > start && copied > MaxCopiedBytes)
            {
                return i;
            }
        }

        return end;
    }

    private async Task<Dictionary<SourceKey, long>> MeasureAsync(IEnumerable<ReplayCommand> steps, CancellationToken cancellationToken)
    {
        var sizes = new Dictionary<SourceKey, long>();
        foreach (IGrouping<int, SourceKey> keys in steps.SelectMany(step => CommandKeys.Of(step).Inputs)
            .Distinct().GroupBy(key => key.Database))
        {
            IReadOnlyList<RedisReply> replies =
                await target.CallAsync(keys.Key, [.. keys.Select(key => (byte[][])[Word("STRLEN"), key.Bytes])], cancellationToken);
            foreach ((SourceKey key, RedisReply reply) in keys.Zip(replies))
            {
                sizes[key] = reply.IsError ? 0 : reply.Number;
            }
        }

        return sizes;
    }
}
