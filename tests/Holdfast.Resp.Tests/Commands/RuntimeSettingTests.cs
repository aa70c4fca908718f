using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Resp.Settings;
using Holdfast.Resp.Tests.Fakes;

namespace Holdfast.Resp.Tests.Commands;

public sealed class RuntimeSettingTests
{
    private const string Events = SharedSettings.KeyspaceEvents;

    [Fact]
    public void Notifications_are_stored_in_the_cluster()
    {
        FakeNode node = new();
        using FakeConnection client = node.Connect();

        Assert.Equal("+OK\r\n", client.Call("CONFIG", "SET", Events, "Eg", "slowlog-max-len", "7"));

        Assert.Equal("gE", node.Gate.Settings.Values.GetValueOrDefault(Events));
        Assert.Equal(("gE", "7"), (Get(client, Events), Get(client, "slowlog-max-len")));
    }

    [Theory]
    [InlineData("maxmemory", "2mb", "2097152")]
    [InlineData("maxmemory-policy", "ALLKEYS-LFU", "allkeys-lfu")]
    [InlineData("maxmemory-samples", "10", "10")]
    [InlineData("keyspace-event-names", "Legacy", "legacy")]
    [InlineData("stream-idmp-duration", "7", "7")]
    [InlineData("stream-idmp-maxsize", "7", "7")]
    [InlineData("stream-node-max-bytes", "1k", "1000")]
    [InlineData("stream-node-max-entries", "7", "7")]
    [InlineData("timeout", "7", "7")]
    [InlineData("tracking-table-max-keys", "7", "7")]
    [InlineData("hash-max-listpack-entries", "7", "7")]
    [InlineData("list-max-listpack-size", "-5", "-5")]
    public void A_setting_of_the_service_is_stored_in_the_cluster_until_it_is_unset(string name, string text, string stored)
    {
        (FakeNode node, FakeNode other) = (NodeAt(FeatureLevels.ServiceSettings), new());
        using FakeConnection client = node.Connect(), reader = other.Connect();
        string before = Get(client, name);

        Assert.Equal("+OK\r\n", client.Call("CONFIG", "SET", name, text));
        other.Gate.Settings = node.Gate.Settings;
        Assert.Equal(stored, Get(reader, name));
        Assert.Equal(FeatureLevels.ServiceSettings, SharedSettings.LevelOf(name, stored));

        Assert.Equal("+OK\r\n", client.Call("CONFIG", "SET", name, "default"));
        Assert.Equal(before, Get(client, name));
    }

    [Fact]
    public void The_cluster_can_store_every_encoding_setting() =>
        Assert.All(EncodingLimit.All, static limit => Assert.Equal(FeatureLevels.ServiceSettings, SharedSettings.LevelOf(limit.Name)));

    [Fact]
    public void An_encoding_setting_is_accepted_during_an_upgrade_and_keeps_its_value()
    {
        using FakeConnection client = NodeAt(FeatureLevels.ServiceSettings - 1).Connect();

        Assert.Equal("+OK\r\n", client.Call("CONFIG", "SET", "zset-max-ziplist-entries", "7"));
        Assert.Equal("128", Get(client, "zset-max-ziplist-entries"));
    }

    [Fact]
    public void A_value_that_another_node_stored_overrides_the_configured_one()
    {
        var node = new FakeNode();
        using FakeConnection client = node.Connect();
        new RuntimeSettings(node.Server, save: null).Plan(Events, "KEA")();
        Assert.Equal("AKE", Get(client, Events));

        node.Gate.Settings = new(1, new Dictionary<string, string> { [Events] = "" });

        Assert.Equal("", Get(client, Events));
    }

    [Fact]
    public void No_local_setting_changes_if_the_cluster_refuses_its_part()
    {
        FakeNode node = new();
        using FakeConnection client = node.Connect();
        node.Gate.Fails = (_, _) => new Fault(FaultCode.Timeout, Outcome.NotApplied, "no leader");

        Assert.StartsWith("-", client.Call("CONFIG", "SET", "slowlog-max-len", "7", Events, "KEA"), StringComparison.Ordinal);

        Assert.Equal("128", Get(client, "slowlog-max-len"));
    }

    [Theory]
    [InlineData("50", "7")]
    [InlineData("60", "60")]
    public void A_saved_value_applies_after_a_restart_unless_the_configured_value_has_changed(string configuredLater, string expected)
    {
        IReadOnlyList<SavedSetting> saved = [];
        FakeNode first = Start("50", [], settings => saved = settings);
        using FakeConnection client = first.Connect();
        client.Call("CONFIG", "SET", "slowlog-max-len", "7");
        Assert.Equal("", client.Call("CONFIG", "REWRITE"));
        first.Worker.RunAll();
        Assert.Equal("+OK\r\n", client.Take());
        Assert.Equal([new SavedSetting("slowlog-max-len", "7", "50")], saved);

        using FakeConnection later = Start(configuredLater, saved, _ => { }).Connect();

        Assert.Equal(expected, Get(later, "slowlog-max-len"));
    }

    [Fact]
    public void A_rewrite_that_cannot_write_its_file_reports_the_cause()
    {
        FakeNode node = Start("50", [], _ => throw new IOException("No space left on device"));
        using FakeConnection client = node.Connect();
        client.Call("CONFIG", "REWRITE");
        node.Worker.RunAll();
        Assert.Equal("-ERR Rewriting config file: No space left on device\r\n", client.Take());
    }

    private static FakeNode Start(string slowLogLength, IReadOnlyList<SavedSetting> saved, Action<IReadOnlyList<SavedSetting>> save)
    {
        var node = new FakeNode();
        RuntimeSettings settings = node.Server.RuntimeSettings = new RuntimeSettings(node.Server, save);
        settings.Plan("slowlog-max-len", slowLogLength)();
        settings.Restore(saved);
        return node;
    }

    private static FakeNode NodeAt(uint level)
    {
        var cluster = new FakeCluster();
        cluster.Current = cluster.Current with { FeatureLevel = new FeatureLevelView(level, level, []) };
        return new FakeNode(cluster: cluster);
    }

    private static string Get(FakeConnection client, string name) => client.Call("CONFIG", "GET", name).Split("\r\n")[4];
}
