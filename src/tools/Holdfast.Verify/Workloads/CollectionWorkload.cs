using System.Globalization;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Verify;

/// <summary>
/// What a client does with the lists, sets, sorted sets and hashes that are in families (<see cref="CollectionKeys"/>). Some changes are so large that a collection becomes a tree
/// of several blocks, and later ones change a few elements of it.
/// </summary>
internal sealed class CollectionWorkload(int client, SeededRandom random)
{
    private const int SmallNames = 12;
    private const int LargeNames = 90;
    private const int LargeBytes = 70;

    private int _elements;

    /// <summary>The next operation, at a moment that is given.</summary>
    public ClientOperation Next(ClientOperation moment)
    {
        string family = random.Pick(CollectionKeys.Families);
        string key = SomeKey(family);
        return random.Next(100) switch
        {
            < 18 => ReadAll(moment, key),
            < 25 => moment with { Key = family, Value = CollectionKeys.EndOf(family), Operation = Operation.List, IsOfOneMoment = true },
            < 28 => moment with { Key = key, Operation = Operation.Delete },
            < 31 => moment with { Key = key, Operation = Operation.Expire, Expiry = random.Chance(0.3) ? default : Expiry.After(random.Spread(50, 12)) },
            < 40 => AsBatch(moment, Whole(family)),
            < 48 => AsBatch(moment, Of(OverKeys(family))),
            < 53 => AsBatch(moment, [.. Enumerable.Range(0, random.Next(2, 6)).SelectMany(_ => Mixed(family))]),
            < 60 => AsBatch(moment, [.. Enumerable.Range(0, 3).SelectMany(_ => Of(Change(SomeKey(family))))]),
            _ => Ask(moment, Change(key)),
        };
    }

    /// <summary>All elements of a key.</summary>
    public static ClientOperation ReadAll(ClientOperation moment, string key) => Ask(moment, CollectionKeys.TypeOf(key) switch
    {
        KeyType.List => Call(Function.LRange, key, "0", "-1"),
        KeyType.Set => Call(Function.SMembers, key),
        KeyType.Hash => Call(Function.HGetAll, key),
        _ => Call(Function.ZRange, key, "0", "-1", "WITHSCORES"),
    });

    /// <summary>A call as an operation of its own.</summary>
    public static ClientOperation Ask(ClientOperation moment, CollectionCall call) =>
        moment with { Key = call.Keys[0], Operation = call.Function.Operation(), Call = call };

    /// <summary>A call of a function on one key.</summary>
    public static CollectionCall Call(Function function, string key, params string[] arguments) => new(function, [key], arguments);

    private static ClientOperation AsBatch(ClientOperation moment, ClientOperation[] parts) =>
        moment with { Key = parts[0].Key, Operation = Operation.Batch, Flags = RequestFlags.Sequential, Parts = parts };

    private static ClientOperation[] Of(CollectionCall call) => [Ask(new ClientOperation { Invoked = 0, Operation = default, Key = "" }, call)];

    private ClientOperation[] Whole(string family) =>
    [
        new ClientOperation
        {
            Invoked = 0,
            Operation = random.Chance(0.6) ? Operation.Copy : Operation.Rename,
            Key = SomeKey(family),
            Value = SomeKey(family),
        },
    ];

    // Moves that depend on each other, and on other operations on the same keys.
    private ClientOperation[] Mixed(string family) => random.Next(100) switch
    {
        < 55 => Of(OverKeys(family)),
        < 65 => Whole(family),
        _ => Of(Change(SomeKey(family))),
    };

    private CollectionCall OverKeys(string family)
    {
        string[] keys = [SomeKey(family), SomeKey(family), SomeKey(family)];
        return CollectionKeys.TypeOf(family) switch
        {
            KeyType.List when random.Chance(0.35) => new CollectionCall(Function.LMPop, keys, [End()]),
            KeyType.List => new CollectionCall(Function.LMove, keys[..2], [End(), End()]),
            KeyType.Set when random.Chance(0.4) => new CollectionCall(Function.SMove, keys[..2], [Name()]),
            KeyType.Set => new CollectionCall(random.Pick([Function.SInterStore, Function.SUnionStore, Function.SDiffStore]), keys, []),
            KeyType.SortedSet => new CollectionCall(Function.ZUnionStore, keys, []),
            _ => Call(Function.HSet, keys[0], Pairs(Unique)),
        };
    }

    private CollectionCall Change(string key) => CollectionKeys.TypeOf(key) switch
    {
        KeyType.List => random.Next(100) switch
        {
            < 45 => Call(random.Chance(0.5) ? Function.RPush : Function.LPush, key, Several(Unique)),
            < 75 => Call(random.Chance(0.5) ? Function.RPop : Function.LPop, key),
            < 85 => Call(Function.LTrim, key, "0", Number(40)),
            < 93 => Call(Function.LInsert, key, "BEFORE", Name(), Unique()),
            _ => Call(Function.LRem, key, "0", Name()),
        },
        KeyType.Set => random.Next(100) switch
        {
            < 50 => Call(Function.SAdd, key, Several(Name)),
            < 90 => Call(Function.SRem, key, Several(Name)),
            _ => Call(Function.SIsMember, key, Name()),
        },
        KeyType.SortedSet => random.Next(100) switch
        {
            < 35 => Call(Function.ZAdd, key, [.. Several(Name).Distinct().SelectMany(name => (string[])[Number(50), name])]),
            < 50 => Call(Function.ZIncrBy, key, Number(20), Name()),
            < 70 => Call(Function.ZRem, key, Several(Name)),
            < 85 => Call(Function.ZPopMin, key),
            _ => Call(Function.ZRank, key, Name()),
        },
        _ => random.Next(100) switch
        {
            < 45 => Call(Function.HSet, key, Pairs(Unique)),
            < 65 => Call(Function.HIncrBy, key, "sum", Number(20)),
            < 90 => Call(Function.HDel, key, Several(Name)),
            _ => Call(Function.HGet, key, Name()),
        },
    };

    private string[] Several(Func<string> make) => [.. Enumerable.Range(0, random.Chance(0.12) ? random.Next(30, LargeNames) : random.Next(1, 4)).Select(_ => make())];

    private string[] Pairs(Func<string> value) => [.. Several(Name).SelectMany(name => (string[])[name, value()])];

    // All clients use the same few names, and more of the long ones.
    private string Name() => random.Chance(0.5)
        ? $"m{Number(SmallNames)}"
        : $"m{Number(LargeNames)}".PadRight(LargeBytes, '.');

    private string Unique()
    {
        string element = string.Create(CultureInfo.InvariantCulture, $"e{client}.{_elements++}");
        return random.Chance(0.5) ? element : element.PadRight(LargeBytes, '.');
    }

    private string SomeKey(string family) => CollectionKeys.Of(family, random.Next(CollectionKeys.MostOfFamily));

    private string End() => random.Chance(0.5) ? "LEFT" : "RIGHT";

    private string Number(int below) => CollectionModel.TextOf(random.Next(below));
}
