using Holdfast.Api;

namespace Holdfast.Keyspace;

/// <summary>
/// Estimates which writes may take long. A query is simply tried, but a write can't be aborted once it has changed a key in place. A wrong
/// estimate costs time, and never changes a result. The work of the functions not listed is bounded by the size of a request.
/// </summary>
internal static class WriteEffort
{
    /// <summary>About how many elements a function may add, remove or look up.</summary>
    public delegate long Estimate(CallContext call);

    // Going through a list is that much cheaper for each element than changing a tree.
    private const int ScanDiscount = 4;

    /// <summary>The estimate for a call; null if it can't take long.</summary>
    public static Estimate? Of(Function function, int bodyBytes, int sliceSteps) => function switch
    {
        Function.SUnionStore or Function.SInterStore or Function.SDiffStore or Function.ZUnionStore or Function.ZInterStore
            or Function.ZDiffStore or Function.ZRangeStore or Function.GeoSearchStore or Function.GeoRadiusStore
            or Function.GeoRadiusByMemberStore or Function.XGroupDelConsumer or Function.XGroupDestroy
            => static call => SizeOfKeys(ref call),
        Function.SortStore => static call => SizeOfKeys(ref call) * (1 + call.ArgumentsLeft),
        Function.LRem or Function.LInsert => static call => SizeOfKeys(ref call) / ScanDiscount,
        Function.LPop or Function.RPop or Function.LMPop or Function.SPop or Function.ZPopMin or Function.ZPopMax
            or Function.ZMPop => static call => Popped(call),
        Function.LTrim => static call => Trimmed(call) / ScanDiscount,
        Function.ZRemRangeByRank or Function.ZRemRangeByScore or Function.ZRemRangeByLex => SortedSetRanges.RemovedBy(function),
        Function.SAdd or Function.SRem or Function.ZAdd or Function.ZRem or Function.GeoAdd or Function.HSet or Function.HMSet
            or Function.HDel or Function.XAck or Function.XDel when bodyBytes > sliceSteps / WorkMeter.TreeSteps
            => static call => call.ArgumentsLeft,
        Function.Edit or Function.Restore => static call => Replayed(call),
        _ => null,
    };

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

        return DecimalInteger.TryParse(last, out long count) ? Math.Min(count, SizeOfKeys(ref keys)) : 1;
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
        call.NextKey();
        ReadOnlySpan<byte> log = call.Next();
        return log is [(byte)KeyType.String, ..] ? 0 : log.Length / BytesOfElement;
    }
}
