using Holdfast.Api;
using Holdfast.Runtime.Tests.Fakes;

namespace Holdfast.Runtime.Tests.Data.Ordering;

/// <summary>Calls whose keys are in several partitions, sent as they are.</summary>
public sealed class SpreadCallTests : IDisposable
{
    // The tags {a} and {b} are in different partitions.
    private readonly TestCluster _cluster = TestCluster.Formed(nodes: 1, partitions: 2);

    public void Dispose() => _cluster.Dispose();

    [Fact]
    public void A_call_that_treats_each_key_separately_has_its_results_in_the_order_of_its_keys()
    {
        Call("MSet {a}1 {b}1 {a}2 {b}1 one lost two three");

        Assert.Equal("*5 three two Null one three", Call("MGet {b}1 {a}2 {b}absent {a}1 {b}1"));
        Assert.Equal("3", Call("Exists {b}1 {a}1 {a}absent {b}1"));
        Assert.Equal("2", Call("Del {a}1 {b}1 {b}1 {b}absent"));
        Assert.Equal("*2 Null two", Call("MGet {b}1 {a}2"));
    }

    [Fact]
    public void A_call_with_data_flow_gets_its_own_result()
    {
        Call("SAdd {a}set x y");
        Call("SAdd {b}set y z");

        Assert.Equal("3", Call("SUnionStore {a}all {a}set {b}set"));
        Assert.Equal("*1 y", Call("SInter {a}set {b}set"));
    }

    [Fact]
    public void A_batch_has_one_result_for_each_divided_call()
    {
        string[] results = new CommandClient(_cluster).Run("MSet {a}1 {b}1 one two", "RPush {b}list x", "MGet {b}1 {a}1", "LLen {b}list");

        Assert.Equal(["1", "*2 two one", "1"], results[1..]);
    }

    [Fact]
    public void A_failed_check_is_named_by_its_place_in_the_batch_as_it_was_sent()
    {
        Call("RPush {b}list x");
        var batch = new BatchBuilder();
        batch.Add(CommandClient.Parse(["Absent", "{a}0"]));
        batch.Add(CommandClient.Parse("MSet {a}1 {b}1 one two".Split(' ')));
        batch.Add(CommandClient.Parse(["Absent", "{b}list"]));

        BatchReply reply = Send(batch.ToRequest("{a}1"u8)).Reply!;

        Assert.Equal((FaultCode.ConditionFailed, 2L), (reply.Fault, reply.Number));
        Assert.Equal("0", Call("Exists {a}1 {b}1"));
    }

    private string Call(string command)
    {
        BatchSink sink = Send(CommandClient.Parse(command.Split(' ')));
        Assert.Equal(FaultCode.None, sink.Reply!.Fault);
        return CommandClient.TextOf(sink.Payload);
    }

    private BatchSink Send(Request request)
    {
        var sink = new BatchSink();
        _cluster[0].Engine.Open(sink).Submit(Fakes.Requests.Encode(request with { Id = 1 }));
        _cluster.Until(() => sink.Reply is not null);
        return sink;
    }
}
