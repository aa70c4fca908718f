using System.Text;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Runtime.Tests.Fakes;

namespace Holdfast.Runtime.Tests.Control.Settings;

public sealed class SettingRequestsTests : IDisposable
{
    private readonly TestCluster _cluster = TestCluster.Formed(nodes: 3, partitions: 4);
    private readonly RecordingSink _sink = new();
    private ulong _id;

    public SettingRequestsTests() =>
        _cluster.Until(() => _cluster.Nodes.All(node => node.Engine.BuildView().FeatureLevel?.Active == FeatureLevels.Newest));

    public void Dispose() => _cluster.Dispose();

    [Fact]
    public void All_nodes_have_a_setting_when_its_change_is_acknowledged()
    {
        for (uint id = 0; id < 3; id++)
        {
            Assert.Equal(FaultCode.None, Wait(Submit(_cluster[id].Engine, $"value {id}")));
            Assert.All(_cluster.Nodes, node => Assert.Equal($"value {id}", ValueAt(node.Engine)));
        }
    }

    [Fact]
    public void Concurrent_changes_all_succeed_and_the_nodes_agree()
    {
        ulong[] requests = [.. _cluster.Nodes.Select((node, i) => Submit(node.Engine, $"value {i}"))];
        Assert.All(requests, request => Assert.Equal(FaultCode.None, Wait(request)));
        Assert.NotNull(Assert.Single(_cluster.Nodes.Select(node => ValueAt(node.Engine)).Distinct()));
    }

    [Fact]
    public void A_setting_reaches_a_later_proxy_and_survives_a_crash_of_all_nodes()
    {
        Wait(Submit(_cluster[1].Engine, "KEA"));
        TestProxy proxy = _cluster.StartProxy("proxy:1", join: 0);
        _cluster.Until(() => proxy.WaitingFor is null && ValueAt(proxy.Engine) == "KEA");
        Assert.Equal(FaultCode.None, Wait(Submit(proxy.Engine, "Ex")));

        uint[] ids = [0, 1, 2];
        Array.ForEach(ids, id => _cluster.Crash(id));
        Array.ForEach(ids, id => _cluster.Restart(id));

        _cluster.Until(() => _cluster.Nodes.All(node => ValueAt(node.Engine) == "Ex"));
    }

    [Fact]
    public void Nodes_and_proxies_know_that_their_cluster_is_new()
    {
        TestProxy proxy = _cluster.StartProxy("proxy:1", join: 0);
        _cluster.Until(() => proxy.Engine.PartitionCount > 0);
        Assert.Equal(FeatureLevels.Newest, proxy.Engine.FoundingLevel);
        Assert.All(_cluster.Nodes, node => Assert.Equal(FeatureLevels.Newest, node.Engine.FoundingLevel));
    }

    [Fact]
    public void A_restarted_node_serves_only_when_it_knows_the_text_of_lua_numbers()
    {
        Assert.Equal(FaultCode.BadRequest, Wait(Submit(_cluster[0].Engine, "other", SharedSettings.LuaNumberText)));
        Assert.Equal(FaultCode.None, Wait(Submit(_cluster[0].Engine, SharedSettings.LegacyNumbers, SharedSettings.LuaNumberText)));
        uint[] ids = [0, 1, 2];
        Array.ForEach(ids, id => _cluster.Crash(id));
        Array.ForEach(ids, id => _cluster.Restart(id));

        _cluster.Until(() =>
        {
            IEngine[] serving = [.. _cluster.Nodes.Select(node => node.Engine).Where(engine => engine.PartitionCount > 0)];
            Assert.All(serving, engine => Assert.Contains(SharedSettings.LuaNumberText, engine.Settings.Values));
            return serving.Length == ids.Length;
        });
    }

    [Fact]
    public void A_stored_memory_limit_overrides_that_of_every_node_until_it_is_unset()
    {
        long own = _cluster[1].Engine.MemorySettings.MaxBytes;
        Assert.Equal(FaultCode.BadRequest, Wait(Submit(_cluster[0].Engine, "-1", SharedSettings.MaxMemory)));
        Assert.Equal(FaultCode.None, Wait(Submit(_cluster[0].Engine, "8000000", SharedSettings.MaxMemory)));
        Assert.All(_cluster.Nodes, node => Assert.Equal(8_000_000, node.Engine.MemorySettings.MaxBytes));

        _cluster.Crash(1);
        _cluster.Restart(1);
        _cluster.Until(() => _cluster[1].Engine.MemorySettings.MaxBytes == 8_000_000);

        Assert.Equal(FaultCode.None, Wait(Submit(_cluster[0].Engine, SharedSettings.Unset, SharedSettings.MaxMemory)));
        _cluster.Until(() => _cluster.Nodes.All(node => node.Engine.MemorySettings.MaxBytes == own));
    }

    [Fact]
    public void An_unknown_setting_is_refused() => Assert.Equal(FaultCode.BadRequest, Wait(Submit(_cluster[0].Engine, "1", "other")));

    private static string? ValueAt(IEngine engine) => engine.Settings.Values.GetValueOrDefault(SharedSettings.KeyspaceEvents);

    private FaultCode Wait(ulong request)
    {
        _cluster.Until(() => _sink.Find(request) is not null);
        return _sink.Find(request)!.Fault;
    }

    private ulong Submit(IEngine engine, string value, string name = SharedSettings.KeyspaceEvents)
    {
        engine.Open(_sink).Submit(Fakes.Requests.Encode(new Request
        {
            Id = ++_id,
            Operation = Operation.SetSetting,
            Key = Encoding.UTF8.GetBytes(name),
            Value = Encoding.UTF8.GetBytes(value),
        }));
        return _id;
    }
}
