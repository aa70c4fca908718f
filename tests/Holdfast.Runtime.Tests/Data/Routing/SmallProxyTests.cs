using System.Text;
using Holdfast.Api;
using Holdfast.Buffers;
using Holdfast.Runtime.Tests.Fakes;

namespace Holdfast.Runtime.Tests.Data.Routing;

/// <summary>A proxy that buffers replies of 256 KiB, in front of a large node. The tags a and b are in different partitions.</summary>
public sealed class SmallProxyTests : IDisposable
{
    private static readonly string Element = new('x', 100_000);

    private readonly BufferBudget _budget = new(1 << 20);
    private readonly TestCluster _cluster = TestCluster.Formed(nodes: 1, partitions: 2, segmentBytes: 8 << 20);
    private readonly RecordingSink _sink = new();
    private readonly TestProxy _proxy;
    private readonly CommandClient _client;
    private ulong _sent;

    public SmallProxyTests()
    {
        _proxy = _cluster.StartProxy("proxy:1", join: 0, options => options with { Budget = _budget });
        _client = new CommandClient(_cluster);
        _cluster.Until(() => _proxy.WaitingFor is null);
        _client.Run($"RPush {{a}} {Element} {Element} {Element}", $"RPush {{b}} {Element} {Element} {Element}");
    }

    public void Dispose() => _cluster.Dispose();

    [Theory]
    [InlineData("LPop {a} 3")]
    [InlineData("LRange {a} 0 -1;Delete {a}")]
    [InlineData("LRange {a} 0 -1;Delete {a};Delete {b}")]
    [InlineData("LRange {b} 0 -1;Delete {a};Delete {b}")]
    [InlineData("LPop {a} 2;LPop {b} 2")]
    [InlineData("LMPop {a} {b} LEFT COUNT 3")]
    [InlineData("LRange {a} 0 -1;SUnionStore {a} {b}set")]
    public void A_write_whose_reply_exceeds_the_limit_of_the_proxy_changes_nothing(string commands)
    {
        AssertRefused(Wait(Send(commands)));

        Assert.Equal(["3", "3"], _client.Run("LLen {a}", "LLen {b}"));
    }

    [Theory]
    [InlineData("LPop {a} 2")]
    [InlineData("LPop {a};LPop {b}")]
    [InlineData("LMPop {a} {b} LEFT COUNT 2")]
    [InlineData("LPop {b};Rename {a} {b}2")]
    public void A_write_whose_reply_fits_is_applied(string commands)
    {
        KeptReply reply = Wait(Send(commands));

        Assert.True(reply.IsDone, $"{reply.Fault}");
        Assert.NotEqual(["3", "3"], _client.Run("LLen {a}", "LLen {b}"));
    }

    [Theory]
    [InlineData("{a}")]
    [InlineData("{b}")]
    public void Only_the_member_of_a_merged_round_whose_reply_is_too_long_fails(string list)
    {
        ulong[] others = [.. Enumerable.Range(0, 4).Select(_ => Send("RPush {a}n 1;RPush {b}n 1"))];
        ulong tooLong = Send($"RPush {{a}}n 1;RPush {{b}}n 1;LPop {list} 3");

        AssertRefused(Wait(tooLong));
        Assert.All(others, id => Assert.True(Wait(id).IsDone));
        Assert.Equal(["3", "4", "4"], _client.Run($"LLen {list}", "LLen {a}n", "LLen {b}n"));
    }

    [Fact]
    public void A_string_that_grows_too_long_just_before_it_is_taken_stays()
    {
        _cluster[0].Engine.Open(new RecordingSink())
            .Submit(Fakes.Requests.Put(1, "k", new string('x', (int)_budget.Replies.MaxClientBytes + 1)));

        AssertRefused(Wait(Send(new Request { Operation = Operation.Delete, Flags = RequestFlags.ReturnOld, Key = "k"u8 })));
        AssertRefused(Wait(Send(new Request { Operation = Operation.Put, Flags = RequestFlags.ReturnOld, Key = "k"u8 })));
        Assert.Equal(_budget.Replies.MaxClientBytes + 1, Wait(Send(new Request { Operation = Operation.Measure, Key = "k"u8 })).Number);
    }

    private static void AssertRefused(KeptReply reply)
    {
        Assert.True(StoredErrors.IsOverBudget(Encoding.UTF8.GetBytes(reply.Payload)), reply.Payload);
        Assert.Equal(Outcome.NotApplied, reply.Outcome);
    }

    private ulong Send(string text)
    {
        string[][] commands = [.. text.Split(';').Select(static command => command.Split(' '))];
        if (commands is [[not "LMPop", ..] single])
        {
            return Send(CommandClient.Parse(single));
        }

        var batch = new BatchBuilder();
        Array.ForEach(commands, command => batch.Add(CommandClient.Parse(command)));
        Request request = batch.ToRequest(Encoding.UTF8.GetBytes("{a}"), sequential: true);
        request.Flags |= RequestFlags.WithoutRevisions;
        return Send(request);
    }

    private ulong Send(in Request request)
    {
        _proxy.Engine.Open(_sink).Submit(Fakes.Requests.Encode(request with { Id = ++_sent }));
        return _sent;
    }

    private KeptReply Wait(ulong id)
    {
        _cluster.Until(() => _sink.Find(id) is not null);
        return _sink.Find(id)!;
    }
}
