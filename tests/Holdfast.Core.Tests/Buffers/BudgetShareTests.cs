using Holdfast.Primitives;

namespace Holdfast.Buffers.Tests;

public sealed class BudgetShareTests
{
    private const int MiB = 1 << 20;

    private readonly BufferBudget _budget = new(32 * MiB);

    private BudgetShare Share => _budget.Replies;

    [Fact]
    public void Claims_that_do_not_fit_are_granted_in_order_as_memory_is_freed()
    {
        using Reservation full = Hold(8 * MiB), overdrawn = Hold(MiB), first = new(Share), second = new(Share);
        List<string> granted = [];
        first.Claim(4 * MiB, () => granted.Add("first"));
        second.Claim(MiB, () => granted.Add("second"));
        Assert.Empty(granted);

        full.Dispose();
        Assert.Equal(["first", "second"], granted);
        Assert.Equal((6 * MiB, 2), (Share.UsedBytes, Share.Waits));
    }

    [Fact]
    public void Only_one_client_overdraws_and_it_may_grow_until_it_has_finished()
    {
        using Reservation one = Hold(4 * MiB), other = Hold(4 * MiB);
        Assert.True(one.Claim(MiB, null).IsGranted);
        Claim waiting = other.Claim(MiB, null);
        Assert.True(one.Claim(MiB, null).IsGranted);
        Assert.False(waiting.IsGranted);

        one.Add(-one.Bytes);
        Assert.True(waiting.IsGranted);
    }

    [Fact]
    public void While_the_heap_is_tight_large_claims_are_granted_one_at_a_time()
    {
        using Reservation first = new(Share), second = new(Share), third = new(Share);
        _budget.SetTight(true);
        Claim[] claims = [first.Claim(3 * MiB, null), second.Claim(3 * MiB, null), third.Claim(3 * MiB, null)];
        Assert.Equal([true, false, false], claims.Select(claim => claim.IsGranted));

        first.Dispose();
        Assert.Equal([true, true, false], claims.Select(claim => claim.IsGranted));

        _budget.SetTight(false);
        Assert.True(claims[2].IsGranted);
    }

    [Fact]
    public void A_client_that_gets_the_overdraft_gets_its_other_claims_too()
    {
        using Reservation full = Hold(8 * MiB), overdrawn = Hold(MiB), listing = new(Share), other = new(Share);
        Claim[] claims = [listing.Claim(MiB, null), other.Claim(MiB, null), listing.Claim(MiB, null)];

        overdrawn.Dispose();
        Assert.Equal([true, false, true], claims.Select(claim => claim.IsGranted));
    }

    [Fact]
    public void A_canceled_claim_and_a_disposed_reservation_leave_nothing_reserved()
    {
        using Reservation full = Hold(9 * MiB), waiting = new(Share);
        waiting.Claim(MiB, () => Assert.Fail("it was canceled")).Cancel();
        waiting.Claim(MiB, () => Assert.Fail("its reservation is gone"));
        waiting.Dispose();
        waiting.Add(MiB);
        full.Claim(MiB, null).Cancel();
        full.Dispose();

        Assert.Equal(0, Share.UsedBytes);
        Assert.False(Share.IsContended);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void Clients_that_grow_step_by_step_all_finish_within_one_overdraft(ulong seed)
    {
        const int MaxSteps = 16, StepBytes = MiB / 4;
        var random = new SeededRandom(seed);
        List<(Reservation Memory, int Steps, Claim? Claim)> clients =
            [.. Enumerable.Range(0, 200).Select(_ => (new Reservation(Share), 1 + random.Next(MaxSteps), (Claim?)null))];
        while (clients.Count > 0)
        {
            int[] runnable = [.. Enumerable.Range(0, clients.Count).Where(i => clients[i].Claim?.IsGranted != false)];
            Assert.NotEmpty(runnable);
            int next = runnable[random.Next(runnable.Length)];
            (Reservation memory, int steps, _) = clients[next];
            if (steps == 0)
            {
                memory.Dispose();
                clients.RemoveAt(next);
            }
            else
            {
                clients[next] = (memory, steps - 1, memory.Claim(StepBytes, null));
            }

            Assert.InRange(Share.UsedBytes, 0, Share.LimitBytes + (MaxSteps * StepBytes));
        }
    }

    [Fact]
    public void A_stalled_client_is_evicted_only_while_another_waits()
    {
        Client stalled = new(), slow = new(), served = new() { HoldsUpMemory = false };
        using Reservation a = Hold(3 * MiB, stalled), b = Hold(3 * MiB, slow), c = Hold(3 * MiB, served), waiting = new(Share);
        for (int i = 0; i < 10; i++)
        {
            slow.TransferredBytes += 32 * 1024;
            _budget.Sweep();
        }

        Assert.False(stalled.IsEvicted);
        waiting.Claim(MiB, null);
        _budget.Sweep();
        Assert.Equal((true, false, false), (stalled.IsEvicted, slow.IsEvicted, served.IsEvicted));
    }

    [Fact]
    public void Above_the_hard_limit_only_the_clients_that_hold_the_most_are_excessive()
    {
        using Reservation large = new(Share), small = new(Share);
        small.Add(MiB);
        large.Add(Share.HardLimitBytes - MiB);
        Assert.False(large.IsExcessive);

        large.Add(1);
        Assert.Equal((true, false), (large.IsExcessive, small.IsExcessive));
    }

    [Theory]
    [InlineData(65_537, 81_920)]
    [InlineData(1_000_000, 1_048_576)]
    [InlineData((16 * MiB) + 48, 20 * MiB)]
    public void The_pool_wastes_at_most_a_quarter_of_a_large_array(int length, int expected) =>
        Assert.Equal(expected, BufferPool.Rent(length).Length);

    private Reservation Hold(long bytes, IBudgetClient? client = null)
    {
        var reservation = new Reservation(Share, client);
        Assert.True(reservation.Claim(bytes, null).IsGranted);
        return reservation;
    }

    private sealed class Client : IBudgetClient
    {
        public long TransferredBytes { get; set; }

        public bool HoldsUpMemory { get; init; } = true;

        public bool IsEvicted { get; private set; }

        public void Evict(BudgetShare share) => IsEvicted = true;
    }
}
