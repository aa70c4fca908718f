using Holdfast.Api;
using Holdfast.Runtime.Data.Backpressure;
using Holdfast.Runtime.Data.Requests;
using Holdfast.Runtime.Tests.Fakes;

namespace Holdfast.Runtime.Tests.Data.Backpressure;

public sealed class PostponedReadsTests
{
    private readonly RecordingRouter _router = new();

    [Theory]
    [InlineData(true, 0UL, 1 << 20, "1 4 5 2 3")]
    [InlineData(true, 0UL, 100_000, "1 2 3 4 5")]
    [InlineData(true, 7UL, 1 << 20, "1 2 3 4 5")]
    [InlineData(false, 0UL, 1 << 20, "1 2 3 4 5")]
    public void Reads_pass_only_the_long_parts_that_a_node_forwards_without_order(bool isForwarder, ulong tag, int bytes, string order)
    {
        var session = new EngineSession(_router, new RecordingSink(), isForwarder);
        var source = new Source(bytes);
        for (ulong number = 1; number <= 5; number++)
        {
            Request read = number <= 3
                ? new Request { Operation = Operation.ReadBatch, Id = (tag << ClientKey.TagShift) | number }
                : new Request { Operation = Operation.Get, Key = "key"u8, Id = (7UL << ClientKey.TagShift) | number };
            session.Answer(source, PendingRequest.Of(session, read, long.MaxValue));
        }

        for (int turn = 0; turn < 20; turn++)
        {
            _router.Postponed.BeginTurn(nowMicros: 0);
        }

        Assert.Equal(order, string.Join(' ', source.Answered));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_read_that_arrives_after_a_long_part_is_answered_in_a_turn_without_parts(bool isForwarder)
    {
        var parts = new EngineSession(_router, new RecordingSink(), isForwarder) { IsOfTransactions = !isForwarder };
        EngineSession client = isForwarder ? parts : new EngineSession(_router, new RecordingSink(), isForwarder: false);
        var source = new Source(1 << 20, onlyPartsUseTurn: true);
        parts.Answer(source, PendingRequest.Of(parts, new Request { Operation = Operation.ReadBatch, Id = 1 }, long.MaxValue));
        parts.Answer(source, PendingRequest.Of(parts, new Request { Operation = Operation.ReadBatch, Id = 2 }, long.MaxValue));

        _router.Postponed.BeginTurn(nowMicros: 0);
        client.Answer(source, PendingRequest.Of(client, new Request { Operation = Operation.Get, Key = "key"u8, Id = 3 }, long.MaxValue));
        _router.Postponed.BeginTurn(nowMicros: 0);
        Assert.Equal([1, 3], source.Answered);

        // The parts need no input to continue.
        while (_router.Postponed.WaitForTurn)
        {
            _router.Postponed.BeginTurn(nowMicros: 0);
        }

        Assert.Equal([1, 3, 2], source.Answered);
    }

    [Theory]
    [InlineData(10_000, 0)]
    [InlineData(60_000, 30_000)]
    [InlineData(400_000, 50_000)]
    public void Long_reads_rest_after_a_slow_turn(long turnMicros, long restMicros)
    {
        var session = new EngineSession(_router, new RecordingSink(), isForwarder: true);
        var source = new Source(60 << 20);
        session.Answer(source, PendingRequest.Of(session, new Request { Operation = Operation.Get, Key = "k"u8, Id = 1 }, long.MaxValue));
        session.Answer(source, PendingRequest.Of(session, new Request { Operation = Operation.Get, Key = "k"u8, Id = 2 }, long.MaxValue));

        long nowMicros = turnMicros - 1_000;
        while (source.Answered.Count < 2 && nowMicros < 1_000_000)
        {
            _router.Postponed.BeginTurn(nowMicros += 1_000);
        }

        Assert.Equal(turnMicros + restMicros, nowMicros);
    }

    /// <summary>Each read uses up a turn, or only each part.</summary>
    private sealed class Source(int replyBytes, bool onlyPartsUseTurn = false) : IReadSource
    {
        public List<byte> Answered { get; } = [];

        public void Answer(in PendingRequest read)
        {
            Answered.Add((byte)read.Id);
            PostponedReads.NoteReply(read.Session, read.Decode(), replyBytes);
            read.Session.CountWork(onlyPartsUseTurn && read.Operation != Operation.ReadBatch ? 0 : int.MaxValue);
            read.Release();
        }
    }
}
