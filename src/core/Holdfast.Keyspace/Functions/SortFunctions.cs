using System.Text;
using Holdfast.Api;
using Holdfast.Redis;

namespace Holdfast.Keyspace;

/// <summary>SORT of what one key has. Values of other keys are gathered by who asks, since they may be anywhere.</summary>
internal static class SortFunctions
{
    private const int StepsPerElement = 4;
    private const int StepsPerComparison = 2;

    // More elements don't fit the processor's cache, and SORT reads them in random order.
    private const int MaxCachedElements = 1 << 16;
    private const int StepsPerCacheMiss = 14;

    public static FunctionImplementation[] All { get; } =
    [
        new(Function.Sort, (ref call) => Sort(ref call, stores: false)) { Effort = new(call => Estimate(call, stores: false)) },
        new(Function.SortStore, (ref call) => Sort(ref call, stores: true)) { Effort = new(call => Estimate(call, stores: true)) },
    ];

    private static ApplyStatus Sort(ref CallContext call, bool stores)
    {
        CallKey key = call.NextKey();
        CallKey destination = stores ? call.NextKey() : key;
        if (ReadOptions(call, stores, out string error) is not { } options)
        {
            return call.Refuse(Encoding.ASCII.GetBytes(error));
        }

        KeyType type = call.TypeOf(key) ?? KeyType.List;
        BlockTree items;
        int[]? ascending = null;
        switch (type)
        {
            case KeyType.List when call.TryOpenList(key, out ListEdit list):
                items = list.Items;
                break;
            case KeyType.Set when call.TryOpenSet(key, out MapEdit set):
                items = set.Items;
                ascending = IntegerSets.OrderOf(call, set);
                break;
            case KeyType.SortedSet when call.TryOpenSortedSet(key, out SortedSetEdit sortedSet):
                items = sortedSet.Items;
                break;
            default:
                return ApplyStatus.WrongType;
        }

        // Older replicas apply the limits to the whole key.
        SortWindow? window = call.Rules.HasAtomicLimits ? SortWindow.Of(options, type, items.Count) : null;
        ItemCursor cursor = items.From(window?.Start ?? 0);
        long count = window?.Count ?? items.Count;
        bool isBoundByMemory = call.Rules.HasHigherLimits;
        int copies = stores ? Math.Max(options.Gets.Count, 1) : 1;
        if ((isBoundByMemory ? TryAllocate(call, cursor, count, type, copies) : new SortedElements()) is not { } elements)
        {
            return call.Refuse(StoredErrors.WorkMemoryExceeded);
        }

        for (long bytes = 0; elements.Count < count && cursor.MoveNext();)
        {
            call.CountWork(cursor.Current.Length);
            call.Meter.Add(StepsPerElement + (cursor.Current.Length / WorkMeter.BytesPerStep));
            if (!isBoundByMemory && elements.Count == SortedElements.MaxCount)
            {
                return call.Refuse(Encoding.ASCII.GetBytes(SortedElements.TooMany));
            }

            ReadOnlySpan<byte> element = ElementOf(type, ascending is null ? cursor.Current : items[ascending[cursor.Index]]);
            if ((bytes += element.Length) >= Array.MaxLength)
            {
                return call.Refuse(StoredErrors.SortTooLarge);
            }

            elements.Add(element);
        }

        WorkMeter meter = call.Meter;
        bool isLegacy = call.Rules.HasLegacyFloats;
        int[]? order = window is not null
            ? SortWindow.OrderOf(elements, options)
            : elements.Sort(
                options, isSet: type == KeyType.Set, text => DoubleText.ParseSortKey(text, isLegacy),
                comparisons => meter.Add((StepsPerComparison + MissSteps(elements)) * comparisons));
        return order is null ? call.Refuse("One or more scores can't be converted into double"u8)
            : stores ? Store(call, destination, elements, order, options)
            : Show(call, elements, order, options);
    }

    private static long Estimate(CallContext call, bool stores)
    {
        // Reading the options of a small key would cost more than it can save.
        const int MinWindowedElements = 128;
        CallKey key = call.NextKey();
        _ = stores ? call.NextKey() : key;
        long count = call.ItemsOf(key);
        if (count > MinWindowedElements && call.Rules.HasAtomicLimits && ReadOptions(call, stores, out _) is { } options)
        {
            count = SortWindow.Of(options, call.TypeOf(key)!.Value, count)?.Count ?? count;
        }

        return count * (1 + call.ArgumentsLeft);
    }

    private static SortOptions? ReadOptions(CallContext call, bool stores, out string error)
    {
        byte[][] arguments = new byte[call.ArgumentsLeft][];
        for (int i = 0; i < arguments.Length; i++)
        {
            arguments[i] = call.Next().ToArray();
        }

        return SortOptions.Read(arguments, mayStore: stores, out error);
    }

    // Measures first, so that a key that is too large allocates nothing, and no buffer has to grow in one long step.
    private static SortedElements? TryAllocate(in CallContext call, ItemCursor cursor, long count, KeyType type, int copies)
    {
        long maxBytes = (call.MaxWorkMemoryBytes / copies) - (count * SortedElements.ElementOverheadBytes);
        long bytes = 0;
        for (long left = count; left > 0 && bytes <= maxBytes && cursor.MoveNext(); left--)
        {
            call.Meter.Add(StepsPerElement);
            bytes += ElementOf(type, cursor.Current).Length;
        }

        return bytes <= maxBytes ? new SortedElements((int)count, (int)bytes) : null;
    }

    private static ReadOnlySpan<byte> ElementOf(KeyType type, ReadOnlySpan<byte> item)
    {
        ReadOnlySpan<byte> name = StoredTypes.Of(type).Split(item, out ReadOnlySpan<byte> value);
        return type == KeyType.List ? value : name;
    }

    private static ApplyStatus Show(in CallContext call, SortedElements elements, int[] order, SortOptions options)
    {
        call.Result.Array(order.Length * Math.Max(options.Gets.Count, 1));
        foreach (int index in order)
        {
            call.Meter.Add(MissSteps(elements));
            for (int i = 0; i < Math.Max(options.Gets.Count, 1); i++)
            {
                if (ShowsElement(options, i))
                {
                    call.WriteElement(elements[index]);
                }
                else
                {
                    call.Result.Null();
                }
            }

            if (call.HasLongResult)
            {
                return call.RefuseLength();
            }
        }

        return ApplyStatus.Applied;
    }

    private static ApplyStatus Store(in CallContext call, in CallKey destination, SortedElements elements, int[] order, SortOptions options)
    {
        ListEdit list = call.Replace<ListEdit>(destination, KeyType.List);
        foreach (int index in order)
        {
            call.Meter.Add(MissSteps(elements));
            for (int i = 0; i < Math.Max(options.Gets.Count, 1); i++)
            {
                list.Insert(list.Count, ShowsElement(options, i) ? elements[index] : default);
            }
        }

        call.Result.Integer(list.Count);
        return ApplyStatus.Applied;
    }

    private static int MissSteps(SortedElements elements) => elements.Count > MaxCachedElements ? StepsPerCacheMiss : 0;

    // A pattern without a wildcard names no key.
    private static bool ShowsElement(SortOptions options, int get) => options.Gets.Count == 0 || options.Gets[get] is [(byte)'#'];
}
