namespace Holdfast.Oracle.Workload;

/// <summary>
/// Makes the plan of a round from a seed. Each round has a theme, because a race between two kinds of request is rare in an even mix.
/// </summary>
internal sealed class RoundGenerator
{
    private const int RequestsPerRound = 40;

    private static readonly KeyFamily[] Mixable =
    [
        KeyFamily.Strings, KeyFamily.Strings, KeyFamily.Lists, KeyFamily.Lists, KeyFamily.Hashes, KeyFamily.Sets, KeyFamily.Sets,
        KeyFamily.SortedSets, KeyFamily.SortedSets, KeyFamily.Streams, KeyFamily.Places,
    ];

    private readonly Random _random;
    private readonly Kind[] _kinds;
    private readonly RoundKeys _keys;
    private readonly bool _hasLargeValues;
    private readonly CommandGenerator _commands;
    private readonly ScriptGenerator _scripts;
    private int _tags;

    private RoundGenerator(int seed)
    {
        _random = new Random(seed);
        (KeyFamily[] families, _kinds) = Theme(seed);
        _keys = new RoundKeys(_random.Chance(0.1) ? $"{{o{seed}}}:" : $"o{seed}:", families);
        _hasLargeValues = _random.Chance(0.1);
        _commands = new CommandGenerator(_random, _keys, _hasLargeValues, hasWatches: _kinds.Contains(Kind.Watch));
        _scripts = new ScriptGenerator(_random, _keys, _commands);
    }

    private enum Kind
    {
        SingleKey,
        MultiKey,
        Transaction,
        Script,
        Watch,
        Push,
        Blocking,
        Message,
        Listing,
    }

    public static RoundPlan Generate(int seed) => new RoundGenerator(seed).Plan();

    private (KeyFamily[] Families, Kind[] Kinds) Theme(int seed)
    {
        KeyFamily[] families = [.. _random.GetItems(Mixable, _random.Next(1, 3)).Distinct()];
        Kind[] basic = [Kind.SingleKey, Kind.SingleKey, Kind.MultiKey];
        return (seed % 8) switch
        {
            0 => ([KeyFamily.PlainStrings], [Kind.SingleKey, Kind.MultiKey, Kind.MultiKey, Kind.MultiKey]),
            1 => (families, [Kind.SingleKey, Kind.Message, Kind.Message, Kind.Message]),
            2 => ([_random.Pick([KeyFamily.Lists, KeyFamily.SortedSets])], [.. basic, Kind.Push, Kind.Push, Kind.Blocking, Kind.Blocking]),
            3 => (families, [.. basic, Kind.Transaction, Kind.Script, Kind.Watch, Kind.Watch]),
            4 when _random.Chance(0.2) => ([KeyFamily.HyperLogLogs], [.. basic, Kind.Transaction, Kind.Script]),
            _ => (families, [.. basic, .. _random.GetItems(Enum.GetValues<Kind>(), 4)]),
        };
    }

    private RoundPlan Plan()
    {
        IEnumerable<Command> values =
            from family in _keys.Families
            from key in _keys.Of(family)
            where _random.Chance(0.6)
            select _commands.Fill(family.Create, key);
        Request[] setup = [.. values.Select(Request.Of)];
        int clients = _random.Next(3, 6), longestPipeline = _random.Pick([1, 3, 5]);
        return new RoundPlan(
            new RoundScope(_keys.All, _keys.Channel, _random.Pick([2, 2, 3]), _hasLargeValues),
            setup,
            [.. Enumerable.Range(0, clients).Select(_ => Pipelines(RequestsPerRound / clients, longestPipeline))],
            _keys.Families.Contains(KeyFamily.HyperLogLogs) ? _keys.Of(KeyFamily.HyperLogLogs) : []);
    }

    private Request[][] Pipelines(int count, int longest)
    {
        List<Request> requests = [];
        while (requests.Count < count)
        {
            Kind kind = _random.Pick(_kinds);
            requests.AddRange(kind == Kind.Watch ? Watching() : [Next(kind)]);
        }

        List<Request[]> pipelines = [];
        for (int taken = 0; taken < requests.Count; taken += pipelines[^1].Length)
        {
            pipelines.Add([.. requests.Skip(taken).Take(_random.Next(1, longest + 1))]);
        }

        return [.. pipelines];
    }

    private Request Next(Kind kind) => kind switch
    {
        Kind.SingleKey => Request.Of(SingleKey()),
        Kind.MultiKey => Request.Of(_commands.Next(CommandGenerator.IsMultiKey)),
        Kind.Transaction => Request.Transaction(Body()),
        Kind.Script => Request.Of(_scripts.Next()),
        Kind.Push => Request.Of(_commands.Next(template => template.Contains("PUSH ") || template.StartsWith("ZADD "))),
        Kind.Blocking => Request.Of(_commands.Next(template => template.Contains("$timeout"))),
        Kind.Listing => Listing(),
        _ => Publishing(),
    };

    private Command SingleKey() => _commands.Next(template => !CommandGenerator.IsMultiKey(template));

    private Request Listing()
    {
        var keys = new Command(["KEYS", $"{_keys.Prefix}*"], _keys.All);
        var size = new Command(["DBSIZE"], _keys.All);
        return _random.Next(5) switch
        {
            0 => Request.Of(keys),
            1 => Request.Of(size),
            2 => Request.Transaction([_commands.Next(_ => true), keys, _commands.Next(_ => true), size]),
            3 => Request.Transaction([_scripts.Next(), keys, _commands.Next(_ => true), size, _scripts.Next()]),
            _ => Request.Of(_scripts.Calling(SingleKey(), keys)),
        };
    }

    private Command[] Body() =>
        [.. Enumerable.Range(0, _random.Next(1, 5)).Select(_ => _random.Chance(0.1) ? _scripts.Next() : _commands.Next(_ => true))];

    private Request[] Watching()
    {
        var watch = Request.Of(_commands.Fill(_random.Pick(["WATCH $1", "WATCH $1", "WATCH $1 $2"]), _random.Pick(_keys.Families)));
        Request[] between = _random.Chance(0.5) ? [Request.Of(SingleKey())] : [];
        return [watch, .. between, Request.Transaction(_random.Chance(0.2) ? WithMessages() : Body(), watch)];
    }

    private Request Publishing() => _random.Next(6) switch
    {
        0 => Request.Of(Publish()),
        1 => Request.Transaction(WithMessages()),
        2 => Request.Of(_scripts.Calling(WithMessages())),
        _ => Request.Of(_scripts.Publishing($"m{++_tags}")),
    };

    // Only commands on one key, which use that key whatever the data is. So it is certain which messages a key orders.
    private Command[] WithMessages() =>
    [
        _commands.Fill("INCR|INCR|GET $1", _random.Pick(_keys.Counters)),
        Publish(),
        .. Enumerable.Range(0, _random.Next(3)).Select(_ => _random.Chance(0.3) ? Publish() : SingleKey()),
    ];

    private Command Publish() => Command.Parse($"PUBLISH {_keys.Channel} m{++_tags}");
}
