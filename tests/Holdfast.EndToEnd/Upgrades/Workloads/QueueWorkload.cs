using System.Collections.Concurrent;
using Holdfast.EndToEnd.Harness;
using Holdfast.Redis;

namespace Holdfast.EndToEnd.Upgrades.Workloads;

/// <summary>
/// A producer and two blocked consumers on two lists in different partitions. The consumers either pop from both lists with BLPOP, or
/// move elements from the first list to the second with BLMOVE.
/// </summary>
internal sealed class QueueWorkload : Workload
{
    private readonly bool _moves;
    private readonly ConcurrentQueue<string> _received = new();
    private (string First, string Second) _lists;
    private int _unknownPops;

    public QueueWorkload(Cluster cluster, bool moves)
        : base(cluster, moves ? "blmove" : "blpop")
    {
        _moves = moves;
        AddClient("producer", PushAsync);
        AddClient("first consumer", PopAsync);
        AddClient("second consumer", PopAsync);
    }

    public override async Task PrepareAsync() => _lists = await FindKeysInTwoPartitionsAsync();

    public override async Task CheckAsync()
    {
        string[] first = await ReadAsync(_lists.First), second = await ReadAsync(_lists.Second);
        if (_moves)
        {
            Writes.Check([.. first, .. second]);
            Assert.Distinct(_received);
            Assert.Empty(_received.Except(second));
        }
        else
        {
            // As in Redis, the element of a pop whose reply was lost is gone.
            Writes.Check([.. first, .. second, .. _received], mayBeMissing: _unknownPops);
        }
    }

    public override string ToString() => $"{base.ToString()}; {_received.Count} received, {_unknownPops} pops with an unknown outcome";

    private async Task<string[]> ReadAsync(string list) =>
        [.. (await RoamingClient.CallUntilDoneAsync(Cluster, "LRANGE", list, 0, -1)).Items.Select(element => element.Text!)];

    private async Task<bool> PushAsync(RoamingClient client)
    {
        string id = Writes.NextId();
        string list = _moves || id[^1] % 2 == 0 ? _lists.First : _lists.Second;
        return Writes.Record(id, (await client.SendAsync([["RPUSH", list, id]])).Outcome);
    }

    private async Task<bool> PopAsync(RoamingClient client)
    {
        (WriteOutcome outcome, RedisReply? reply) = await client.SendAsync(_moves
            ? [["BLMOVE", _lists.First, _lists.Second, "LEFT", "RIGHT", 1]]
            : [["BLPOP", _lists.First, _lists.Second, 1]]);
        if (outcome == WriteOutcome.Unknown)
        {
            Interlocked.Increment(ref _unknownPops);
        }

        if (reply is null or { IsNull: true })
        {
            return false;
        }

        _received.Enqueue(_moves ? reply.Text! : reply.Items[1].Text!);
        return true;
    }
}
