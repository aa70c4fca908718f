using Holdfast.Api;
using Holdfast.Runtime.Data.Requests;
using Holdfast.Runtime.Tests.Fakes;

namespace Holdfast.Runtime.Tests.Data.Requests;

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

        for (int turn = 0; turn < 4; turn++)
        {
            _router.Postponed.BeginTurn();
        }

        Assert.Equal(order, string.Join(' ', source.Answered));
    }

    /// <summary>Each read uses up a turn.</summary>
    private sealed class Source(int replyBytes) : IReadSource
    {
        public List<byte> Answered { get; } = [];

        public void Answer(in PendingRequest read)
        {
            Answered.Add((byte)read.Id);
            PostponedReads.NoteReply(read.Session, read.Decode(), replyBytes);
            read.Session.CountWork(int.MaxValue);
            read.Release();
        }
    }
}
