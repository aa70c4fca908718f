using System.Globalization;
using Holdfast.Api;
using Holdfast.Client;
using Holdfast.Redis;
using Holdfast.Transfer.Eviction;
using Holdfast.Transfer.Migrate.Following;

namespace Holdfast.Transfer.Migrate.Changes;

/// <summary>Keeps the copy of a cluster running: retries after failures on either side, and reports progress.</summary>
/// <param name="clock">The source of time.</param>
/// <param name="client">The cluster.</param>
/// <param name="progress">Receives messages for the operator.</param>
/// <param name="open">Takes up the copy where it is.</param>
internal sealed class CopyLoop(TimeProvider clock, IHoldfastClient client, ITransferProgress progress, Func<CancellationToken, Task<ClusterCopy>> open)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan SplitLogInterval = TimeSpan.FromMinutes(1);

    private static readonly TimeSpan MaxDelay = TimeSpan.FromSeconds(8);

    private readonly EvictionReport _evictions = new(clock);
    private string? _trouble;
    private long? _splitLogged;

    /// <summary>Whether readers of the copy could see a part of a transaction, other than during a full copy.</summary>
    public bool HasSplit => _splitLogged is not null;

    /// <summary>Goes on until it is said to be over.</summary>
    /// <exception cref="TransferException">It can't go on; the message says why.</exception>
    public async Task RunAsync(Func<ClusterCopy, CancellationToken, Task<bool>> isOver, CancellationToken cancellationToken)
    {
        var lag = new CopyLag(client, clock);
        var backoff = new Backoff(MaxDelay);
        while (true)
        {
            try
            {
                await using ClusterCopy copy = await open(cancellationToken);
                try
                {
                    await RunAsync(copy, isOver, lag, backoff, cancellationToken);
                    return;
                }
                catch (Exception failure) when (copy.MayHaveUnfinished && failure is not CopyConflictException)
                {
                    await DeleteUnfinishedAsync();
                    throw;
                }
                finally
                {
                    _evictions.Log(progress, isLast: true);
                }
            }
            catch (Exception failure) when (TextOf(failure) is { } text)
            {
                if (text != _trouble)
                {
                    progress.Log($"{text}; retrying");
                    _trouble = text;
                }

                await Task.Delay(backoff.Next(), clock, cancellationToken);
            }
            catch (Exception failure) when (failure is RedisErrorException or CopyConflictException)
            {
                throw new TransferException(failure.Message);
            }
        }
    }

    private async Task RunAsync(
        ClusterCopy copy, Func<ClusterCopy, CancellationToken, Task<bool>> isOver, CopyLag lag, Backoff backoff,
        CancellationToken cancellationToken)
    {
        copy.OnSplit = LogSplit;
        await copy.BeginAsync(_evictions, cancellationToken);
        bool wasWhole = copy.Place.IsWhole;
        long counted = clock.GetTimestamp();
        do
        {
            await copy.StepAsync(PollInterval, cancellationToken);
            backoff.Reset();
            wasWhole = Report(copy, wasWhole, await lag.OfAsync(copy, cancellationToken));
            if (clock.GetElapsedTime(counted) >= PollInterval)
            {
                counted = clock.GetTimestamp();
                await copy.CountEvictionsAsync(cancellationToken);
                _evictions.Log(progress);
            }
        }
        while (!await isOver(copy, cancellationToken));

        await copy.CountEvictionsAsync(cancellationToken);
    }

    /// <summary>The copy may not resume soon, or at all. Replies may be pending on its connections, so this opens others.</summary>
    private async Task DeleteUnfinishedAsync()
    {
        using var timeout = new CancellationTokenSource(GracePeriod.Length, clock);
        try
        {
            await using ClusterCopy copy = await open(timeout.Token);
            await copy.DeleteUnfinishedAsync(timeout.Token);
        }
        catch (Exception failure) when (failure is IOException or RedisErrorException or HoldfastException or CopyConflictException
            or OperationCanceledException)
        {
            // The first failure is the one to report. The copy deletes the staging key when it resumes.
        }
    }

    private void LogSplit()
    {
        if (_splitLogged is not { } last || clock.GetElapsedTime(last) >= SplitLogInterval)
        {
            _splitLogged = clock.GetTimestamp();
            progress.Log("warning: a transaction or backlog is too large for one write, so readers of the copy can see a part of it");
        }
    }

    private bool Report(ClusterCopy copy, bool wasWhole, TimeSpan behind)
    {
        if (_trouble is not null)
        {
            _trouble = null;
            progress.Log("resumed");
        }

        if (copy.Place.IsWhole != wasWhole)
        {
            progress.Log(wasWhole
                ? "a flush was too large for one write, or some changes are no longer in the source cluster's history: comparing all keys "
                    + "to catch up. Until then, readers of the copy see a mix of old and new data"
                : string.Create(CultureInfo.InvariantCulture, $"all keys are in sync; keys copied: {copy.Copied:N0}"));
        }

        progress.ShowStatus(copy.Place.IsWhole
            ? string.Create(CultureInfo.InvariantCulture, $"{copy.Changes:N0} changes, {behind.TotalSeconds:0.0} s behind")
            : string.Create(CultureInfo.InvariantCulture, $"copying: {copy.Copied:N0} keys"));
        return copy.Place.IsWhole;
    }

    /// <summary>What is said of a failure that may pass; null of others.</summary>
    private static string? TextOf(Exception failure) => failure switch
    {
        IOException => failure.Message,
        RedisErrorException { Code: "LOADING" or "BUSY" or "OOM" or "MISCONF" or "READONLY" or "MASTERDOWN" or "NOREPLICAS" or "TRYAGAIN" or "CLUSTERDOWN" or "UNKNOWN" } => failure.Message,
        HoldfastException { Code: not (FaultCode.BadRequest or FaultCode.Unsupported or FaultCode.LoginRequired or FaultCode.Forbidden) } refusal => refusal.Fault.Detail.Length > 0 ? refusal.Fault.Detail : refusal.Code.Name(),
        _ => null,
    };
}
