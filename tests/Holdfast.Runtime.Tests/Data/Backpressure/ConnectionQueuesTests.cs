using Holdfast.Api;
using Holdfast.Runtime.Data.Backpressure;
using Holdfast.Runtime.Data.Requests;
using Holdfast.Runtime.Tests.Fakes;

namespace Holdfast.Runtime.Tests.Data.Backpressure;

public sealed class ConnectionQueuesTests
{
    private readonly RecordingRouter _router = new();
    private readonly Source _source = new();

    [Fact]
    public void Connections_take_turns_and_each_keeps_its_order()
    {
        Read(Open(isForwarder: false), 1, 2, 3, 4);
        Read(Open(isForwarder: false), 11, 12);

        while (_router.Replies.HasWork)
        {
            _router.Replies.BeginTurn();
        }

        Assert.Equal([1, 2, 11, 3, 12, 4], _source.Answered);
        Assert.Equal(0, _router.Replies.Count);
    }

    [Fact]
    public void A_write_forces_only_the_reads_of_its_own_client()
    {
        const ulong One = 1UL << ClientKey.TagShift;
        const ulong Other = 2UL << ClientKey.TagShift;
        EngineSession node = Open(isForwarder: true);
        Read(node, Other | 1, Other | 2, One | 3, Other | 4, One | 5);

        node.AnswerBeforeWrite(One | 6, _source);

        Assert.Equal([1, 3, 5], _source.Answered);
        Assert.Equal((false, true), (node.HasReadsBefore(One | 6, _source), node.HasReadsBefore(Other | 7, _source)));
    }

    private EngineSession Open(bool isForwarder) => new(_router, new RecordingSink(), isForwarder);

    private void Read(EngineSession session, params ulong[] ids)
    {
        foreach (ulong id in ids)
        {
            Request read = new() { Operation = Operation.Get, Key = "key"u8, Id = id };
            session.Answer(_source, PendingRequest.Of(session, read, long.MaxValue));
        }
    }

    /// <summary>Each read uses up a turn.</summary>
    private sealed class Source : IReadSource
    {
        public List<byte> Answered { get; } = [];

        public bool IsBlocked(in PendingRequest read) => false;

        public void Answer(in PendingRequest read)
        {
            Answered.Add((byte)read.Id);
            read.Session.CountWork(int.MaxValue);
            read.Release();
        }
    }
}
