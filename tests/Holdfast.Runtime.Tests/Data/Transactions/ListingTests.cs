using System.Text;
using Holdfast.Api;
using Holdfast.Keyspace;
using Holdfast.Redis;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Tests.Fakes;

namespace Holdfast.Runtime.Tests.Data.Transactions;

/// <summary>A batch with listings has its whole reply before it commits.</summary>
public sealed class ListingTests : IDisposable
{
    private const int Keys = 12;
    private const int MaxMemoryBytes = 8 << 20;

    private static readonly ListingQuery AllKeys = new(ListingKind.Keys, Database: 0) { MaxKeys = 100, MaxBytes = 1 << 20 };
    private static readonly ListingQuery Count = new(ListingKind.Count, Database: 0);

    private readonly TestCluster _cluster =
        TestCluster.Formed(nodes: 3, partitions: 4, static options => options with { MaxMemoryBytes = MaxMemoryBytes });

    private readonly BatchClient _client;

    public ListingTests() => _client = new BatchClient(_cluster);

    public void Dispose() => _cluster.Dispose();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_listing_shows_deleted_values_that_a_snapshot_could_not_keep(bool flushes)
    {
        Fill(new string('x', (MaxMemoryBytes / 8 / 4) + 1));

        AssertListed(ListAndDelete(node: 1, flushes));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void The_reply_survives_a_crash_of_the_coordinator_between_commit_and_reply(bool flushes)
    {
        _cluster.Steps(1_100);
        Fill("1");
        uint coordinator = _cluster.LeaderOf(0)!.Value;
        uint other = (coordinator + 1) % 3;
        KeyspaceState home = StatesOf(coordinator).First();
        Assert.NotEqual(0, home.Count);

        BatchSink sink = ListAndDelete(other, flushes);
        _cluster.Until(() => home.Count == 0);
        Assert.Null(sink.Reply);
        _cluster.Crash(coordinator);

        AssertListed(sink);
        _cluster.Until(() => StatesOf(other).All(static state => state is { Count: 0, Locks.IsEmpty: true }));
    }

    [Fact]
    public void Listings_show_concurrent_moves_whole()
    {
        Fill("1");
        BatchSink[] moves =
        [
            .. Enumerable.Range(0, 2 * Keys).Select(i => i % 2 == 0
                ? _client.Add(Operation.Delete, $"k{i / 2}").Add(Operation.Put, $"moved{i}", "1").Begin((uint)i % 3, $"k{i / 2}")
                : _client.Add(AllKeys.ToRequest()).Add(Count.ToRequest()).Begin((uint)i % 3, $"k{i / 2}")),
        ];

        Assert.All(moves, sink => Assert.Equal(FaultCode.None, _client.Wait(sink).Fault));
        IEnumerable<BatchReplyItem> listings = moves.Where(static (_, i) => i % 2 == 1).SelectMany(static sink => sink.Reply!.Items);
        Assert.All(listings, static listing => Assert.Equal(Keys, listing.Number));
    }

    [Theory]
    [InlineData(0, 50, null)]
    [InlineData(30, 200, 80)]
    [InlineData(60, 50, 50)]
    [InlineData(60, 49, null)]
    public void A_listing_of_a_large_partition_shows_the_earlier_operations(int deleted, int maxKeys, int? listed)
    {
        using var cluster = TestCluster.Formed(nodes: 3, partitions: 2, static options => options with { SliceSteps = 40 });
        var client = new BatchClient(cluster);
        foreach (int i in Enumerable.Range(0, 100))
        {
            client.Add(Operation.Put, $"{{a}}{i:D3}", "1").Add(Operation.Put, $"{{a}}{i:D3}-other", "1");
        }

        client.Send(0, "{a}000");
        foreach (int i in Enumerable.Range(0, deleted))
        {
            client.Add(Operation.Delete, $"{{a}}{i:D3}");
        }

        // Ten keys are added, before and behind the point where the listing reaches its limit. One is deleted and added again.
        client.Add(Operation.Delete, "{a}061").Add(Operation.Put, "{a}061", "2").Add(Operation.Put, "{a}062", "2");
        foreach (int i in Enumerable.Range(0, 10))
        {
            client.Add(Operation.Put, $"{{a}}0{i}x", "1");
        }

        ListingQuery query = AllKeys with { Pattern = "*[0-9x]"u8.ToArray(), MaxKeys = maxKeys };
        BatchReply reply = client.Add(query.ToRequest()).Send(0, "{a}000");

        Assert.Equal(listed is null ? FaultCode.ValueTooLarge : FaultCode.None, reply.Fault);
        Assert.Equal(listed, (int?)reply.Items.LastOrDefault()?.Number);
    }

    [Fact]
    public void A_malformed_listing_is_refused() =>
        Assert.Equal(FaultCode.BadRequest, _client.Add(Operation.Listing, "", "nonsense").Send(0, "").Fault);

    /// <summary>Disks hold these bytes: never change the expectation.</summary>
    [Fact]
    public void The_bytes_of_a_stored_listing_are_frozen()
    {
        var query = new ListingQuery(ListingKind.Scan, Database: 2)
        {
            Type = KeyType.String,
            Position = 5,
            MaxKeys = 6,
            MaxBytes = 7,
            Pattern = [(byte)'a'],
            Partitions = [8],
        };
        Command command = Command.Listing(query.ToRequest().Value);
        byte[] stored = new byte[CommandCodec.SizeOf(command)];
        CommandCodec.Encode(command, stored);

        Assert.Equal(
            "011D0000" + "03020100" + "0500000000000000" + "06000000" + "0700000000000000" + "0100000061" + "01000800" + "0100010000002A",
            Convert.ToHexString(stored));
    }

    private IEnumerable<KeyspaceState> StatesOf(uint node) =>
        _cluster[node].Engine.Replicas.OfType<PartitionReplica>()
            .OrderBy(static replica => replica.Group.Partition.Value).Select(static replica => replica.Machine.State);

    private void Fill(string value)
    {
        for (int i = 0; i < Keys; i++)
        {
            _client.Put($"k{i}", value);
        }
    }

    private BatchSink ListAndDelete(uint node, bool flushes)
    {
        _client.Add(AllKeys.ToRequest());
        for (int i = 0; i < (flushes ? 1 : Keys); i++)
        {
            _client.Add(flushes ? Operation.Flush : Operation.Delete, flushes ? "" : $"k{i}");
        }

        return _client.Add(Count.ToRequest()).Begin(node, "", sequential: true);
    }

    private void AssertListed(BatchSink sink)
    {
        BatchReply reply = _client.Wait(sink);
        Assert.Equal((FaultCode.None, 0), (reply.Fault, reply.Items[^1].Number));
        ReadOnlySpan<byte> items = sink.Payload;
        Assert.True(BatchItem.TryRead(ref items, out BatchItem listing));
        List<string> names = [];
        for (ReadOnlySpan<byte> rest = listing.Payload; ListedNames.TryRead(ref rest, out ReadOnlySpan<byte> name);)
        {
            names.Add(Encoding.UTF8.GetString(name));
        }

        Assert.Equal(Enumerable.Range(0, Keys).Select(static i => $"k{i}").Order(), names.Order());
    }
}
