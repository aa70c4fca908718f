using System.Buffers;
using System.Globalization;
using System.Text;
using Holdfast.Api;
using Holdfast.Keyspace.Tests.Support;
using Holdfast.Primitives;

namespace Holdfast.Keyspace.Tests.Collections;

/// <summary>A keyspace and a second one in the same state, whose collections are laid out as a snapshot left them. Both get the same random commands, and must answer alike.</summary>
internal sealed class CollectionWorld : IDisposable
{
    private static readonly Function[] Functions = [.. FunctionTable.All.Where(function => function is >= Function.HSet and <= Function.ZInterCard)];

    private static readonly Function[] Growing = [Function.HSet, Function.LPush, Function.RPush, Function.SAdd, Function.ZAdd];

    private readonly SeededRandom _random;
    private readonly ArrayBufferWriter<byte> _results = new();
    private readonly ArrayBufferWriter<byte> _twinResults = new();
    private readonly int _elements;
    private readonly int _longest;
    private ulong _stamp = 1;
    private int _lastEntry = 1;

    public CollectionWorld(ulong seed, int elements, int longest, KeyspaceOptions? options = null)
    {
        (_random, _elements, _longest) = (new SeededRandom(seed), elements, longest);
        Keyspace = new KeyspaceState(Arena, options ?? Collect.Options);
        Twin = new KeyspaceState(Arena, Collect.Options);
        Apply(Command.Level(FeatureLevels.Newest));
    }

    public KeyspaceArena Arena { get; } = new();

    public KeyspaceState Keyspace { get; }

    public KeyspaceState Twin { get; private set; }

    public SeededRandom Random => _random;

    public void Dispose()
    {
        Keyspace.Dispose();
        Twin.Dispose();
        Assert.Equal(0, Keyspace.MemoryBytes);
        Arena.Dispose();
    }

    /// <summary>Puts what a snapshot gives in the place of the second keyspace.</summary>
    public void Reload(ReadOnlySpan<byte> snapshot, LoadWorkers? workers = null)
    {
        Twin.Dispose();
        Twin = Collect.Load(Arena, snapshot, workers: workers);
    }

    public void Step()
    {
        _stamp += (ulong)_random.Next(3);
        int dice = _random.Next(100);
        if (dice < 1 && _random.Chance(0.1))
        {
            Apply(Command.Flush());
        }
        else if (dice < 2)
        {
            Apply(Command.Delete(default, RandomKey()));
        }
        else if (dice < 6)
        {
            Command expire = Command.Expire(default, RandomKey(), _random.Chance(0.3) ? Lifetime.None : Lifetime.After((ulong)_random.Next(1, 60)));
            expire.StampMs = _stamp;
            Apply(expire);
        }
        else if (dice < 7)
        {
            Apply(Command.Advance(_stamp, 5));
        }
        else if (dice < 9)
        {
            Apply(Command.Put(default, RandomKey(), RandomElement()));
        }
        else if (dice < 15)
        {
            Batch();
        }
        else
        {
            Apply(RandomCall());
        }
    }

    public void Check()
    {
        Assert.Equal(Keyspace.RecomputeChecksum(), Keyspace.Checksum);
        Assert.Equal(Twin.RecomputeChecksum(), Twin.Checksum);
        Assert.Equal((Keyspace.Checksum, Keyspace.LogicalBytes), (Twin.Checksum, Twin.LogicalBytes));
    }

    public void Apply(in Command command)
    {
        // In stored form, as the log has it.
        var stored = new ArrayBufferWriter<byte>();
        CommandCodec.Encode(command, stored);
        _results.ResetWrittenCount();
        _twinResults.ResetWrittenCount();
        ApplyResult result = default;
        ApplyResult other = default;
        Keyspace.Apply(stored.WrittenSpan, ref result, _results);
        Twin.Apply(stored.WrittenSpan, ref other, _twinResults);
        Assert.Equal((result.Status, result.Revision, result.Changed), (other.Status, other.Revision, other.Changed));
        Assert.True(result.Payload.SequenceEqual(other.Payload), "both keyspaces give the same result");
        Assert.True(_results.WrittenSpan.SequenceEqual(_twinResults.WrittenSpan), "both keyspaces give the same results of a batch");
        Assert.Equal(Keyspace.Checksum, Twin.Checksum);
    }

    private void Batch()
    {
        var batch = new StoredBatch(_random.Chance(0.5) ? BatchMode.Atomic : BatchMode.Sequential);
        for (int i = _random.Next(1, 6); i > 0; i--)
        {
            byte[] key = RandomKey();
            byte[] other = RandomKey();
            batch.Add(_random.Next(8) switch
            {
                0 => Command.Copy(default, key, default, other),
                1 => Command.Rename(default, key, default, other),
                2 => Command.Delete(default, key),
                3 => Command.Measure(default, key),
                4 => Command.Append(default, key, RandomElement()),
                _ => RandomCall(),
            });
        }

        Apply(batch.ToCommand());
    }

    private Command RandomCall()
    {
        if (_random.Chance(0.2))
        {
            return RandomStreamCall();
        }

        if (_random.Chance(0.1))
        {
            return RandomFieldExpiryCall();
        }

        Function function = _random.Chance(0.4) ? Growing[_random.Next(Growing.Length)] : Functions[_random.Next(Functions.Length)];
        string name = function.Row().Name;
        int keys = function is Function.LMove or Function.SMove or Function.ZRangeStore ? 2
            : function is Function.LMPop or Function.ZMPop || name.Contains("union", StringComparison.Ordinal) || name.Contains("inter", StringComparison.Ordinal) || name.Contains("diff", StringComparison.Ordinal) ? _random.Next(2, 4)
            : 1;
        char type = name.StartsWith("sm", StringComparison.Ordinal) || name[0] == 's' ? 's' : name[0] == 'r' ? 'l' : name[0];
        var arguments = new List<byte[]>();
        for (int i = 0; i < keys; i++)
        {
            arguments.Add(RandomKey(type));
        }

        arguments.AddRange(RandomArguments(function));
        return Call(function, keys, arguments);
    }

    private Command RandomFieldExpiryCall()
    {
        int count = _random.Next(1, 12);
        IEnumerable<byte[]> Fields(int width) =>
            ["FIELDS"u8.ToArray(), Text(count), .. Enumerable.Range(0, count * width).Select(_ => RandomElement())];
        byte[] lifetime = Text(_random.Next(200));
        (Function function, byte[][] arguments) = _random.Next(6) switch
        {
            0 => (Function.HPExpire, [lifetime, .. Fields(1)]),
            1 => (Function.HPersist, [.. Fields(1)]),
            2 => (Function.HGetDel, [.. Fields(1)]),
            3 => (Function.HPTtl, Fields(1).ToArray()),
            _ => (Function.HSetEx, ["PX"u8.ToArray(), lifetime, .. Fields(2)]),
        };
        return Call(function, keys: 1, [RandomKey('h'), .. arguments]);
    }

    private Command RandomStreamCall()
    {
        byte[] Id() => Text(_lastEntry - _random.Next(Math.Min(_lastEntry, _elements)));
        byte[] Name() => Text(_random.Next(2));
        (Function function, byte[][] arguments) = _random.Next(40) switch
        {
            < 20 => (Function.XAdd, [Text(++_lastEntry), RandomElement(), RandomElement()]),
            < 25 => (Function.XReadGroup, [Name(), Name(), Text(_random.Next(9)), [0], _random.Chance(0.8) ? ">"u8.ToArray() : Id()]),
            < 28 => (Function.XGroupCreate, [Name(), Id()]),
            < 31 => (Function.XAck, [Name(), Id(), Id(), Id()]),
            31 => (Function.XDel, [Id(), Id()]),
            32 => (Function.XTrim, ["MAXLEN"u8.ToArray(), "~"u8.ToArray(), Text(_random.Next(_elements))]),
            33 => (Function.XTrim, ["MINID"u8.ToArray(), Id()]),
            34 => (Function.XAutoClaim, [Name(), Name(), Text(0), Id()]),
            35 => (Function.XGroupDelConsumer, [Name(), Name()]),
            36 => (Function.XGroupDestroy, [Name()]),
            _ => (Function.XInfoStream, new[] { "FULL"u8.ToArray() }),
        };
        return Call(function, keys: 1, [RandomKey('x'), .. arguments]);
    }

    private IEnumerable<byte[]> RandomArguments(Function function)
    {
        byte[] Number(int below) => Text(_random.Next(-below, below));
        byte[] Seed() => BitConverter.GetBytes(_random.NextUInt64());
        IEnumerable<byte[]> Many(Func<byte[]> one) => Enumerable.Range(0, _random.Next(1, _elements / 4)).Select(_ => one());
        return function switch
        {
            Function.HSet or Function.HMSet => Many(RandomElement).SelectMany(field => new[] { field, RandomElement() }),
            Function.HSetNx => [RandomElement(), RandomElement()],
            Function.HIncrBy or Function.HIncrByFloat => [Text(_random.Next(10)), Number(100)],
            Function.HRandField or Function.SRandMember or Function.ZRandMember => [Seed(), Number(20)],
            Function.SPop => [Seed(), Text(_random.Next(8))],
            Function.HScan or Function.SScan or Function.ZScan => [Text(_random.Chance(0.5) ? 0 : _random.Next(int.MaxValue)), "COUNT"u8.ToArray(), Text(_random.Next(1, 30))],
            Function.LPop or Function.RPop or Function.ZPopMin or Function.ZPopMax => [Text(_random.Next(4))],
            Function.LIndex => [Number(_elements)],
            Function.LSet => [Number(_elements / 4), RandomElement()],
            Function.LInsert => [(_random.Chance(0.5) ? "BEFORE"u8 : "AFTER"u8).ToArray(), RandomElement(), RandomElement()],
            Function.LRange => [Number(_elements), Number(_elements)],
            Function.LTrim => [Text(_random.Next(_elements / 10)), Text(-1 - _random.Next(_elements / 10))],
            Function.LRem => [Number(4), RandomElement()],
            Function.LMove => [RandomEnd(), RandomEnd()],
            Function.LMPop => [RandomEnd()],
            Function.ZAdd => Many(RandomElement).SelectMany(member => new[] { Number(10), member }),
            Function.ZIncrBy => [Number(10), RandomElement()],
            Function.ZMPop => [(_random.Chance(0.5) ? "MIN"u8 : "MAX"u8).ToArray()],
            Function.ZRange or Function.ZRevRange or Function.ZRangeStore => [Number(_elements), Number(_elements)],
            Function.ZRemRangeByRank => [Text(_random.Next(5)), Text(_random.Next(9))],
            Function.ZRangeByScore or Function.ZRevRangeByScore or Function.ZCount => [Number(11), Number(11)],
            Function.ZRemRangeByScore => [Text(9), Text(11)],
            Function.ZRemRangeByLex => ["[5"u8.ToArray(), "(51"u8.ToArray()],
            Function.ZRangeByLex or Function.ZRevRangeByLex or Function.ZLexCount => [[(byte)'[', .. RandomElement()], [(byte)'(', .. RandomElement()]],
            Function.HGetAll or Function.HKeys or Function.HVals or Function.HLen or Function.LLen or Function.SCard or Function.SMembers or Function.ZCard => [],
            >= Function.SInter and <= Function.SDiffStore or >= Function.ZUnion and <= Function.ZInterCard => [],
            Function.LPush or Function.RPush or Function.SAdd => Many(RandomElement),
            _ => [RandomElement()],
        };
    }

    public static Command Call(Function function, int keys, IReadOnlyList<byte[]> arguments)
    {
        byte[] body = new byte[CallBody.HeaderBytes + arguments.Sum(argument => CallBodyWriter.SizeOf(argument))];
        var writer = new CallBodyWriter(body, function, keys, arguments.Count);
        foreach (byte[] argument in arguments)
        {
            writer.Add(argument);
        }

        return Command.Call(body, new byte[keys * sizeof(ushort)]);
    }

    private byte[] RandomEnd() => (_random.Chance(0.5) ? "LEFT"u8 : "RIGHT"u8).ToArray();

    // Mostly keys of the type that a function works with.
    private byte[] RandomKey(char type = '?') => Encoding.ASCII.GetBytes($"{(type == '?' || _random.Chance(0.01) ? "hlszx"[_random.Next(5)] : type)}{_random.Next(3)}");

    private byte[] RandomElement()
    {
        int number = _random.Next(_elements);
        byte[] element = Text(number);
        return number % 10 == 0 ? [.. element, .. new byte[number * 37 % _longest]] : element;
    }

    private static byte[] Text(long number) => Encoding.ASCII.GetBytes(number.ToString(CultureInfo.InvariantCulture));
}
