using Holdfast.Api;
using Holdfast.Resp.PubSub;
using Holdfast.Resp.Tests.Fakes;

namespace Holdfast.Resp.Tests.Commands;

public sealed class MemorySettingTests
{
    private const string Failed = "-ERR CONFIG SET failed (possibly related to argument ";

    private readonly FakeMemory _memory = new();

    [Fact]
    public void Info_shows_the_limit_and_the_policy_of_the_node()
    {
        FakeConnection client = new FakeNode(memory: _memory).Connect();
        _memory.MemorySettings = new MemorySettings(2 << 20, EvictionPolicy.AllKeysLfu, 10);

        Assert.Contains("maxmemory:2097152\r\nmaxmemory_human:2.00M\r\nmaxmemory_policy:allkeys-lfu\r\n", client.Call("INFO", "memory"));
        Assert.Contains("used_memory:3145728\r\nused_memory_human:3.00M\r\n", client.Call("INFO", "memory"));
    }

    [Theory]
    [InlineData("maxmemory-policy", "lru", "argument(s) must be one of the following: volatile-lru, ")]
    [InlineData("maxmemory-samples", "0", "argument must be between 1 and 64 inclusive")]
    public void A_value_that_is_refused_changes_none(string name, string value, string why)
    {
        var node = new FakeNode(memory: _memory);
        Assert.StartsWith($"{Failed}'{name}') - {why}", node.Connect().Call("CONFIG", "SET", "maxmemory", "2mb", name, value));
        Assert.Empty(node.Gate.Settings.Values);
    }

    [Fact]
    public void Evicted_keys_are_counted_since_the_statistics_were_reset()
    {
        FakeConnection client = new FakeNode(memory: _memory).Connect();
        _memory.EvictedKeys = 7;
        Assert.Contains("\r\nevicted_keys:7\r\n", client.Call("INFO", "stats"));

        client.Call("CONFIG", "RESETSTAT");
        _memory.EvictedKeys = 9;
        Assert.Contains("\r\nevicted_keys:2\r\n", client.Call("INFO", "stats"));
    }

    [Fact]
    public void An_eviction_has_an_event_of_its_own() =>
        Assert.Equal([KeyEvent.Evicted], RecordedEvents.Of(new ChangeItem { Kind = ChangeKind.Delete, IsEvicted = true }));

    [Theory]
    [InlineData("SUBSCRIBE")]
    [InlineData("PSUBSCRIBE")]
    [InlineData("SSUBSCRIBE")]
    public void The_subscriptions_of_all_clients_must_fit_within_maxmemory(string subscribe)
    {
        const string Refusal = "-OOM command not allowed when used memory > 'maxmemory'.\r\n";
        var node = new FakeNode(memory: _memory);
        _memory.MemorySettings = _memory.MemorySettings with { MaxBytes = 30_000 };
        (string first, string second) = (new string('a', 10_000), new string('b', 10_000));
        using FakeConnection other = node.Connect();
        using (FakeConnection client = node.Connect())
        {
            Assert.Equal(Refusal, client.Call(subscribe, first, second));
            Assert.EndsWith(":1\r\n", client.Call(subscribe, first), StringComparison.Ordinal);
            Assert.EndsWith(":1\r\n", client.Call(subscribe, first), StringComparison.Ordinal);
            Assert.Equal(Refusal, other.Call(subscribe, second));
        }

        Assert.EndsWith(":1\r\n", other.Call(subscribe, second), StringComparison.Ordinal);
    }

    [Fact]
    public void A_library_is_refused_at_the_limit_unless_it_was_queued_before()
    {
        const string Refusal = "-OOM command not allowed when used memory > 'maxmemory'.\r\n";
        const string Library = "#!lua name=l\nredis.register_function('f', function() return 1 end)";
        using FakeConnection client = new FakeNode(memory: _memory).Connect();
        client.Call("MULTI");
        client.Call("FUNCTION", "LOAD", Library);
        _memory.MemorySettings = _memory.MemorySettings with { MaxBytes = 1 };
        Assert.Equal("*1\r\n$1\r\nl\r\n", client.Call("EXEC"));

        Assert.Equal(Refusal, client.Call("FUNCTION", "LOAD", "REPLACE", Library));
        Assert.Equal(Refusal, client.Call("FUNCTION", "RESTORE", "payload"));
        client.Call("MULTI");
        Assert.Equal(Refusal, client.Call("FUNCTION", "LOAD", "REPLACE", Library));
        Assert.StartsWith("-EXECABORT", client.Call("EXEC"), StringComparison.Ordinal);

        _memory.MemorySettings = _memory.MemorySettings with { Policy = EvictionPolicy.AllKeysLru };
        Assert.Equal("$1\r\nl\r\n", client.Call("FUNCTION", "LOAD", "REPLACE", Library));
    }

    [Theory]
    [InlineData(true, 0)]
    [InlineData(false, 5)]
    public void Writes_count_as_unsaved_only_if_the_node_does_not_sync_them(bool syncsWrites, int unsaved)
    {
        using FakeConnection client = new FakeNode(memory: _memory, syncsWrites: syncsWrites).Connect();
        Assert.Contains($"rdb_changes_since_last_save:{unsaved}\r\n", client.Call("INFO", "persistence"), StringComparison.Ordinal);
    }

    private sealed class FakeMemory : IMemoryControl
    {
        public MemorySettings MemorySettings { get; set; }

        public long UsedMemoryBytes => 3 << 20;

        public long EvictedKeys { get; set; }

        public long AppliedWrites => 5;

        public PartitionView Recount(PartitionView partition) => partition;
    }
}
