using System.Text;
using Holdfast.Api;
using Holdfast.Redis;

namespace Holdfast.Keyspace;

/// <summary>SORT of what one key has. Values of other keys are gathered by who asks, since they may be anywhere.</summary>
internal static class SortFunctions
{
    public static FunctionImplementation[] All { get; } =
    [
        new(Function.Sort, (ref call) => Sort(ref call, stores: false)),
        new(Function.SortStore, (ref call) => Sort(ref call, stores: true)) { Effort = WriteEffort.Sort },
    ];

    private static ApplyStatus Sort(ref CallContext call, bool stores)
    {
        CallKey key = call.NextKey();
        CallKey destination = stores ? call.NextKey() : key;
        byte[][] arguments = new byte[call.ArgumentsLeft][];
        for (int i = 0; i < arguments.Length; i++)
        {
            arguments[i] = call.Next().ToArray();
        }

        if (SortOptions.Read(arguments, mayStore: stores, out string error) is not { } options)
        {
            return call.Refuse(Encoding.ASCII.GetBytes(error));
        }

        KeyType type = call.TypeOf(key) ?? KeyType.List;
        SortedElements elements = new();
        BlockTree items;
        (BlockTree Items, int[] Order)? integers = null;
        switch (type)
        {
            case KeyType.List when call.TryOpenList(key, out ListEdit list):
                items = list.Items;
                break;
            case KeyType.Set when call.TryOpenSet(key, out MapEdit set):
                items = set.Items;
                integers = IntegerSets.OrderOf(call, set) is { } ascending ? (set.Items, ascending) : null;
                break;
            case KeyType.SortedSet when call.TryOpenSortedSet(key, out SortedSetEdit sortedSet):
                items = sortedSet.Items;
                break;
            default:
                return ApplyStatus.WrongType;
        }

        // Older replicas apply the limits to the whole key.
        SortWindow? window = call.HasAtomicLimits ? SortWindow.Of(options, type, items.Count) : null;
        ItemCursor cursor = items.From(window?.Start ?? 0);
        for (long bytes = 0; elements.Count != window?.Count && cursor.MoveNext();)
        {
            call.CountWork(cursor.Current.Length);

            // Sorting can't be suspended, so its steps are counted here.
            call.Meter.Add(WorkMeter.TreeSteps + (cursor.Current.Length / 64));
            if (elements.Count == SortedElements.MaxCount)
            {
                return call.Refuse(Encoding.ASCII.GetBytes(SortedElements.TooMany));
            }

            ReadOnlySpan<byte> item = integers is { } sorted ? sorted.Items[sorted.Order[cursor.Index]] : cursor.Current;
            ReadOnlySpan<byte> name = StoredTypes.Of(type).Split(item, out ReadOnlySpan<byte> value);
            ReadOnlySpan<byte> element = type == KeyType.List ? value : name;
            if ((bytes += element.Length) >= Array.MaxLength)
            {
                return call.Refuse(StoredErrors.SortTooLarge);
            }

            elements.Add(element);
        }

        int[]? order = window is null ? elements.Sort(options, isSet: type == KeyType.Set) : SortWindow.OrderOf(elements, options);
        return order is null
            ? call.Refuse("One or more scores can't be converted into double"u8)
            : stores ? Store(call, destination, elements, order, options)
            : Show(call, elements, order, options);
    }

    private static ApplyStatus Show(in CallContext call, SortedElements elements, int[] order, SortOptions options)
    {
        call.Result.Array(order.Length * Math.Max(options.Gets.Count, 1));
        foreach (int index in order)
        {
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
            for (int i = 0; i < Math.Max(options.Gets.Count, 1); i++)
            {
                list.Insert(list.Count, ShowsElement(options, i) ? elements[index] : default);
            }
        }

        call.Result.Integer(list.Count);
        return ApplyStatus.Applied;
    }

    // A pattern without a wildcard names no key.
    private static bool ShowsElement(SortOptions options, int get) => options.Gets.Count == 0 || options.Gets[get] is [(byte)'#'];
}
