using Holdfast.Api;
using Holdfast.Runtime.Tests.Fakes;

namespace Holdfast.Runtime.Tests.Data.Transactions;

public sealed class LateRetryTests
{
    [Fact]
    public void A_retry_that_is_sent_within_ten_minutes_is_not_applied_again_if_it_is_decided_later()
    {
        using var scene = new SpreadScene(nodes: 1);
        (TestCluster cluster, string home, string other) = (scene.Cluster, SpreadScene.KeyIn(1), SpreadScene.KeyIn(2));
        long endMs = cluster.NowMs + 600_000;
        Assert.Equal(FaultCode.None, scene.Client.Wait(Increment()).Fault);
        cluster.StepMicros = 200_000;
        cluster.Until(() => cluster.NowMs >= endMs - 400);
        cluster.StepMicros = 1_000;

        cluster[0].DiskHangs = true;
        BatchSink retry = Increment();
        cluster.Until(() => cluster.NowMs >= endMs + 100);
        cluster[0].DiskHangs = false;

        Assert.Equal(FaultCode.None, scene.Client.Wait(retry).Fault);
        Assert.Equal(("1", "1"), (scene.Client.Get(0, home), scene.Client.Get(0, other)));

        BatchSink Increment() => scene.Client.Add(Operation.Increment, home).Add(Operation.Increment, other).Begin(0, home, token: "once");
    }
}
