using Holdfast.Primitives;

namespace Holdfast.Simulation;

/// <summary>Draws pipelines. All clients use the same few keys, so that commands often meet the locks of transactions.</summary>
internal sealed class PipelineWorkload(SeededRandom random)
{
    /// <summary>The channel on which a client announces the value that it has just set.</summary>
    public const string Channel = "pipe-changed";

    private const int Keys = 10;
    private const int MaxSteps = 8;
    private const int ValuesPerLongScript = 20;

    private int _values;
    private string _lastKey = "pipe0";

    /// <summary>The writes that were announced, by their values.</summary>
    public Dictionary<string, PipelinedCommand> Announced { get; } = [];

    /// <summary>GET, SET and MSET, for either protocol.</summary>
    public List<PipelinedCommand> Strings() => Draw(() => [StringCommand()]);

    /// <summary>The same with scripts, transactions, messages, lists and moves between keys.</summary>
    public List<PipelinedCommand> Mixed() => Draw(() => random.Next(23) switch
    {
        0 or 1 or 7 => [.. Enumerable.Range(0, 1 + random.Next(3)).Select(_ => Script())],
        2 or 8 => [.. Enumerable.Range(0, 1 + random.Next(3)).SelectMany(_ => Transaction())],
        3 or 4 => SetAndPublish(),
        5 => PushReadDelete(),
        6 => PushAndBlock(),
        9 => [.. Enumerable.Range(0, 1 + random.Next(3)).SelectMany(_ => SetAndRename())],
        10 => random.Chance(0.5) ? PushAndMove() : SetTwiceIfAbsent(),
        11 => PushTrimRead(),
        20 => [new(["MGET", .. TwoKeys()]) { MayBeSpread = true }],
        21 or 22 => [OnPair()],
        _ => [StringCommand()],
    });

    private static PipelinedCommand Get(string key) => new("GET", key) { Reads = key };

    private List<PipelinedCommand> Draw(Func<PipelinedCommand[]> step) =>
        [.. Enumerable.Range(0, 2 + random.Next(MaxSteps - 1)).SelectMany(_ => step())];

    private string Key() => _lastKey = random.Chance(0.4) ? _lastKey : $"pipe{random.Next(Keys)}";

    private string[] TwoKeys()
    {
        int first = random.Next(Keys);
        return [$"pipe{first}", $"pipe{(first + 1 + random.Next(Keys - 1)) % Keys}"];
    }

    private string NextValue() => $"v{++_values}";

    private PipelinedCommand StringCommand() => random.Next(12) switch
    {
        0 => MultiSet(),
        < 6 => Set(),
        _ => Get(Key()),
    };

    private PipelinedCommand Set()
    {
        (string key, string value) = (Key(), NextValue());
        return new("SET", key, value) { Writes = [key], Value = value, HasToken = random.Chance(0.3) };
    }

    private PipelinedCommand MultiSet()
    {
        (string[] keys, string value) = (TwoKeys(), NextValue());
        return new("MSET", keys[0], value, keys[1], value) { Writes = keys, Value = value, MayBeSpread = true };
    }

    private PipelinedCommand OnPair()
    {
        const string Left = "pipe-left", Right = "pipe-right";
        string value = NextValue();
        string[] words = random.Next(5) switch
        {
            0 => ["MGET", Left, Right],
            1 => ["EXISTS", Left, Right],
            2 => ["DEL", Left, Right],
            _ => ["MSET", Left, value, Right, value],
        };
        return new(words) { IsOnPair = true };
    }

    private PipelinedCommand Script() => random.Next(8) switch
    {
        0 => ScriptSet(),
        1 or 2 => ScriptGet(),
        _ => ScriptSwap(),
    };

    /// <summary>Sets one key or two and returns the first one's old value. It declares all, some or none of them, and may be long.</summary>
    private PipelinedCommand ScriptSwap()
    {
        const string Read = "local old = redis.call('get', ARGV[2]) ";
        const string Spin = "for i = 1, 5e6 do end ";
        const string Write = "for i = 2, #ARGV do redis.call('set', ARGV[i], ARGV[1]) end return old";
        (string[] keys, string value) = (random.Chance(0.6) ? [Key()] : TwoKeys(), NextValue());
        string[] declared = random.Chance(0.6) ? keys : random.Chance(0.7) ? [Key()] : [];
        string text = _values % ValuesPerLongScript == 0 ? Read + Spin + Write : Read + Write;
        return new(["EVAL", text, $"{declared.Length}", .. declared, value, .. keys])
        {
            Reads = keys[0],
            Writes = keys,
            Value = value,
            MayBeSpread = true,
        };
    }

    private PipelinedCommand ScriptSet()
    {
        (string key, string value) = (Key(), NextValue());
        return new("EVAL", "return redis.call('set', KEYS[1], ARGV[1])", "1", key, value) { Writes = [key], Value = value, MayBeSpread = true };
    }

    private PipelinedCommand ScriptGet()
    {
        string key = Key();
        string declared = random.Chance(0.7) ? key : Key();
        return new("EVAL", "return redis.call('get', ARGV[1])", "1", declared, key) { Reads = key, MayBeSpread = true };
    }

    private PipelinedCommand[] Transaction()
    {
        (string[] keys, string value) = (TwoKeys(), NextValue());
        return random.Next(4) switch
        {
            0 => [new("MULTI"), new("SET", keys[0], value), new("EXEC") { Writes = [keys[0]], Value = value }],
            1 => [new("MULTI"), new("GET", keys[0]), new("STRLEN", keys[1]), new("EXEC") { Reads = keys[0], MayBeSpread = true }],
            _ =>
            [
                new("MULTI"), new("SET", keys[0], value), new("SET", keys[1], value),
                new("EXEC") { Writes = keys, Value = value, MayBeSpread = true },
            ],
        };
    }

    private PipelinedCommand[] SetAndPublish()
    {
        PipelinedCommand set = Set();
        Announced.Add(set.Value, set);
        return [set, new("PUBLISH", Channel, set.Value)];
    }

    private PipelinedCommand[] SetAndRename()
    {
        (string key, string value) = (Key(), NextValue());
        string staged = $"pipe-staged-{value}";
        return [new("SET", staged, value), new("RENAME", staged, key) { Writes = [key], Value = value, MayBeSpread = true }];
    }

    private PipelinedCommand[] PushAndMove()
    {
        (string first, string second) = (NextValue(), NextValue());
        (string list, string moved) = ($"pipe-list-{first}", $"pipe-moved-{first}");
        PipelinedCommand push = new("RPUSH", list, first, second);
        PipelinedCommand one = new("LMOVE", list, moved, "LEFT", "RIGHT") { Expected = first, Given = [push] };
        PipelinedCommand two = new("LMOVE", list, moved, "LEFT", "RIGHT") { Expected = second, Given = [push, one] };
        return [push, one, two, new("LRANGE", moved, "0", "-1") { Expected = $"{first} {second}", Given = [push, one, two] }];
    }

    private PipelinedCommand[] SetTwiceIfAbsent()
    {
        string value = NextValue();
        (string a, string b, string c) = ($"pipe-a-{value}", $"pipe-b-{value}", $"pipe-c-{value}");
        PipelinedCommand set = MultiSet();
        PipelinedCommand one = new("MSETNX", a, value, b, value) { Expected = "1", Given = [set] };
        PipelinedCommand two = new("MSETNX", c, value, b, value) { Expected = "0", Given = [one] };
        return [set, one, two, new("EXISTS", a, b, c) { Expected = "2", Given = [one, two] }];
    }

    private PipelinedCommand[] PushReadDelete()
    {
        string element = NextValue();
        string list = $"pipe-list-{element}";
        PipelinedCommand push = new("RPUSH", list, element);
        return [push, new("LRANGE", list, "0", "-1") { Expected = element, Given = [push] }, new("DEL", list) { Expected = "1", Given = [push] }];
    }

    /// <summary>Trimming the longer list exceeds the work budget of a pack on a node with short slices.</summary>
    private PipelinedCommand[] PushTrimRead()
    {
        string last = NextValue();
        string list = $"pipe-list-{last}";
        PipelinedCommand push = new(["RPUSH", list, .. Enumerable.Repeat("old", random.Chance(0.3) ? 100 : 2), last]);
        PipelinedCommand trim = new("LTRIM", list, "-1", "-1");
        return [push, Set(), trim, new("LRANGE", list, "0", "-1") { Expected = last, Given = [push, trim] }];
    }

    private PipelinedCommand[] PushAndBlock()
    {
        string element = NextValue();
        string list = $"pipe-list-{element}";
        PipelinedCommand push = new("RPUSH", list, element);
        string[] words = random.Next(4) switch
        {
            0 => ["BLMOVE", list, $"pipe-moved-{element}", "LEFT", "RIGHT", "1"],
            1 => ["BLPOP", "pipe-empty", list, "1"],
            _ => ["BLPOP", list, "1"],
        };
        PipelinedCommand pop = new(words)
        {
            Expected = words[0] == "BLMOVE" ? element : $"{list} {element}",
            Given = [push],
        };

        // The second pop has to block until its timeout, with the rest of the pipeline behind it.
        return random.Chance(0.7) ? [push, pop] : [push, pop, new("BLPOP", list, "0.02") { Expected = "", Given = [push, pop] }];
    }
}
