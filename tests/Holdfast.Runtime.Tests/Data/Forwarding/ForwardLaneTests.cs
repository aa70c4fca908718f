using System.Text;
using Holdfast.Api;
using Holdfast.Consensus;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Backpressure;
using Holdfast.Runtime.Data.Forwarding;
using Holdfast.Runtime.Data.Requests;
using Holdfast.Runtime.Tests.Fakes;

namespace Holdfast.Runtime.Tests.Data.Forwarding;

public class ForwardLaneTests
{
    private static readonly NodeId Self = new(0);
    private static readonly NodeId Leader = new(1);
    private readonly ForwardLane _lane =
        new(new PartitionId(3), new ForwarderSession(new SeededRandom(1), releaseBytes: 1), new RaftClock());

    [Fact]
    public void While_the_first_write_is_not_answered_others_wait()
    {
        Assert.False(HoldsBack(Leader));
        Forwarded first = Sent();
        Assert.True(HoldsBack(Leader));
        Assert.False(_lane.CanResume);

        Assert.Equal(ForwardVerdict.Answer, Judge(first, FaultCode.None));
        Assert.True(_lane.CanResume);
        _lane.GoOn();
        Assert.False(HoldsBack(Leader));
        Assert.Equal(2UL, Sent().Sequence);
        Assert.Equal(3UL, Sent().Sequence);
    }

    [Fact]
    public void While_a_mebibyte_is_in_flight_others_wait_until_half_of_it_is_answered()
    {
        Begin();
        Forwarded[] quarters = [.. Enumerable.Range(0, 4).Select(_ => New(value: new string('v', 1 << 18)))];
        foreach (Forwarded quarter in quarters)
        {
            Assert.False(HoldsBack(Leader));
            Enter(quarter, Leader);
        }

        Assert.True(HoldsBack(Leader));
        Assert.Equal(Resource.None, _lane.FindMissing(Leader, isInternal: true));
        _lane.Leave(quarters[0]);
        _lane.Leave(quarters[1]);
        Assert.False(_lane.CanResume);
        _lane.Leave(quarters[2]);
        Assert.True(_lane.CanResume);
    }

    [Fact]
    public void What_another_node_does_not_answer_holds_back_nothing_of_what_the_next_leader_takes()
    {
        Begin();
        Forwarded lost = New(ForwardKind.Plain, value: new string('v', 1 << 20));
        Enter(lost, Leader);
        Enter(New(ForwardKind.Plain, value: new string('v', 1 << 20)), Leader);
        Assert.True(HoldsBack(Leader));
        var next = new NodeId(2);
        Assert.False(HoldsBack(next));
        Forwarded small = New();
        Enter(small, next);
        _lane.Leave(lost);
        Assert.False(HoldsBack(next));
        Forwarded large = New(value: new string('v', 1 << 20));
        Enter(large, next);
        Assert.False(HoldsBack(next));
        Enter(New(value: new string('v', 1 << 20)), next);
        Assert.True(HoldsBack(next));
    }

    [Theory]
    [InlineData(FaultCode.ConditionFailed)]
    [InlineData(FaultCode.NotAnInteger)]
    public void A_fault_that_is_a_result_begins_the_session_and_is_the_answer_to_a_retry(FaultCode fault)
    {
        Forwarded first = Sent();
        first.MayBeApplied = true;
        Assert.Equal(ForwardVerdict.Answer, Judge(first, fault));
        Assert.True(_lane.Session.IsBegun);
    }

    [Theory]
    [InlineData(FaultCode.ConditionFailed, true)]
    [InlineData(FaultCode.DiskFull, false)]
    [InlineData(FaultCode.SessionExpired, false)]
    public void A_refused_retry_has_a_known_outcome_only_if_its_fence_is_logged(FaultCode replyToFence, bool isKnown)
    {
        Forwarded write = Fenced();
        Assert.Equal(isKnown ? ForwardVerdict.AnswerRefusal : ForwardVerdict.AnswerUnknown, Judge(write, replyToFence));
        Assert.Equal(_lane.Session.Last + 1, _lane.Session.LowestOpen);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_write_whose_fence_finds_a_result_is_retried_unless_a_later_write_was_answered(bool isLaterAnswered)
    {
        Forwarded write = Fenced();
        write.LastRetryInOrder = isLaterAnswered ? write.Retry : null;
        Assert.Equal(ForwardVerdict.AgainAtOnce, Judge(write, FaultCode.None, ReplyFlags.Repeated));
        Assert.Null(write.Refusal);
        Assert.Equal(isLaterAnswered, write.IsOvertaken);
    }

    [Fact]
    public void A_retry_in_an_expired_session_leaves_the_outcome_unknown()
    {
        Begin();
        Forwarded write = Sent();
        write.MayBeApplied = true;
        Assert.Equal(ForwardVerdict.AnswerUnknown, Judge(write, FaultCode.SessionExpired));
        Assert.Equal(_lane.Session.Last + 1, _lane.Session.LowestOpen);
    }

    [Fact]
    public void A_first_attempt_that_is_refused_is_answered()
    {
        Begin();
        Forwarded write = Sent();
        Assert.Equal(ForwardVerdict.Answer, Judge(write, FaultCode.DiskFull));
    }

    [Fact]
    public void An_expired_session_is_followed_by_another_in_which_its_writes_are_numbered_anew()
    {
        Begin();
        ulong old = _lane.Session.Id;
        Forwarded first = Sent();
        Forwarded second = Sent();
        Assert.Equal(ForwardVerdict.AgainAtOnce, Judge(first, FaultCode.SessionExpired));
        ulong renewed = _lane.Session.Id;
        Assert.NotEqual(old, renewed);
        Assert.Equal(ForwardVerdict.AgainAtOnce, Judge(second, FaultCode.SessionExpired));
        Assert.Equal(renewed, _lane.Session.Id);

        Assert.True(_lane.TryNumber(first, nowMicros: 0));
        Assert.Equal((renewed, 1UL), (first.Session, first.Sequence));
        Assert.False(_lane.TryNumber(second, nowMicros: 0));
    }

    [Fact]
    public void A_write_that_may_be_applied_keeps_its_number_in_a_session_that_was_renewed_and_others_do_not()
    {
        Begin();
        Forwarded uncertain = Sent();
        Forwarded certain = Sent();
        (ulong session, ulong sequence) = (uncertain.Session, uncertain.Sequence);
        uncertain.MayBeApplied = true;
        _lane.Session.Renew();
        Assert.True(_lane.TryNumber(uncertain, nowMicros: 0));
        Assert.Equal((session, sequence), (uncertain.Session, uncertain.Sequence));
        Assert.True(_lane.TryNumber(certain, nowMicros: 0));
        Assert.Equal((_lane.Session.Id, 1UL), (certain.Session, certain.Sequence));
    }

    [Fact]
    public void A_write_whose_result_can_not_be_kept_goes_plainly_and_so_do_others_for_a_while()
    {
        Begin();
        Forwarded write = Sent();
        Assert.Equal(ForwardVerdict.AgainAtOnce, Judge(write, FaultCode.Overloaded, ReplyFlags.NotKept));
        Assert.Equal(ForwardKind.Plain, write.Kind);

        Forwarded next = New();
        Assert.True(_lane.TryNumber(next, nowMicros: 999_999));
        Assert.Equal(ForwardKind.Plain, next.Kind);
        next = New();
        Assert.True(_lane.TryNumber(next, nowMicros: 1_000_000));
        Assert.Equal(ForwardKind.InSession, next.Kind);
    }

    [Fact]
    public void What_came_back_is_taken_in_order_once_nothing_is_in_flight()
    {
        Begin();
        Forwarded inFlight = New();
        Enter(inFlight, Leader);
        foreach (ulong order in (ulong[])[5, 3, 4])
        {
            Forwarded write = New();
            write.Order = order;
            _lane.Return(write, atOnce: true, nowMicros: 0);
        }

        Assert.True(HoldsBack(Leader));
        Assert.False(_lane.CanResume);
        _lane.Leave(inFlight);
        Assert.True(_lane.CanResume);

        var taken = new List<ulong>();
        for (ulong after = 0; _lane.TryTakeReturned(after, out Forwarded? next); after = next.Order)
        {
            taken.Add(next.Order);
        }

        Assert.Equal([3UL, 4UL, 5UL], taken);
    }

    [Fact]
    public void What_is_in_flight_is_recalled_from_another_node_and_when_others_wait_for_it_too_long()
    {
        Forwarded inFlight = New();
        Enter(inFlight, Leader);
        Assert.False(_lane.IsToBeRecalled(Leader, needsReplies: false, isTargetUp: true, nowMicros: 0));
        Assert.True(_lane.IsToBeRecalled(Self, needsReplies: false, isTargetUp: true, nowMicros: 0));

        Forwarded write = New();
        write.Order = 1;
        _lane.Return(write, atOnce: false, nowMicros: 100);
        Assert.False(_lane.IsToBeRecalled(Leader, needsReplies: false, isTargetUp: true, nowMicros: 200_099));
        Assert.True(_lane.IsToBeRecalled(Leader, needsReplies: false, isTargetUp: true, nowMicros: 200_100));
    }

    [Theory]
    [InlineData(false, true, 2_000_000)]
    [InlineData(true, true, 1_000_000)]
    [InlineData(true, false, 200_000)]
    public void A_reply_that_no_retry_can_replace_is_awaited_while_its_node_is_up(bool hasLeaderChanged, bool isTargetUp, long micros)
    {
        NodeId leader = hasLeaderChanged ? Self : Leader;
        Enter(New(), Leader);
        _lane.Return(New(), atOnce: false, nowMicros: 0);

        Assert.False(_lane.IsToBeRecalled(leader, needsReplies: true, isTargetUp, nowMicros: 0));
        Assert.False(_lane.IsToBeRecalled(leader, needsReplies: true, isTargetUp, micros - 1));
        Assert.True(_lane.IsToBeRecalled(leader, needsReplies: true, isTargetUp, micros));
    }

    [Fact]
    public void A_retry_names_the_open_write_before_it_if_those_between_are_answered()
    {
        Begin();
        Forwarded[] writes = [Sent(), Sent(), Sent(), Sent()];
        Array.ForEach(writes, write => _lane.NumberToFollow(write));
        Judge(writes[1], FaultCode.None);

        Assert.Equal(0UL, _lane.NumberToFollow(writes[0]));
        Assert.Equal(writes[0].Sequence, _lane.NumberToFollow(writes[2]));
        Assert.Null(_lane.NumberToFollow(writes[3]));
    }

    private void Begin()
    {
        Forwarded first = Sent();
        Judge(first, FaultCode.None);
    }

    private Forwarded Fenced()
    {
        Begin();
        Forwarded write = Sent();
        write.MayBeApplied = true;
        Assert.Equal(ForwardVerdict.AgainAtOnce, Judge(write, FaultCode.Overloaded));
        Assert.NotNull(write.Refusal);
        return write;
    }

    private Forwarded Sent()
    {
        Forwarded write = New();
        Assert.True(_lane.TryNumber(write, nowMicros: 0));
        return write;
    }

    private bool HoldsBack(NodeId leader) => _lane.FindMissing(leader, isInternal: false) != Resource.None;

    private void Enter(Forwarded forwarded, NodeId to)
    {
        forwarded.To = to;
        _lane.Enter(forwarded);
    }

    private Forwarded New(ForwardKind kind = ForwardKind.InSession, string value = "")
    {
        var request = new Request
        {
            Operation = Operation.Put,
            Key = "k"u8,
            Value = Encoding.UTF8.GetBytes(value),
        };
        var client = new EngineSession(new RecordingRouter(), new RecordingSink(), isForwarder: false);
        return new Forwarded().Reset(PendingRequest.Keep(client, Fakes.Requests.Encode(request), request, deadlineMicros: 1), kind, _lane);
    }

    private ForwardVerdict Judge(Forwarded forwarded, FaultCode fault, ReplyFlags flags = ReplyFlags.None)
    {
        var reply = new Reply
        {
            Fault = fault,
            Outcome = fault == FaultCode.None ? Outcome.Done : Outcome.NotApplied,
            Flags = flags,
            RetryAfterMs = 1000,
        };
        return _lane.Judge(forwarded, reply, nowMicros: 0);
    }
}
