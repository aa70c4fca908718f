using Holdfast.Api;
using Holdfast.Keyspace;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Forwarding;

namespace Holdfast.Runtime.Tests.Data.Forwarding;

public class ForwarderSessionTests
{
    private readonly ForwarderSession _session = new(new SeededRandom(1), releaseBytes: 1 << 20);

    [Fact]
    public void The_second_number_is_taken_once_the_first_write_was_applied()
    {
        Assert.NotEqual(0UL, _session.Id);
        Assert.Equal(1UL, _session.Take());
        Assert.False(_session.CanTake);
        _session.Close(_session.Id, 1, wasApplied: true);

        Assert.True(_session.CanTake);
        Assert.Equal(2UL, _session.Take());
        Assert.Equal(3UL, _session.Take());
    }

    [Fact]
    public void A_first_write_that_was_not_applied_is_followed_by_the_first_of_another_session()
    {
        ulong old = _session.Id;
        _session.Take();
        _session.Close(old, 1, wasApplied: false);

        Assert.NotEqual(old, _session.Id);
        Assert.Equal(1UL, _session.Take());
    }

    [Fact]
    public void The_lowest_open_number_is_told_as_of_the_moment()
    {
        Begin();
        ulong second = _session.Take();
        ulong third = _session.Take();
        ulong fourth = _session.Take();
        Assert.Equal(new SessionNumber(_session.Id, fourth, second), _session.NumberOf(_session.Id, fourth));

        _session.Close(_session.Id, third, wasApplied: true);
        Assert.Equal(second, _session.NumberOf(_session.Id, fourth).LowestOpen);
        _session.Close(_session.Id, second, wasApplied: false);
        Assert.Equal(fourth, _session.NumberOf(_session.Id, fourth).LowestOpen);
        _session.Close(_session.Id, fourth, wasApplied: true);
        Assert.Equal(5UL, _session.LowestOpen);
    }

    [Fact]
    public void What_was_sent_in_an_earlier_session_keeps_its_number_and_closes_none_of_this()
    {
        Begin();
        ulong old = _session.Id;
        ulong sequence = _session.Take();
        _session.Renew();
        Assert.True(_session.NumberOf(old, sequence).IsValid);
        Assert.Equal(old, _session.NumberOf(old, sequence).Session);

        _session.Take();
        _session.Close(old, sequence, wasApplied: true);
        Assert.Equal((1UL, false), (_session.LowestOpen, _session.IsBegun));
    }

    [Theory]
    [InlineData(0, 65_536)]
    [InlineData(928, 1_024)]
    [InlineData(2_000_000, 1)]
    public void Writes_that_pass_a_slow_one_are_released_whenever_their_results_reach_the_threshold(int payloadBytes, int expected)
    {
        Begin();
        ulong slow = _session.Take();
        for (int round = 0; round < 20; round++)
        {
            int passed = 0;
            for (; !_session.NeedsRelease && passed <= expected; passed++)
            {
                _session.Close(_session.Id, _session.Take(), wasApplied: true, payloadBytes);
            }

            var release = new SessionRelease(_session.TakeRelease());
            Assert.Equal((expected, false, true), (passed, release.Closes(slow), release.Closes(_session.Last)));
        }
    }

    [Theory]
    [InlineData(1_000, false)]
    [InlineData(300_000, true)]
    public void Only_large_results_are_released_if_they_are_closed_in_order(int payloadBytes, bool needsRelease)
    {
        Begin();
        for (int i = 0; i < 2_000; i++)
        {
            _session.Close(_session.Id, _session.Take(), wasApplied: true, payloadBytes);
        }

        Assert.Equal(needsRelease, _session.NeedsRelease);
        Assert.True(new SessionRelease(_session.TakeRelease()).Closes(_session.Last));
        Assert.False(_session.NeedsRelease);
    }

    [Fact]
    public void A_failed_release_is_repeated_until_the_slow_write_is_answered()
    {
        Begin();
        ulong slow = _session.Take();
        _session.OnReleaseFailed();
        Assert.True(_session.NeedsRelease);

        _session.Close(_session.Id, slow, wasApplied: true);
        _session.OnReleaseFailed();
        Assert.False(_session.NeedsRelease);
    }

    [Fact]
    public void Open_numbers_match_a_plain_set_whatever_the_order_of_replies()
    {
        Begin();
        var random = new SeededRandom(2);
        List<ulong> open = [];
        for (int step = 0; step < 200_000; step++)
        {
            if (open.Count == 0 || random.Chance(step / 20_000 % 2 == 0 ? 0.505 : 0.49))
            {
                ulong before = open.LastOrDefault();
                open.Add(_session.Take());
                Assert.Equal(before, _session.OpenBefore(_session.Last));
            }
            else
            {
                int index = random.Chance(0.9) ? open.Count - 1 : random.Next(open.Count);
                _session.Close(_session.Id, open[index], wasApplied: true);
                Assert.False(_session.IsOpen(open[index]));
                open.RemoveAt(index);
            }

            if (step % 10_000 == 0)
            {
                AssertReleaseLeavesOpen(open);
            }

            Assert.Equal(open.Count == 0 ? _session.Last + 1 : open[0], _session.LowestOpen);
        }
    }

    private void AssertReleaseLeavesOpen(IEnumerable<ulong> open)
    {
        byte[] release = _session.TakeRelease();
        Assert.True(SessionRelease.IsValid(release));
        IEnumerable<ulong> used = Enumerable.Range(1, (int)_session.Last).Select(static number => (ulong)number);
        Assert.Equal(open, used.Where(number => !new SessionRelease(release).Closes(number)));
    }

    private void Begin() => _session.Close(_session.Id, _session.Take(), wasApplied: true);
}
