using System.Collections.Concurrent;
using Holdfast.EndToEnd.Harness;
using Holdfast.Redis;

namespace Holdfast.EndToEnd.Upgrades.Workloads;

/// <summary>A producer appends to a stream, and two blocked members of a consumer group read and acknowledge the entries.</summary>
internal sealed class StreamWorkload : Workload
{
    private const string Group = "workers";
    private const int All = 1_000_000;

    private readonly ConcurrentDictionary<string, string> _added = new(StringComparer.Ordinal);

    /// <summary>The entries that a consumer received, each with the outcome of its XACK.</summary>
    private readonly ConcurrentDictionary<string, WriteOutcome> _delivered = new(StringComparer.Ordinal);
    private int _unknownReads;

    public StreamWorkload(Cluster cluster)
        : base(cluster, "stream")
    {
        AddClient("producer", AddAsync);
        AddClient("first consumer", ConsumeAsync);
        AddClient("second consumer", ConsumeAsync);
    }

    public override Task PrepareAsync() => CallAsync("XGROUP", "CREATE", Name, Group, "0", "MKSTREAM");

    public override async Task CheckAsync()
    {
        Dictionary<string, string> entries = (await CallAsync("XRANGE", Name, "-", "+")).Items
            .ToDictionary(entry => entry.Items[0].Text!, entry => entry.Items[1].Items[1].Text!, StringComparer.Ordinal);
        Writes.Check(entries.Values);
        Assert.Empty(_added.Except(entries));

        string[] pending = await PendingAsync();
        Assert.Empty(pending.Intersect(Delivered(WriteOutcome.Acknowledged)));
        Assert.Empty(Delivered(WriteOutcome.NotApplied).Except(pending));
        Assert.InRange(pending.Except(_delivered.Keys).Count(), 0, _unknownReads);

        // The group has skipped nothing: after a last read, each entry was delivered or is pending.
        await CallAsync("XREADGROUP", "GROUP", Group, "checker", "STREAMS", Name, ">");
        Assert.Empty(entries.Keys.Except(_delivered.Keys).Except(await PendingAsync()));
    }

    public override string ToString() => $"{base.ToString()}; {_delivered.Count} delivered";

    private IEnumerable<string> Delivered(WriteOutcome ack) => _delivered.Where(entry => entry.Value == ack).Select(entry => entry.Key);

    private Task<RedisReply> CallAsync(params RedisWord[] command) => RoamingClient.CallUntilDoneAsync(Cluster, command);

    private async Task<string[]> PendingAsync() =>
        [.. (await CallAsync("XPENDING", Name, Group, "-", "+", All)).Items.Select(entry => entry.Items[0].Text!)];

    private async Task<bool> AddAsync(RoamingClient client)
    {
        string id = Writes.NextId();
        (WriteOutcome outcome, RedisReply? entry) = await client.SendAsync([["XADD", Name, "*", "id", id]]);
        Assert.True(entry is null || _added.TryAdd(entry.Text!, id), $"two entries got the ID {entry?.Text}");
        return Writes.Record(id, outcome);
    }

    private async Task<bool> ConsumeAsync(RoamingClient client)
    {
        (WriteOutcome outcome, RedisReply? streams) =
            await client.SendAsync([["XREADGROUP", "GROUP", Group, client.Name, "COUNT", 1, "BLOCK", 1_000, "STREAMS", Name, ">"]]);
        if (outcome == WriteOutcome.Unknown)
        {
            Interlocked.Increment(ref _unknownReads);
        }

        if (streams is null or { IsNull: true })
        {
            return false;
        }

        string entry = Assert.Single(streams.Items[0].Items[1].Items).Items[0].Text!;
        (outcome, RedisReply? acknowledged) = await client.SendAsync([["XACK", Name, Group, entry]]);
        Assert.True(_delivered.TryAdd(entry, outcome), $"entry {entry} was delivered twice");
        Assert.True(acknowledged is null or { Number: 1 }, $"entry {entry} was delivered, but was not pending");
        return acknowledged is not null;
    }
}
