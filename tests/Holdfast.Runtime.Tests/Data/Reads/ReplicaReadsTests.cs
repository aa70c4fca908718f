using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Reads;
using Holdfast.Runtime.Data.Requests;
using Holdfast.Runtime.Tests.Fakes;

namespace Holdfast.Runtime.Tests.Data.Reads;

public sealed class ReplicaReadsTests : IDisposable
{
    private const long Start = 1_000_000_000;
    private const long Ms = 1_000;

    private readonly ReplicaReads _reads = new();
    private readonly EngineSession _session = new(new RecordingRouter(), new RecordingSink(), isForwarder: false);
    private readonly List<PendingRequest> _ready = [];
    private readonly List<PendingRequest> _late = [];
    private ulong _questions;

    public void Dispose() => _session.Dispose();

    [Fact]
    public void One_question_serves_all_reads_that_came_before_it_once_as_much_is_applied()
    {
        Add(1, maxStalenessMs: 0);
        Add(2, maxStalenessMs: 0);
        Assert.Empty(Look(applied: 5, Start));
        Assert.True(Ask());
        Add(3, maxStalenessMs: 0);
        Assert.Empty(Look(applied: 5, Start + Ms));
        Assert.False(Ask());

        _reads.Answered(new LogIndex(7));
        Assert.Empty(Look(applied: 6, Start + (2 * Ms)));
        Assert.Equal([1UL, 2UL], Look(applied: 7, Start + (3 * Ms)));

        // The third came after the question had left: what was committed in between would be missing.
        Assert.True(Ask());
        _reads.Answered(new LogIndex(7));
        Assert.Equal([3UL], Look(applied: 7, Start + (4 * Ms)));
        Assert.False(Ask());
        Assert.True(_reads.IsIdle);
    }

    [Fact]
    public void A_read_within_its_bound_waits_for_no_question_and_the_next_is_asked_ahead()
    {
        BeFresh(at: Start);
        Add(2, maxStalenessMs: 100);
        Assert.Equal([2UL], Look(applied: 7, Start + (49 * Ms)));
        Assert.False(Ask());
        Add(3, maxStalenessMs: 100);
        Assert.Equal([3UL], Look(applied: 7, Start + (50 * Ms)));
        Assert.True(Ask());
        Add(4, maxStalenessMs: 100);
        Assert.Empty(Look(applied: 7, Start + (100 * Ms)));
    }

    [Fact]
    public void The_state_is_as_old_as_the_question_and_not_as_its_answer()
    {
        Add(1, maxStalenessMs: 0);
        Look(applied: 5, Start);
        Ask();
        _reads.Answered(new LogIndex(5));
        Look(applied: 5, Start + (80 * Ms));
        Assert.Equal(80U, _reads.StalenessOf(new Request { MaxStalenessMs = 1_000 }));
        Add(2, maxStalenessMs: 80);
        Assert.Empty(Look(applied: 5, Start + (80 * Ms)));
    }

    [Fact]
    public void Reads_are_late_up_when_the_answer_or_the_state_takes_too_long()
    {
        Add(1, maxStalenessMs: 0);
        Look(applied: 5, Start);
        Ask();
        Look(applied: 5, Start + ReplicaReads.PatienceMicros - 1);
        Assert.Empty(_late);
        _reads.Answered(new LogIndex(7));
        Look(applied: 6, Start + ReplicaReads.PatienceMicros);
        Assert.Equal([1UL], Ids(_late));

        // What comes while this replica lags waits no more, until it has caught up.
        Add(2, maxStalenessMs: 0);
        Look(applied: 6, Start + ReplicaReads.PatienceMicros);
        Assert.Equal([2UL], Ids(_late));
        Add(3, maxStalenessMs: 1_000);
        Assert.Equal([3UL], Look(applied: 7, Start + ReplicaReads.PatienceMicros));
    }

    [Fact]
    public void While_no_leader_answers_only_the_first_reads_wait_and_each_question_is_followed_by_another()
    {
        Add(1, maxStalenessMs: 0);
        Look(applied: 5, Start);
        Ask();
        _reads.Answered(null);
        Look(applied: 5, Start);
        Assert.Equal([1UL], Ids(_late));
        for (ulong id = 2; id < 5; id++)
        {
            Add(id, maxStalenessMs: 0);
            Look(applied: 5, Start + Ms);
            Assert.Equal([id], Ids(_late));
            Assert.True(Ask());
            _reads.Answered(null);
        }

        BeFresh(at: Start + (2 * Ms));
        Add(6, maxStalenessMs: 0);
        Look(applied: 7, Start + (3 * Ms));
        Assert.Empty(_late);
    }

    [Fact]
    public void Nothing_is_known_of_another_state()
    {
        BeFresh(at: Start);
        _reads.Reset([]);
        Add(2, maxStalenessMs: 1_000);
        Assert.Empty(Look(applied: 7, Start + Ms));
        Assert.Null(_reads.StalenessOf(new Request { MaxStalenessMs = 1_000, Flags = RequestFlags.Stale }));
    }

    private void BeFresh(long at)
    {
        Add(1, maxStalenessMs: 0);
        Look(applied: 7, at);
        Ask();
        _reads.Answered(new LogIndex(7));
        Look(applied: 7, at);
        _late.Clear();
    }

    private bool Ask()
    {
        bool asks = _reads.WantsQuestion;
        if (asks)
        {
            _reads.Ask(++_questions, timing: default);
        }

        return asks;
    }

    private void Add(ulong id, uint maxStalenessMs)
    {
        byte[] encoded = Fakes.Requests.Get(id, "key", maxStalenessMs: maxStalenessMs);
        Request.TryRead(encoded, out Request request, out _);
        _reads.Add(PendingRequest.Keep(_session, encoded, request, long.MaxValue));
    }

    private ulong[] Look(ulong applied, long nowMicros)
    {
        _ready.Clear();
        _late.Clear();
        _reads.Look(new LogIndex(applied), nowMicros, _ready, _late);
        return Ids(_ready);
    }

    private static ulong[] Ids(IEnumerable<PendingRequest> reads) => [.. reads.Select(read => read.Id)];
}
