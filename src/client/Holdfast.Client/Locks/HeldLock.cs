using Holdfast.Api;
using Holdfast.Client.Calls;
using Holdfast.Primitives;

namespace Holdfast.Client.Locks;

/// <summary>Renews a lock until it is disposed of, or lost.</summary>
internal sealed class HeldLock : IHeldLock
{
    /// <summary>The cluster's clock may go a tenth faster than this one for a while.</summary>
    private const int MarginDivisor = 8;

    private const int RenewalDivisor = 3;
    private const int RetryDivisor = 30;

    private readonly Caller _caller;
    private readonly TimeProvider _clock;
    private readonly TimeSpan _timeToLive;
    private readonly CancellationTokenSource _lost = new();
    private readonly CancellationTokenSource _released = new();
    private readonly ITimer _end;
    private readonly Task _renewing;

    /// <summary>Begins to renew it.</summary>
    /// <param name="caller">Asks the cluster.</param>
    /// <param name="clock">Tells how long ago something was.</param>
    /// <param name="key">The lock's key.</param>
    /// <param name="token">Its token.</param>
    /// <param name="timeToLive">How long it is kept after each renewal.</param>
    /// <param name="asked">When it was asked for, by the clock's timestamps.</param>
    public HeldLock(Caller caller, TimeProvider clock, ReadOnlyMemory<byte> key, Revision token, TimeSpan timeToLive, long asked)
    {
        (_caller, _clock, _timeToLive, Key, Token) = (caller, clock, timeToLive, key, token);
        _end = clock.CreateTimer(static held => ((HeldLock)held!).Lose(), this, LeftSince(asked), Timeout.InfiniteTimeSpan);
        _renewing = RenewAsync(asked);
    }

    /// <inheritdoc/>
    public ReadOnlyMemory<byte> Key { get; }

    /// <inheritdoc/>
    public Revision Token { get; }

    /// <inheritdoc/>
    public CancellationToken Lost => _lost.Token;

    /// <summary>Gives a lock up. One that can't be is free at the end of its time.</summary>
    public static async Task ReleaseAsync(Caller caller, ReadOnlyMemory<byte> key, Revision token)
    {
        try
        {
            await caller.CallAsync(new Call { Operation = Operation.Call, Key = key, Value = LockCall.Unlock(key.Span, token), Repeatable = true }, CancellationToken.None)
                .ConfigureAwait(false);
        }
        catch (Exception failure) when (failure is HoldfastException or ObjectDisposedException)
        {
            // Nobody can do more about it than wait.
        }
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        if (_released.IsCancellationRequested)
        {
            return;
        }

        await _released.CancelAsync().ConfigureAwait(false);
        await _renewing.ConfigureAwait(false);
        await _end.DisposeAsync().ConfigureAwait(false);
        await ReleaseAsync(_caller, Key, Token).ConfigureAwait(false);
        _released.Dispose();
    }

    private async Task RenewAsync(long renewed)
    {
        TimeSpan rest = _timeToLive / RenewalDivisor;
        try
        {
            while (!_lost.IsCancellationRequested)
            {
                await Task.Delay(rest, _clock, _released.Token).ConfigureAwait(false);
                long asked = _clock.GetTimestamp();
                bool? isHeld = await TryRenewAsync(LeftSince(renewed)).ConfigureAwait(false);
                rest = _timeToLive / (isHeld == true ? RenewalDivisor : RetryDivisor);
                if (isHeld == false)
                {
                    Lose();
                }
                else if (isHeld == true)
                {
                    renewed = asked;
                    _end.Change(LeftSince(renewed), Timeout.InfiniteTimeSpan);
                }
            }
        }
        catch (OperationCanceledException)
        {
            // It is released.
        }
    }

    /// <summary>Whether the lock is still held; null when nobody said so in time.</summary>
    private async Task<bool?> TryRenewAsync(TimeSpan left)
    {
        var call = new Call
        {
            Operation = Operation.Call,
            Key = Key,
            Value = LockCall.Renew(Key.Span, Token, (long)_timeToLive.TotalMilliseconds),
            Timeout = left,
            Repeatable = true,
        };
        try
        {
            return LockCall.TryRead((await _caller.CallAsync(call, _released.Token).ConfigureAwait(false)).Payload, out _);
        }
        catch (Exception failure) when (failure is HoldfastException or ObjectDisposedException)
        {
            return null;
        }
    }

    /// <summary>For how long it is surely held after a renewal that was asked for then; at least 1 ms.</summary>
    private TimeSpan LeftSince(long asked)
    {
        TimeSpan left = _timeToLive - (_timeToLive / MarginDivisor) - _clock.GetElapsedTime(asked);
        return left > TimeSpan.FromMilliseconds(1) ? left : TimeSpan.FromMilliseconds(1);
    }

    private void Lose() => _lost.Cancel();
}
