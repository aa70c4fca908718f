using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Runtime.Tests.Fakes;

namespace Holdfast.Runtime.Tests.Data.Routing;

public sealed class LargeRequestTests
{
    [Theory]
    [InlineData("long key")]
    [InlineData("logged read")]
    [InlineData("empty key")]
    [InlineData("batch")]
    [InlineData("transaction")]
    [InlineData("arguments")]
    [InlineData("keys")]
    public void A_write_may_have_long_keys_and_many_parts(string kind) => Assert.Equal(FaultCode.None, Send(kind).Fault);

    [Fact]
    public void The_stored_position_of_a_range_deletion_is_cut_short()
    {
        using var scene = new SpreadScene(nodes: 1);
        string longKey = "{06S}" + new string('k', Limits.MaxShortKeyBytes);
        Array.ForEach([longKey + "1", longKey + "2", "{06S}z1", "{06S}z2"], key => scene.Client.Put(key, ""));

        BatchReply reply = scene.Client.Exchange(
            0, Fakes.Requests.Encode(new Request { Operation = Operation.Clear, Key = "{06S}"u8, Argument = 1 }));

        Assert.EndsWith(longKey[..Limits.MaxShortKeyBytes], reply.Payload, StringComparison.Ordinal);
    }

    private static BatchReply Send(string kind)
    {
        using var scene = new SpreadScene(nodes: 1);
        string longKey = "{a}" + new string('k', Limits.MaxShortKeyBytes);

        return kind switch
        {
            "long key" => scene.Client.Exchange(0, Fakes.Requests.Put(1, longKey, "v")),
            "logged read" => scene.Client.Add(Operation.Get, longKey).Add(Operation.Put, "{a}").Send(0, "{a}"),
            "empty key" => scene.Client.Exchange(
                0, Fakes.Requests.Encode(new Request { Operation = Operation.Put, Key = KeyDatabase.EmptyKey })),
            "batch" => SendPuts(scene.Client, "{a}"),
            "transaction" => SendPuts(scene.Client, "a"),
            "arguments" => scene.Client.Exchange(0, Call(Function.RPush, keys: 1, 100_001)),
            _ => scene.Client.Exchange(0, Call(Function.SUnionStore, keys: 65_536, arguments: 65_536)),
        };
    }

    private static BatchReply SendPuts(BatchClient client, string prefix)
    {
        for (int i = 0; i <= Limits.MaxSmallBatchOperations; i++)
        {
            client.Add(Operation.Put, $"{prefix}{i}");
        }

        return client.Send(0, $"{prefix}0");
    }

    private static byte[] Call(Function function, int keys, int arguments)
    {
        byte[] body = new byte[CallBody.HeaderBytes + (arguments * CallBodyWriter.SizeOf("k"u8))];
        var writer = new CallBodyWriter(body, function, keys, arguments);
        for (int i = 0; i < arguments; i++)
        {
            writer.Add("k"u8);
        }

        return Fakes.Requests.Encode(new Request { Operation = Operation.Call, Key = "k"u8, Value = body });
    }
}
