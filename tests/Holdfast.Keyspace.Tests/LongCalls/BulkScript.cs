using System.Buffers;
using System.Globalization;
using System.Text;
using Holdfast.Api;
using Holdfast.Keyspace.Tests.Collections;
using Holdfast.Primitives;

namespace Holdfast.Keyspace.Tests.LongCalls;

/// <summary>Random commands that join, cut and store collections of very different sizes. A seed always gives the same ones.</summary>
internal sealed class BulkScript(ulong seed, int keysOfType = BulkScript.KeysOfType)
{
    public const int KeysOfType = 12;

    private static readonly int[] Sizes = [1, 5, 40, 150, 600, 4000];

    private readonly SeededRandom _random = new(seed);
    private ulong _stamp = 1;

    public static byte[] Text(object word) => Encoding.ASCII.GetBytes(Convert.ToString(word, CultureInfo.InvariantCulture)!);

    public static Command Call(Function function, int keys, params IEnumerable<object> words) =>
        CollectionWorld.Call(function, keys, [.. words.Select(word => word as byte[] ?? Text(word))]);

    public static byte[] Stored(in Command command)
    {
        var stored = new ArrayBufferWriter<byte>();
        CommandCodec.Encode(command, stored);
        return stored.WrittenSpan.ToArray();
    }

    /// <summary>The next command, as the log has it.</summary>
    public byte[] Next()
    {
        Command command = _random.Next(20) switch
        {
            0 => Command.Expire(default, Text(Key("szl"[_random.Next(3)])), Lifetime.After((ulong)_random.Next(1, 20))),
            < 8 => Batch(),
            _ => Write(),
        };
        command.StampMs = _stamp += (ulong)_random.Next(2);
        return Stored(command);
    }

    /// <summary>A batch that also has short writes. With few keys, most of its operations depend on earlier ones.</summary>
    public byte[] NextMixedBatch()
    {
        var batch = new StoredBatch(_random.Chance(0.2) ? BatchMode.Atomic : BatchMode.Sequential);
        for (int i = _random.Next(2, 8); i > 0; i--)
        {
            batch.Add(_random.Next(20) switch
            {
                0 => Command.Copy(default, Text(AnyKey()), default, Text(AnyKey())),
                1 => _random.Chance(0.2) ? Command.Put(default, Text(AnyKey()), "1"u8) : Command.Delete(default, Text(AnyKey())),
                2 => Command.Rename(default, Text(Key('s')), default, Text(Key('s'))),
                3 => Command.Expire(default, Text(AnyKey()), Lifetime.After((ulong)_random.Next(20))),
                4 => Call(Function.SMove, 2, Key('s'), Key('s'), Member(_random.Next(9))),
                5 => Call(Function.ZIncrBy, 1, Key('z'), 1, Member(_random.Next(9))),
                6 => Call(Function.LMove, 2, Key('l'), Key('l'), "LEFT", "RIGHT"),
                7 => Call(Function.SortStore, 2, AnyKey(), Key('l'), "ALPHA"),
                < 11 => Query(),
                _ => Write(),
            });
        }

        return Stored(batch.ToCommand() with { StampMs = _stamp += (ulong)_random.Next(2) });
    }

    /// <summary>A call that changes nothing.</summary>
    public Command Query() => _random.Next(7) switch
    {
        0 => Join(Pick(Function.SUnion, Function.SInter, Function.SDiff), sorted: false),
        1 => Join(Pick(Function.ZUnion, Function.ZInter, Function.ZDiff), sorted: true, "WITHSCORES"),
        2 => Join(Function.ZInterCard, sorted: true, "LIMIT", _random.Next(3) * 20),
        3 => Join(Function.SInterCard, sorted: false, "LIMIT", _random.Next(3) * 20),
        4 => Call(Function.SRandMember, 1, Key('s'), Seed(), _random.Next(Pick(Sizes))),
        5 => Call(Function.GeoSearch, 1, "g", "FROMLONLAT", 1, 1, "BYRADIUS", _random.Next(900), "km", Pick("ASC", "DESC"), "COUNT",
            Pick(Sizes)),
        _ => Call(Function.SScan, 1, Key('s'), 0, "COUNT", 5000, "MATCH", "*1?*[2-5]"),
    };

    private Command Batch()
    {
        var batch = new StoredBatch(Pick(BatchMode.Atomic, BatchMode.Sequential));
        for (int i = _random.Next(1, 5); i > 0; i--)
        {
            batch.Add(_random.Next(8) switch
            {
                0 => Command.Copy(default, Text(Key('z')), default, Text(Key('z'))),
                1 => Command.Delete(default, Text(Key('s'))),
                < 5 => Query(),
                _ => Write(),
            });
        }

        return batch.ToCommand();
    }

    private Command Write() => _random.Next(22) switch
    {
        < 3 => Call(Function.SAdd, 1, [Key('s'), .. Members()]),
        < 6 => Call(Function.ZAdd, 1, [Key('z'), .. Members().SelectMany(member => new[] { Score(), member })]),
        6 => Call(Function.RPush, 1, [Key('l'), .. Members().Select(_ => (object)_random.Next(5))]),
        7 => Call(Function.GeoAdd, 1, ["g", .. Members().SelectMany(member => new[] { _random.Next(9), _random.Next(9), member })]),
        < 11 => Join(Pick(Function.SUnionStore, Function.SUnionStore, Function.SInterStore, Function.SDiffStore), sorted: false),
        < 14 => Join(Pick(Function.ZUnionStore, Function.ZUnionStore, Function.ZInterStore, Function.ZDiffStore), sorted: true),
        14 => Call(Function.ZRangeStore, 2, Key('z'), Key('z'), _random.Next(50), _random.Next(Pick(Sizes)) + 50),
        15 => Call(Function.ZRemRangeByRank, 1, Key('z'), _random.Next(50), _random.Next(Pick(Sizes))),
        16 => Call(Pick(Function.ZPopMin, Function.ZPopMax), 1, Key('z'), _random.Next(Pick(Sizes))),
        17 => Call(Function.SPop, 1, Key('s'), Seed(), _random.Next(Pick(Sizes))),
        18 => Call(Function.LRem, 1, Key('l'), _random.Next(-1, 2) * Pick(Sizes), _random.Next(5)),
        19 => Call(Function.LTrim, 1, Key('l'), _random.Next(Pick(Sizes)), -1 - _random.Next(Pick(Sizes))),
        20 => Call(Function.GeoSearchStore, 2, Key('z'), "g", "FROMLONLAT", 1, 1, "BYRADIUS", _random.Next(900), "km",
            Pick("ASC", "STOREDIST")),
        _ => Replay(),
    };

    private Command Join(Function function, bool sorted, params object[] options)
    {
        object[] sources = [.. Enumerable.Range(0, Pick(1, 2, 2, 3, 14)).Select(_ => Key(sorted && _random.Chance(0.8) ? 'z' : 's'))];
        object[] keys = function.Row().IsWrite ? [Key(sorted ? 'z' : 's'), .. sources] : sources;
        object[] weights = function is Function.ZUnion or Function.ZInter or Function.ZUnionStore or Function.ZInterStore
            ? ["AGGREGATE", Pick("SUM", "SUM", "MIN", "MAX"), "WEIGHTS", .. sources.Select(_ => Score())]
            : [];
        return Call(function, keys.Length, [.. keys, .. weights, .. options]);
    }

    // A log that builds a collection, with members that come twice and go again.
    private Command Replay()
    {
        bool sorted = _random.Chance(0.5);
        var log = new ArrayBufferWriter<byte>();
        EditLog.Begin(sorted ? KeyType.SortedSet : KeyType.Set, log);
        EditLog.Add(new EditItem { Step = EditStep.Clear }, log);
        foreach (object member in Members())
        {
            EditStep step = _random.Chance(0.001) ? EditStep.Take : EditStep.Put;
            byte[] score = sorted ? BitConverter.GetBytes((double)_random.Next(9)) : [];
            EditLog.Add(new EditItem { Step = step, Name = Text(member), Value = score }, log);
        }

        return Call(Function.Edit, 1, Key(sorted ? 'z' : 's'), log.WrittenSpan.ToArray(), Array.Empty<byte>());
    }

    private object[] Members()
    {
        int size = Pick(Sizes);
        return [.. Enumerable.Range(0, size).Select(_ => Member(_random.Next(2 * size)))];
    }

    private static object Member(int number) =>
        number % 997 == 500 ? new string('m', 5000) + number : number % 3 == 0 ? $"members:with:a:long:prefix:{number}" : number;

    private object Score() => Pick<object>(1, 1, 0, -2, 0.1, 1e17, _random.Next(1000) / 7.0, _random.Chance(0.1) ? "inf" : 3);

    private byte[] Seed() => BitConverter.GetBytes(_random.NextUInt64());

    private string Key(char type) => $"{type}{_random.Next(keysOfType)}";

    private string AnyKey() => Key("szl"[_random.Next(3)]);

    private T Pick<T>(params T[] choices) => choices[_random.Next(choices.Length)];
}
