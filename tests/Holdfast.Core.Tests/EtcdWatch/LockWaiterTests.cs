using Holdfast.Api;
using Holdfast.Primitives;
using static Holdfast.EtcdWatch.Tests.WatchHost;

namespace Holdfast.EtcdWatch.Tests;

public sealed class LockWaiterTests : IDisposable
{
    private static readonly SpaceKeys Line = Keys("lock/", "lock0");
    private static readonly SpaceKeys Own = Keys("lock/own");
    private static readonly SpaceKeys Other = Keys("lock/other");

    private readonly WatchHost _host = new();

    private bool HasOwnKey => Send(SpaceTxn.Of(new SpaceRange(Own))).Results is [SpaceRangeResult { Count: 1 }];

    public void Dispose() => _host.Dispose();

    [Fact]
    public void No_order_of_abandoned_calls_deletes_the_key_of_a_call_that_has_the_lock()
    {
        var random = new SeededRandom(1);
        int grants = 0;
        for (int round = 0; round < 2000; round++)
        {
            _host.Write(new SpaceDelete(Line));
            _host.Put(random.Chance(0.6) ? "lock/other" : "unrelated");
            LockWaiter retry = NewWaiter();
            List<LockWaiter> abandoned = [NewWaiter(), NewWaiter()];
            while (abandoned.Count > 0)
            {
                LockWaiter late = abandoned[random.Next(abandoned.Count)];
                switch (random.Next(10))
                {
                    case < 4:
                        Step(retry);
                        break;
                    case < 7:
                        Step(late);
                        break;
                    case < 9:
                        Abandon(late);
                        abandoned.Remove(late);
                        break;
                    default:
                        _host.Write(new SpaceDelete(Other));
                        break;
                }

                Assert.True(!retry.IsGranted || HasOwnKey, $"round {round}");
            }

            grants += retry.IsGranted ? 1 : 0;
        }

        Assert.InRange(grants, 200, 2000);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void The_key_goes_when_all_calls_are_abandoned_even_if_its_turn_has_come(int calls)
    {
        _host.Put("lock/other");
        LockWaiter[] waiters = [.. Enumerable.Range(0, calls).Select(_ => Run(NewWaiter()))];
        _host.Write(new SpaceDelete(Other));

        Array.ForEach(waiters, Abandon);

        Assert.False(HasOwnKey);
    }

    [Fact]
    public void A_retry_keeps_the_place_of_the_call_before_it()
    {
        _host.Put("lock/other");
        LockWaiter first = Run(NewWaiter());
        _host.Put("lock/later");
        LockWaiter retry = Run(NewWaiter());

        Abandon(first);
        _host.Write(new SpaceDelete(Other));

        Assert.True(Run(retry).IsGranted);
    }

    [Fact]
    public void A_waiting_retry_joins_again_if_a_late_call_takes_its_key_away()
    {
        _host.Put("lock/other");
        LockWaiter retry = Run(NewWaiter());
        Assert.Contains(retry.Awaited, static keys => keys.Contains(Own.Key.Span));

        Abandon(Run(NewWaiter()));
        Assert.False(Run(retry).IsGranted);
        _host.Write(new SpaceDelete(Other));

        Assert.True(Run(retry).IsGranted);
    }

    [Fact]
    public void A_late_call_does_not_join_again_after_its_retry_has_unlocked()
    {
        _host.Put("lock/other");
        LockWaiter late = Run(NewWaiter());
        _host.Write(new SpaceDelete(Other));
        Assert.True(Run(NewWaiter()).IsGranted);
        _host.Write(new SpaceDelete(Own));

        Assert.False(Run(late).IsGranted || HasOwnKey);
    }

    [Fact]
    public void A_free_lock_takes_one_revision()
    {
        Assert.True(Run(NewWaiter()).IsGranted);
        Assert.Equal(2, _host.Revision);
    }

    private static LockWaiter NewWaiter() => new(Line, new SpacePut(Own.Key, default), replacesValue: false);

    private SpaceTxnResult Send(SpaceTxn txn) => _host.Run(SpaceCalls.Txn(SpaceName.Default, txn)).Result;

    private void Step(LockWaiter waiter)
    {
        if (waiter.Next is { } next)
        {
            waiter.Complete(Send(next));
        }
    }

    // Until it has ended or must wait.
    private LockWaiter Run(LockWaiter waiter)
    {
        do
        {
            Step(waiter);
        }
        while (waiter is { Next: not null, Awaited: [] });
        return waiter;
    }

    private void Abandon(LockWaiter waiter)
    {
        if (waiter.Cleanup is { } cleanup)
        {
            Send(cleanup);
        }
    }
}
