using System.Collections.Concurrent;
using Holdfast.EndToEnd.Harness;
using Holdfast.Redis;

namespace Holdfast.EndToEnd.Upgrades.Workloads;

/// <summary>
/// Two clients compete with transactions or scripts. Each one increments two shared counters and a key that is named after its ID.
/// </summary>
internal sealed class AtomicWorkload : Workload
{
    private const string Script = "return {redis.call('INCR', KEYS[1]), redis.call('INCR', KEYS[2]), redis.call('INCR', KEYS[3])}";

    private readonly bool _isScript;
    private readonly bool _spansPartitions;
    private readonly ConcurrentDictionary<long, string> _idByCount = new();
    private (string First, string Second) _counters;

    public AtomicWorkload(Cluster cluster, bool isScript, bool spansPartitions)
        : base(cluster, $"{(isScript ? "script" : "multi")}-{(spansPartitions ? "spanning" : "local")}")
    {
        _isScript = isScript;
        _spansPartitions = spansPartitions;
        AddClient("first writer", WriteAsync);
        AddClient("second writer", WriteAsync);
    }

    public override async Task PrepareAsync() =>
        _counters = _spansPartitions ? await FindKeysInTwoPartitionsAsync() : (KeyOf("first"), KeyOf("second"));

    public override async Task CheckAsync()
    {
        List<string> applied = [];
        foreach (string[] ids in Writes.Ids.Chunk(500))
        {
            long[] counts = await ReadAsync(ids.Select(KeyOf));
            applied.AddRange(ids.Zip(counts).SelectMany(write => Enumerable.Repeat(write.First, (int)write.Second)));
        }

        Writes.Check(applied);
        long[] totals = await ReadAsync([_counters.First, _counters.Second]);
        Assert.True(
            totals[0] == applied.Count && totals[1] == applied.Count,
            $"{Name}: {applied.Count} writes took effect, but the counters are {totals[0]} and {totals[1]}");
    }

    private string KeyOf(string id) => _spansPartitions ? $"{Name}:{id}" : $"{{{Name}}}{id}";

    private async Task<long[]> ReadAsync(IEnumerable<string> keys)
    {
        RedisReply values = await RoamingClient.CallUntilDoneAsync(Cluster, ["MGET", .. keys.Select(key => (RedisWord)key)]);
        return [.. values.Items.Select(value => value.IsNull ? 0 : value.Number)];
    }

    private async Task<bool> WriteAsync(RoamingClient client)
    {
        string id = Writes.NextId();
        (WriteOutcome outcome, RedisReply? reply) = await client.SendAsync(_isScript
            ? [["EVAL", Script, 3, _counters.First, _counters.Second, KeyOf(id)]]
            : [["MULTI"], ["INCR", _counters.First], ["INCR", _counters.Second], ["INCR", KeyOf(id)], ["EXEC"]]);

        if (reply is not null)
        {
            string[] counts = [.. reply.Items.Select(item => item.Text!)];
            Assert.True(
                counts is [var first, var second, "1"] && first == second,
                $"{Name}: write {id} was not atomic: {string.Join(", ", counts)}");
            Assert.True(_idByCount.TryAdd(reply.Items[0].Number, id), $"{Name}: two writes got the count {counts[0]}");
        }

        return Writes.Record(id, outcome);
    }
}
