using Holdfast.Api;
using Holdfast.Keyspace.Tests.Support;
using Holdfast.Primitives;
using Holdfast.Search;
using static Holdfast.Keyspace.Tests.Indexes.IndexedPartitions;

namespace Holdfast.Keyspace.Tests.Indexes;

/// <summary>Applies the same random changes to indexed keyspaces and to a model.</summary>
internal sealed class IndexWorld : IDisposable
{
    private static readonly string[] Names = ["tag", "n", "text", "plain", "geo", "l2", "ip"];

    private static readonly string[] Types =
    [
        "TAG INDEXEMPTY INDEXMISSING", "NUMERIC INDEXMISSING", "TEXT SORTABLE INDEXMISSING", "TEXT NOSTEM", "GEO INDEXMISSING",
        $"VECTOR FLAT 6 TYPE FLOAT32 DIM {ModelKey.Dimensions} DISTANCE_METRIC L2",
        $"VECTOR HNSW 6 TYPE FLOAT64 DIM {ModelKey.Dimensions} DISTANCE_METRIC IP",
    ];

    private readonly SortedDictionary<string, ModelKey> _model = new(StringComparer.Ordinal);
    private readonly SeededRandom _random;
    private readonly bool _isJson;
    private readonly int _keys;
    private ulong _timeMs = 1;

    public IndexWorld(ulong seed, KeyType type, int keys, int partitions, int sliceSteps)
    {
        (_random, _isJson, _keys) = (new SeededRandom(seed), type == KeyType.Json, keys);
        Queries = new RandomQueries(_random, keys, _isJson);
        IEnumerable<string> schema = Names.Zip(Types, (name, options) => $"{(_isJson ? "$." : "")}{name} AS {name} {options}");
        Partitions = new IndexedPartitions($"ON {type} PREFIX 2 a: c: SCHEMA {string.Join(' ', schema)}", partitions, sliceSteps);
        Partitions.ApplyToAll(Command.Advance(_timeMs, 0));
    }

    public IndexedPartitions Partitions { get; }

    public RandomQueries Queries { get; }

    /// <summary>Whether partitions hold unequal ranges of keys, so that a page comes mostly from one of them.</summary>
    public bool IsSkewed { get; init; }

    /// <summary>The keys that queries can find, in order.</summary>
    public IEnumerable<KeyValuePair<string, ModelKey>> Indexed =>
        _model.Where(static pair => pair.Key[0] != 'b' && pair.Value["n"] != ModelKey.NotANumber);

    public void Fill()
    {
        for (int number = 0; number < _keys; number++)
        {
            Write(PartitionOf(number), KeyOf(number));
        }
    }

    public void Flush()
    {
        _model.Clear();
        Partitions.ApplyToAll(Command.Flush());
        Assert.All(Partitions.States, static state => Assert.Empty(state.Indexes.Catalog.Entries));
        Partitions.Store(Partitions.Catalog);
    }

    public void DropAndCreate()
    {
        Partitions.Store(IndexCatalog.Empty);
        Array.ForEach(Partitions.States, static state => state.Indexes.RunSlice());
        Partitions.Store(Partitions.Catalog);
    }

    public void Change()
    {
        (int number, int other) = (_random.Next(_keys), _random.Next(_keys));
        (int partition, string key, string name) = (PartitionOf(number), KeyOf(number), Names[_random.Next(Names.Length)]);
        ulong lifetimeMs = (ulong)_random.Next(1, 30);
        Partitions.States[partition].CompactFor(50_000);
        switch (_model.TryGetValue(key, out ModelKey? stored) ? _random.Next(14) : -1)
        {
            case 0:
                Apply(partition, Command.Delete(default, Bytes(key)));
                _model.Remove(key);
                break;
            case 1:
                bool persists = stored!.DeadlineMs != ulong.MaxValue && _random.Chance(0.5);
                Apply(partition, Command.Expire(default, Bytes(key), persists ? Lifetime.None : Lifetime.After(lifetimeMs)));
                stored.DeadlineMs = persists ? ulong.MaxValue : _timeMs + lifetimeMs;
                break;
            case 2 or 3 when !_isJson && stored![name] is { } value:
                Apply(partition, Call(Function.HPExpire, key, $"{lifetimeMs}", "FIELDS", "1", name));
                stored.Fields[name] = (value, _timeMs + lifetimeMs);
                break;
            case 4:
                Apply(partition, Call(_isJson ? Function.JsonDel : Function.HDel, key, _isJson ? $"$.{name}" : name));
                stored!.Fields.Remove(name);
                break;
            case 5 or 6 when PartitionOf(other) == partition && other != number:
                ApplyBatch(partition, ApplyStatus.Applied, batch => batch.Add(Rename(key, KeyOf(other))));
                _model.Remove(key);
                _model[KeyOf(other)] = stored!;
                break;
            case 7:
                ApplyBatch(partition, ApplyStatus.ConditionFailed, batch =>
                {
                    batch.Add(SetField(key, name, Queries.NextValue(name)));
                    batch.Add(_random.Chance(0.5) ? Rename(key, "a:undone") : Command.Delete(default, Bytes(key)));
                    batch.Add(Command.Check(default, Bytes(key), Condition.Present));
                });
                break;
            case 8:
                // Most expired keys and fields stay stored.
                Partitions.ApplyToAll(Command.Advance(_timeMs += (ulong)_random.Next(8), _random.Chance(0.2) ? 2U : 0));
                RemoveExpired();
                break;
            case 9:
                Partitions.States[partition].Indexes.RunSlice();
                Partitions.States[partition].Reclaim(long.MaxValue);
                break;
            case 10:
                Apply(partition, Command.Put(default, Bytes(key), "a string"u8));
                _model.Remove(key);
                break;
            case 11 or 12:
                stored!.Fields[name] = (Queries.NextValue(name), ulong.MaxValue);
                Apply(partition, SetField(key, name, stored[name]!));
                break;
            default:
                Write(partition, key);
                break;
        }
    }

    public void Dispose() => Partitions.Dispose();

    private static Command Rename(string key, string target) => Command.Rename(default, Bytes(key), default, Bytes(target));

    private static string KeyOf(int number) => $"{"aaaabac"[number % 7]}:{number:D3}";

    private int PartitionOf(int number) =>
        IsSkewed ? number * number * Partitions.States.Length / (_keys * _keys) : number % Partitions.States.Length;

    private Command SetField(string key, string name, string value) => _isJson
        ? Call(Function.JsonSet, key, $"$.{name}", ModelKey.ToJson(name, value))
        : Call(Function.HSet, key, name, ModelKey.ToHashValue(name, value));

    private void Write(int partition, string key)
    {
        if (_model.TryAdd(key, new ModelKey()))
        {
            Partitions.Apply(partition, Command.Delete(default, Bytes(key)));
        }
        else if (_isJson)
        {
            _model[key].Fields.Clear();
        }

        // Large hashes and documents are stored as trees.
        int padding = _random.Chance(0.04) ? _random.Next(50, 700) : 1;
        (string Name, string Value)[] fields =
        [
            .. Names.Where(_ => _random.Chance(0.85)).Select(name => (name, Queries.NextValue(name))),
            .. Enumerable.Range(0, padding).Select(static i => ($"other{i}", "not in the schema")),
        ];
        Array.ForEach(fields[..^(padding - 1)], one => _model[key].Fields[one.Name] = (one.Value, ulong.MaxValue));
        IEnumerable<string> members = fields.Select(static one => $"\"{one.Name}\":{ModelKey.ToJson(one.Name, one.Value)}");
        IEnumerable<string> pairs = fields.SelectMany(static one => new[] { one.Name, ModelKey.ToHashValue(one.Name, one.Value) });
        Apply(partition, _isJson
            ? Call(Function.JsonSet, key, "$", $"{{{string.Join(',', members)}}}")
            : Call(Function.HSet, [key, .. pairs]));
    }

    private void RemoveExpired()
    {
        foreach ((string key, ModelKey stored) in _model.ToArray())
        {
            foreach (string name in stored.Fields.Where(one => one.Value.DeadlineMs <= _timeMs).Select(static one => one.Key))
            {
                stored.Fields.Remove(name);
            }

            if (stored.DeadlineMs <= _timeMs)
            {
                _model.Remove(key);
            }
        }
    }

    private void Apply(int partition, in Command command) => Assert.Equal(ApplyStatus.Applied, Partitions.Apply(partition, command));

    private void ApplyBatch(int partition, ApplyStatus expected, Action<StoredBatch> add)
    {
        var batch = new StoredBatch(BatchMode.Atomic);
        add(batch);
        Assert.Equal(expected, Partitions.Apply(partition, batch.ToCommand()));
    }
}
