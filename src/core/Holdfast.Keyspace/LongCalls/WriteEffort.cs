using Holdfast.Api;

namespace Holdfast.Keyspace;

/// <summary>
/// Estimates whether a write may take long. A query is simply tried, but a write can't be aborted once it has changed a key in place. A
/// wrong estimate costs time, and never changes a result.
/// </summary>
/// <param name="Elements">The estimate for a call.</param>
/// <param name="GrowsWithRequest">Whether the work depends only on the size of the request, so that a short one needs no estimate.</param>
internal sealed record WriteEffort(WriteEffort.Estimate Elements, bool GrowsWithRequest = false)
{
    /// <summary>About how many elements a function may add, remove or look up.</summary>
    public delegate long Estimate(CallContext call);

    /// <summary>Going through a list is that much cheaper for each element than changing a tree.</summary>
    public const int ScanDiscount = 4;

    /// <summary>The write visits every element of its keys.</summary>
    public static WriteEffort AllElements { get; } = new(call => SizeOfKeys(ref call));

    /// <summary>The write changes one element for each argument.</summary>
    public static WriteEffort PerArgument { get; } = new(call => call.ArgumentsLeft, GrowsWithRequest: true);

    /// <summary>The write removes as many elements as its last argument says, or one.</summary>
    public static WriteEffort Pop { get; } = new(Popped);

    public static WriteEffort ListTrim { get; } = new(call => Trimmed(call) / ScanDiscount);

    /// <summary>The write applies the <see cref="EditLog"/> that follows its key.</summary>
    public static WriteEffort Replay { get; } = new(Replayed);

    /// <summary>Recognizes the calls that are short whatever their keys hold. It gets a body that may not be validated.</summary>
    public Predicate<ReadOnlySpan<byte>>? IsShort { get; init; }

    /// <summary>The estimate for a call; null if it can't take long.</summary>
    public static Estimate? Of(ReadOnlySpan<byte> body, int sliceSteps) =>
        FunctionBodies.Find(CallBody.FunctionOf(body))?.Effort is { } effort
        && (!effort.GrowsWithRequest || body.Length > sliceSteps / WorkMeter.TreeSteps) && effort.IsShort?.Invoke(body) != true
            ? effort.Elements
            : null;

    private static long SizeOfKeys(ref CallContext call)
    {
        long size = 0;
        while (call.KeysLeft > 0)
        {
            size += call.ItemsOf(call.NextKey());
        }

        return size;
    }

    // The count is the last argument, where there is one.
    private static long Popped(CallContext call)
    {
        CallContext keys = call;
        ReadOnlySpan<byte> last = default;
        while (call.ArgumentsLeft > 0)
        {
            last = call.Next();
        }

        if (!DecimalInteger.TryParse(last, out long count))
        {
            return 1;
        }

        // Copying long elements to the result takes longer than removing them.
        (long elements, long bytes) = (0, 0);
        while (keys.KeysLeft > 0)
        {
            CallKey key = keys.NextKey();
            (elements, bytes) = (elements + keys.ItemsOf(key), bytes + keys.MemoryOf(key));
        }

        return Math.Clamp(count, 0, elements) * (1 + (bytes / Math.Max(elements, 1) / (WorkMeter.BytesPerStep * WorkMeter.TreeSteps)));
    }

    private static long Trimmed(CallContext call)
    {
        long size = SizeOfKeys(ref call);
        return DecimalInteger.TryParse(call.Next(), out long start) && DecimalInteger.TryParse(call.Next(), out long end)
            ? size - IndexRange.Of(start, end, size).Count
            : 0;
    }

    private static long Replayed(CallContext call)
    {
        const int BytesOfElement = 8;
        const int MaxShortLogBytes = 1 << 20;
        CallKey key = call.NextKey();
        ReadOnlySpan<byte> log = call.Next();

        // One step can remove most of a document or sorted set.
        long removable = log is [(byte)KeyType.Json, ..] || log.Length > MaxShortLogBytes
            ? call.ItemsOf(key)
            : EditLog.CountRankRemovals(log) ?? 0;
        return log is [(byte)KeyType.String, ..] ? 0 : removable + (log.Length / BytesOfElement);
    }
}
