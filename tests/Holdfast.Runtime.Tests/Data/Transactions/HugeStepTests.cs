using Holdfast.Api;
using Holdfast.Buffers;
using Holdfast.Primitives;
using Holdfast.Runtime.Tests.Fakes;

namespace Holdfast.Runtime.Tests.Data.Transactions;

public sealed class HugeStepTests
{
    [Fact]
    [Trait("Tier", "Extended")]
    public void A_transaction_that_fails_beside_a_huge_prepare_has_no_effect_and_can_be_repeated()
    {
        // With one wave, the guard fails beside the huge prepare, not before it.
        using var cluster = TestCluster.Formed(1, SpreadScene.Partitions, static options => options with { WaveKeys = int.MaxValue });
        cluster.Until(() => cluster[0].Engine.BuildView().FeatureLevel?.Active == FeatureLevels.Newest);
        var client = new BatchClient(cluster);
        (string home, string guard, string large) = (SpreadScene.KeyIn(0), SpreadScene.KeyIn(1), SpreadScene.KeyIn(2));
        string value = new('x', SharedArrays.MinBytes / 24);
        client.Put(guard, "taken");
        client.Put(large, "");

        Assert.Equal(FaultCode.ConditionFailed, Send(RequestFlags.IfAbsent));
        Assert.Empty(client.Get(0, $"{{{large}}}0"));

        Assert.Equal(FaultCode.None, Send(RequestFlags.None));
        Assert.Equal(value, client.Get(0, $"{{{large}}}23"));

        FaultCode Send(RequestFlags condition)
        {
            client.Add(Operation.Put, home, "1").Add(Operation.Put, guard, "1", flags: condition);
            for (int i = 0; i < 24; i++)
            {
                client.Add(Operation.Put, $"{{{large}}}{i}", value);
            }

            FaultCode fault = client.Send(0, home).Fault;
            cluster.Steps(100);
            cluster.Until(() => cluster[0].Engine.OpenTransactions == 0);
            return fault;
        }
    }
}
