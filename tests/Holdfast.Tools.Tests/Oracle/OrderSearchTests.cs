using Holdfast.Oracle.Checking;
using Holdfast.Oracle.Protocol;
using Holdfast.Oracle.Recording;
using Holdfast.Oracle.Reporting;
using Holdfast.Oracle.Workload;

namespace Holdfast.Oracle.Tests;

/// <summary>The checker accepts right histories and rejects wrong ones. These commands are the same in every version of Redis.</summary>
public sealed class OrderSearchTests : IDisposable
{
    private readonly RedisServer _redis = new();

    public void Dispose() => _redis.Dispose();

    [RedisTheory]
    [InlineData("1", "1", true)]
    [InlineData("2", "2", true)]
    [InlineData("2", "1", false)]
    [InlineData("1", "2", false)]
    public void An_MGET_sees_all_of_a_concurrent_MSET_or_none_of_it(string a, string b, bool isRight) => AssertVerdict(
        isRight,
        new HandMadeHistory()
            .Add(0, 0..1, "MSET @a 1 @b 1", Reply.Ok)
            .Add(0, 2..5, "MSET @a 2 @b 2", Reply.Ok)
            .Add(1, 3..6, "MGET @a @b", new[] { a, b }));

    [RedisTheory]
    [InlineData(1, true)]
    [InlineData(3, false)]
    public void A_read_misses_a_write_only_if_it_was_sent_before_the_reply_to_that_write(int sent, bool isRight) =>
        AssertVerdict(isRight, new HandMadeHistory().Add(0, 0..2, "SET @a 1", Reply.Ok).Add(1, sent..4, "GET @a", null));

    [RedisTheory]
    [InlineData("SET @b 1", false, true)]
    [InlineData("SET @b 1", true, false)]
    [InlineData("MSET @b 1 @a 1", false, false)]
    public void A_pipeline_is_reordered_only_for_single_keys_in_different_partitions_without_strict_order(
        string first, bool isStrict, bool isRight) => AssertVerdict(
        isRight,
        new HandMadeHistory()
            .Add(0, 0..8, first, Reply.Ok)
            .Add(0, 0..9, "SET @a 2", Reply.Ok)
            .Add(1, 1..2, "GET @a", "2")
            .Add(1, 3..4, "GET @b", null),
        isStrict);

    [RedisFact]
    public void A_pipeline_keeps_its_order_on_one_key() =>
        AssertVerdict(false, new HandMadeHistory().Add(0, 0..1, "INCR @a", 2).Add(0, 0..2, "INCR @a", 1));

    [RedisTheory]
    [InlineData("SET @a 1", true, true)]
    [InlineData("SET @a 1", false, false)]
    [InlineData("SET @b 1", false, true)]
    [InlineData("SET @b 1", true, false)]
    public void EXEC_aborts_exactly_if_its_watched_key_was_written_even_with_the_same_value(string write, bool aborts, bool isRight)
    {
        Request watch = HandMadeHistory.RequestOf("WATCH @a");
        AssertVerdict(
            isRight,
            new HandMadeHistory()
                .Add(0, 0..1, "SET @a 1", Reply.Ok)
                .Add(0, 2..3, watch, Reply.Ok)
                .Add(1, 4..5, write, Reply.Ok)
                .Add(0, 6..7, Request.Transaction([Command.Parse("INCR @a")], watch), aborts ? Reply.NullArray(2) : new object[] { 2 }));
    }

    [RedisTheory]
    [InlineData("a", 2, "m1 m2", true, true)]
    [InlineData("a", 2, "m2 m1", true, false)]
    [InlineData("b", 1, "m2 m1", true, true)]
    [InlineData("a", 2, "m2", true, false)]
    [InlineData("a", 2, "m2", false, true)]
    [InlineData("a", 2, "m1 m2 m2", false, false)]
    [InlineData("a", 2, "m1 m2 m3", false, false)]
    public void Messages_arrive_once_and_in_the_order_that_a_key_gives_them_unless_a_fault_loses_some(
        string key, int count, string received, bool wasHealthy, bool isRight) => AssertVerdict(
        isRight,
        new HandMadeHistory { Messages = [["m1", "m2"], received.Split(' ')], WasHealthy = wasHealthy }
            .Add(0, 0..3, "INCR @a; PUBLISH news m1", new object[] { 1, 2 })
            .Add(1, 1..2, $"INCR @{key}; PUBLISH news m2", new object[] { count, 2 }));

    [RedisFact]
    public void The_messages_of_one_publisher_keep_their_order_despite_faults() => AssertVerdict(
        false,
        new HandMadeHistory { Messages = [[], ["m2", "m1"]], WasHealthy = false }
            .Add(0, 0..1, "PUBLISH news m1", 1)
            .Add(0, 0..2, "PUBLISH news m2", 1));

    [RedisTheory]
    [InlineData(true, null, null, true)]
    [InlineData(true, null, "1", true)]
    [InlineData(true, "1", null, false)]
    [InlineData(true, "1", "2", false)]
    [InlineData(false, null, "1", false)]
    public void A_failed_write_takes_effect_at_most_once_and_only_if_its_outcome_is_unknown(
        bool isUnknown, string? first, string? second, bool isRight) => AssertVerdict(
        isRight,
        new HandMadeHistory { WasHealthy = false }
            .Add(0, 0..1, "INCR @a", new Reply('-', "failed"), isUnknown ? Outcome.Unknown : Outcome.NotApplied)
            .Add(0, 2..3, "GET @a", first)
            .Add(0, 4..5, "GET @a", second));

    [RedisTheory]
    [InlineData(0, true)]
    [InlineData(3, false)]
    public void A_blocking_pop_times_out_only_if_the_list_was_empty_at_some_time(int sent, bool isRight) => AssertVerdict(
        isRight, new HandMadeHistory().Add(0, 1..2, "RPUSH @a x", 1).Add(1, sent..9, "BLPOP @a 1", Reply.NullArray(2)));

    [RedisTheory]
    [InlineData("SADD @a 1 2", "SMEMBERS @a", true)]
    [InlineData("RPUSH @a 1 2", "LRANGE @a 0 -1", false)]
    public void Only_unordered_replies_may_come_in_another_order(string write, string read, bool isRight) =>
        AssertVerdict(isRight, new HandMadeHistory().Add(0, 0..1, write, 2).Add(0, 2..3, read, new[] { "2", "1" }));

    [RedisFact]
    public void The_search_backtracks_to_the_order_that_a_later_read_shows() => AssertVerdict(true, ConcurrentWrites());

    [RedisFact]
    public void A_search_that_exceeds_its_bound_is_undecided() => Assert.IsType<Verdict.Undecided>(
        OrderSearch.Check(ConcurrentWrites().History, new RequiredOrder(16, isStrict: false), _redis.Connect, maxStates: 5));

    [RedisFact]
    public void A_report_has_the_seed_the_history_and_the_reply_of_Redis()
    {
        HandMadeHistory history = new HandMadeHistory().Add(0, 0..1, "INCR @a", 1).Add(1, 2..3, "GET @a", "7");

        string report = FailureReport.Of(42, history.History, history.Check(_redis));

        Assert.Contains("Seed 42", report);
        Assert.Contains("INCR a  => :1", report);
        Assert.Contains("#1 can't be next: GET a\n    cluster: \"7\"\n    Redis:   \"1\"", report);
    }

    private static HandMadeHistory ConcurrentWrites() => Enumerable.Range(1, 5)
        .Aggregate(new HandMadeHistory(), (history, client) => history.Add(client, 0..client, $"SET @a {client}", Reply.Ok))
        .Add(0, 8..9, "GET @a", "1");

    private void AssertVerdict(bool isRight, HandMadeHistory history, bool isStrict = false)
    {
        Verdict verdict = history.Check(_redis, isStrict);
        Assert.True(isRight ? verdict is Verdict.Same : verdict is Verdict.Wrong or Verdict.NoOrder, $"{verdict}");
    }
}
