using Holdfast.Api;

namespace Holdfast.Verify;

/// <summary>Checks what was done with lists, counters and banks (<see cref="SharedKeys"/>).</summary>
internal static class SharedKeysCheck
{
    /// <summary>The first rule that a history breaks, and how; null when it keeps all.</summary>
    public static (string Rule, string Broken)? Check(IEnumerable<ClientOperation> history)
    {
        ClientOperation[] shared = [.. history.Where(o => !SharedKeys.IsRegister(o.Key) && !CollectionKeys.Has(o.Key))];
        ILookup<string, ClientOperation> byKey = shared.SelectMany(o => KeysOf(o).Select(key => (Key: key, Operation: o)))
            .ToLookup(o => o.Key, o => o.Operation, StringComparer.Ordinal);
        foreach (IGrouping<string, ClientOperation> key in byKey.OrderBy(g => g.Key, StringComparer.Ordinal))
        {
            if (CheckOne(key.Key, [.. key]) is { } broken)
            {
                return broken;
            }
        }

        return SerialOrder.Check(shared) is { } circle ? (nameof(SerialOrder), circle) : null;
    }

    private static IEnumerable<string> KeysOf(ClientOperation operation) =>
        SharedKeys.IsBank(operation.Key) ? [SharedKeys.BankOf(operation.Key)]
        : operation.Operation == Operation.Batch ? operation.Parts.Select(part => part.Key)
        : [operation.Key];

    private static (string Rule, string Broken)? CheckOne(string key, ClientOperation[] operations)
    {
        if (SharedKeys.IsCounter(key))
        {
            ClientOperation[] counts = [.. operations.TakenApart().Where(o => o.Key == key)];
            return CounterOrder.Check(key, counts) is { } miscounted ? (nameof(CounterOrder), miscounted) : null;
        }

        bool isBank = SharedKeys.IsBank(key);
        string list = isBank ? SharedKeys.LogOf(key) : key;
        return isBank && BankOrder.Check(key, operations) is { } halved ? (nameof(BankOrder), halved)
            : ListOrder.Check(list, ListEvent.Of(operations, list)) is { } misplaced ? (nameof(ListOrder), misplaced)
            : null;
    }
}
