using Holdfast.Runtime.Tests.Fakes;

namespace Holdfast.Runtime.Tests.Data.Drafts;

public sealed class ScriptKeyUseTests : IDisposable
{
    private readonly SpreadScene _scene = new();

    public void Dispose() => _scene.Dispose();

    [Fact]
    public void A_script_gets_the_idle_time_that_the_leader_has_wherever_it_runs()
    {
        TestCluster cluster = _scene.Cluster;
        TestProxy proxy = cluster.StartProxy("proxy:1", join: 0);
        cluster.Until(() => proxy.WaitingFor is null);
        IEngine[] engines = [cluster[0].Engine, cluster[1].Engine, cluster[2].Engine, proxy.Engine];
        _scene.Client.Put("hot", "0");
        for (int i = 0; i < engines.Length; i++)
        {
            _scene.Client.Put($"cold{i}", "0");
            _scene.Client.Put($"written{i}", "0");
        }

        cluster.Steps(4_100);
        Assert.Equal("0", _scene.Client.Get(0, "hot"));

        for (int i = 0; i < engines.Length; i++)
        {
            Assert.InRange(Run(engines[i], "~hot"), 0, 1);
            Assert.InRange(Run(engines[i], $"~cold{i} ?cold{i}"), 3, 6);
            Assert.Equal(1, Run(engines[i], $"+written{i} ~written{i}"));
            Assert.Equal(1, Run(engines[i], $"+new{i} ~new{i}"));
        }
    }

    private long Run(IEngine engine, string text)
    {
        var sink = new RecordingSink();
        CountingScript script = CountingScript.Parse(new CountingLoader(), [text]);
        Assert.True(engine.Open(sink).TryRun(1, script, [], timeoutMs: 0));
        _scene.Cluster.Until(() => sink.Replies.Count == 1);
        Assert.True(sink.Replies[0].IsDone, sink.Replies[0].Payload);
        return script.Result;
    }
}
