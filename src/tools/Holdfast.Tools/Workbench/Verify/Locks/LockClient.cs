using Holdfast.Api;
using Holdfast.Client;
using Holdfast.Primitives;
using Holdfast.Verify;

namespace Holdfast.Workbench.Verify.Locks;

/// <summary>
/// A client that repeatedly acquires the lock and writes while holding it. Sometimes it disappears like a killed process, or writes once
/// more after releasing the lock.
/// </summary>
internal sealed class LockClient(
    VerifyHost host, HoldfastClientOptions options, LockNames names, TokenLog log, SeededRandom random, Action<string> reportBroken)
{
    private const double Dies = 0.1;
    private const double IsLate = 0.3;
    private const int MaxWrites = 4;

    /// <summary>Short, so that a dead holder is soon forgotten, and long enough for an election.</summary>
    private static readonly LockOptions Locking = new() { TimeToLive = TimeSpan.FromSeconds(4) };

    private readonly WriteOptions _once = new() { ExactlyOnce = true, Timeout = TimeSpan.FromSeconds(10) };
    private int _acquisitions;

    /// <summary>How often it has had the lock.</summary>
    public int Acquisitions => Volatile.Read(ref _acquisitions);

    /// <summary>Goes on until it is over.</summary>
    public async Task RunAsync(CancellationToken over)
    {
        while (!over.IsCancellationRequested)
        {
            await using IHoldfastClient client = host.Connect(options);
            try
            {
                while (await TryHoldOnceAsync(client, over))
                {
                }
            }
            catch (OperationCanceledException) when (over.IsCancellationRequested)
            {
                return;
            }
            catch (HoldfastException failure) when (failure.Code.Row().IsPassing)
            {
                // The cluster could not be reached, or the outcome is unknown: the lock is free at the end of its time.
            }
        }
    }

    /// <summary>False when the client died while it had the lock.</summary>
    private async Task<bool> TryHoldOnceAsync(IHoldfastClient client, CancellationToken over)
    {
        IHeldLock held = await client.LockAsync(names.Lock, Locking, over);
        Interlocked.Increment(ref _acquisitions);
        for (int left = random.Next(1, MaxWrites); left > 0; left--)
        {
            await WriteAsync(client, held.Token);
        }

        if (random.Chance(Dies))
        {
            return false;
        }

        await held.DisposeAsync();
        if (random.Chance(IsLate) && await WriteAsync(client, held.Token))
        {
            reportBroken($"a write with token {held.Token} took effect after its holder had released the lock");
        }

        return true;
    }

    private async Task<bool> WriteAsync(IHoldfastClient client, Revision token)
    {
        int write;
        string text;
        lock (log)
        {
            (write, text) = log.Begin(token);
        }

        bool isDone = await TryAppendAsync(client, token, text);
        lock (log)
        {
            log.End(write, isDone);
        }

        return isDone;
    }

    private async Task<bool> TryAppendAsync(IHoldfastClient client, Revision token, string text)
    {
        try
        {
            await client.BatchAsync(new Batch().Fence(names.Lock, token).Append(names.Log, text), _once, CancellationToken.None);
            return true;
        }
        catch (HoldfastException failure) when (failure.Code == FaultCode.ConditionFailed)
        {
            return false;
        }
    }
}

/// <summary>The key of the lock, and the key that its holders append to, which is in another partition.</summary>
/// <param name="Lock">The lock.</param>
/// <param name="Log">What they append to.</param>
internal sealed record LockNames(string Lock, string Log);
