using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using Holdfast.Api;
using Holdfast.Client.Calls;
using Holdfast.Primitives;

namespace Holdfast.Client.Locks;

/// <summary>Takes locks. Thread-safe.</summary>
internal sealed class LockTaker(Caller caller, HoldfastClientOptions options)
{
    /// <summary>What a failed call waits before the next, beside what the call's own attempts waited.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(200);

    /// <summary>Takes a lock; null when somebody else has it for as long as the wait goes.</summary>
    /// <exception cref="HoldfastException">The cluster refused it, or couldn't be reached until the end of the wait.</exception>
    public async Task<IHeldLock?> TryLockAsync(ReadOnlyMemory<byte> key, LockOptions wanted, CancellationToken cancellationToken)
    {
        RefuseUnfit(wanted);
        TimeSpan timeToLive = TimeLimit.Of(wanted.TimeToLive, nameof(wanted));
        byte[] lockKey = key.ToArray();
        ulong id = BinaryPrimitives.ReadUInt64LittleEndian(RandomNumberGenerator.GetBytes(sizeof(ulong)));
        var attempt = new LockAttempt(lockKey, wanted.Owner, (long)timeToLive.TotalMilliseconds, id);
        long began = options.Clock.GetTimestamp();
        long waitMs = wanted.Wait == Timeout.InfiniteTimeSpan ? long.MaxValue : (long)(wanted.Wait ?? TimeSpan.Zero).TotalMilliseconds;
        while (!attempt.IsOver)
        {
            long asked = options.Clock.GetTimestamp();
            long leftMs = waitMs - (long)options.Clock.GetElapsedTime(began).TotalMilliseconds;

            // Half of what an attempt waits, so that a lock that is held is not taken for a dead node.
            LockStep step = attempt.Next(leftMs, (long)options.AttemptTimeout.TotalMilliseconds / 2);
            if (await TryAskAsync(lockKey, attempt, step, mayFail: leftMs > 0, cancellationToken).ConfigureAwait(false) && attempt.Token != Revision.None)
            {
                return new HeldLock(caller, options.Clock, lockKey, attempt.Token, timeToLive, asked);
            }
        }

        return null;
    }

    private static void RefuseUnfit(LockOptions wanted)
    {
        if (wanted.TimeToLive < TimeSpan.FromMilliseconds(1) || (wanted.Wait < TimeSpan.Zero && wanted.Wait != Timeout.InfiniteTimeSpan))
        {
            throw new ArgumentException("a lock's TimeToLive must be at least 1 ms, and its Wait must not be negative", nameof(wanted));
        }

        if (Encoding.UTF8.GetByteCount(wanted.Owner) > LockHolder.MaxNameBytes)
        {
            throw new ArgumentException($"a lock's Owner can have at most {LockHolder.MaxNameBytes} bytes", nameof(wanted));
        }
    }

    private async Task<bool> TryAskAsync(byte[] key, LockAttempt attempt, LockStep step, bool mayFail, CancellationToken cancellationToken)
    {
        // Whether the lock was taken has to be known, so that one that nobody wants any more is given up.
        Task<Answer> asked = AskAsync(key, step, step.Operation == Operation.AwaitAbsence ? cancellationToken : CancellationToken.None);
        try
        {
            Take(attempt, step, await asked.WaitAsync(cancellationToken).ConfigureAwait(false));
            return true;
        }
        catch (OperationCanceledException)
        {
            _ = GiveUpAsync(key, attempt, step, asked);
            throw;
        }
        catch (HoldfastException failure) when (mayFail && failure.Code.Row().IsPassing)
        {
            await Task.Delay(Pause, options.Clock, cancellationToken).ConfigureAwait(false);
            return false;
        }
    }

    private async Task GiveUpAsync(byte[] key, LockAttempt attempt, LockStep step, Task<Answer> asked)
    {
        try
        {
            if (step.Operation == Operation.AwaitAbsence)
            {
                await AskAsync(key, attempt.Leave(), CancellationToken.None).ConfigureAwait(false);
                return;
            }

            Take(attempt, step, await asked.ConfigureAwait(false));
            if (attempt.Token != Revision.None)
            {
                await HeldLock.ReleaseAsync(caller, key, attempt.Token).ConfigureAwait(false);
            }
        }
        catch (Exception failure) when (failure is HoldfastException or ObjectDisposedException)
        {
            // Its place goes by itself, and so does the lock.
        }
    }

    private static void Take(LockAttempt attempt, LockStep step, Answer answer) => attempt.Take(step.Operation, answer.Flags, answer.Number, answer.Payload);

    private Task<Answer> AskAsync(byte[] key, LockStep step, CancellationToken cancellationToken) =>
        caller.CallAsync(new Call { Operation = step.Operation, Key = key, Value = step.Value, Argument = step.Argument, Repeatable = true }, cancellationToken);
}
