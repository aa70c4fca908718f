using System.Runtime.ExceptionServices;
using System.Text;
using Holdfast.Api;
using Holdfast.Client;
using Holdfast.Primitives;
using Holdfast.Redis;
using Holdfast.Transfer.Eviction;
using Holdfast.Transfer.Input;
using Holdfast.Transfer.Replay;

namespace Holdfast.Transfer.Files;

/// <summary>
/// Puts records, many at a time. Stops at the first that fails, once those on their way are answered. A dump can't be edited or resumed
/// at a line, so a key of it that is too large is left out and reported. A collection in several parts ends up whole or absent:
/// it is built under a staging key, which must still exist for each later part, and is renamed after the last one.
/// </summary>
internal sealed class Importer(
    IHoldfastClient client, TimeSpan retryFor, SkipReport skipReport, EvictionReport evictions, TimeProvider clock)
{
    /// <summary>Enough to fill the batches of every partition; more only waits longer.</summary>
    private const int MaxInFlight = 512;

    private const long BytesInFlight = 32 * 1024 * 1024;

    /// <summary>A put of the same record is harmless, so a record whose outcome is unknown is sent again.</summary>
    private readonly WriteOptions _options = new() { Timeout = retryFor, RetryUnknown = true };

    private readonly InFlightRecords _window = new(MaxInFlight, BytesInFlight);
    private readonly Lock _lock = new();
    private readonly HashSet<byte[]> _oversized = new(BytesComparer.Instance);
    private readonly HashSet<CollectionParts> _failed = [];
    private (long Line, Exception Failure)? _first;
    private long _acknowledged;

    /// <summary>Receives each key before it is written.</summary>
    public Action<SourceKey>? OnKey { get; init; }

    /// <summary>The records that the cluster has acknowledged; a collection in parts counts once.</summary>
    public long Acknowledged => Volatile.Read(ref _acknowledged);

    /// <summary>Once the import has ended: the line before which every record is acknowledged.</summary>
    public long Reached { get; private set; } = 1;

    /// <summary>Once the import has ended: the keys of a dump that were too large.</summary>
    public IEnumerable<SourceKey> Oversized => _oversized.Select(SourceKeyOf);

    /// <summary>Puts all records.</summary>
    /// <param name="records">The records, in the order of their lines.</param>
    /// <param name="progress">Called with the number acknowledged, now and then.</param>
    /// <param name="cancellationToken">Ends the import; what is on its way may still take effect.</param>
    /// <exception cref="BadLineException">A line is no record.</exception>
    /// <exception cref="HoldfastException">The cluster refused the record on the line <see cref="Reached"/>.</exception>
    public async Task RunAsync(IAsyncEnumerable<KeyRecord> records, Action<long> progress, CancellationToken cancellationToken)
    {
        // A part that is abandoned in flight could arrive after its collection was deleted.
        using var grace = new GracePeriod(cancellationToken);
        CollectionParts? parts = null;
        bool continues = false;
        try
        {
            await foreach (KeyRecord record in CollectionParts.MarkAsync(records, cancellationToken))
            {
                Reached = record.Line;
                if (!continues && (record.IsContinued || parts is { IsStaged: true }))
                {
                    // A file may contain a staging key that an earlier import left behind, and its record must not interfere.
                    await _window.EmptyAsync();
                }

                parts = continues ? parts : record.Type == KeyType.String ? null : new CollectionParts(record);
                continues = record.IsContinued;
                await _window.EnterAsync(record, cancellationToken);
                if (HasFailed || cancellationToken.IsCancellationRequested)
                {
                    _window.Leave(record);
                    break;
                }

                OnKey?.Invoke(SourceKeyOf(record.Key));
                _ = PutAsync(record, parts, parts is null ? cancellationToken : grace.Token);
                progress(Acknowledged);
            }
        }
        catch (BadLineException exception)
        {
            Fail(exception.Line, exception);
        }
        finally
        {
            await _window.EmptyAsync();
            Reached = _first?.Line ?? Reached;
            await DeleteIncompleteAsync([.. _failed.Append(parts).OfType<CollectionParts>().Distinct().Where(one => one.IsIncomplete)]);
        }

        cancellationToken.ThrowIfCancellationRequested();
        if (_first is var (_, failure))
        {
            // With where it happened: what is no answer of the cluster is a fault of this program.
            ExceptionDispatchInfo.Throw(failure);
        }
    }

    private bool HasFailed
    {
        get
        {
            lock (_lock)
            {
                return _first is not null;
            }
        }
    }

    private void Fail(long line, Exception failure)
    {
        lock (_lock)
        {
            _first = _first is { } first && first.Line < line ? first : (line, failure);
        }
    }

    private static SourceKey SourceKeyOf(byte[] key) => new(KeyDatabase.Of(key), KeyDatabase.NameOf(key).ToArray());

    // JSON.SET reports a limit as an invalid argument.
    private static bool IsTooLarge(KeyRecord record, HoldfastException refusal) => refusal.Code == FaultCode.ValueTooLarge
        || (record.Type == KeyType.Json && StoredErrors.IsLimit(Encoding.UTF8.GetBytes(refusal.Fault.Detail)));

    private bool IsOversized(byte[] key)
    {
        lock (_lock)
        {
            return _oversized.Count > 0 && _oversized.Contains(key);
        }
    }

    private async Task DeleteIncompleteAsync(List<CollectionParts> incomplete)
    {
        using var timeout = new CancellationTokenSource(GracePeriod.Length, clock);
        foreach (CollectionParts parts in incomplete)
        {
            Reached = Math.Min(Reached, parts.FirstLine);
            Interlocked.Add(ref _acknowledged, parts.IsCounted ? -1 : 0);
            try
            {
                await client.DeleteAsync(parts.Target, _options, timeout.Token);
            }
            catch (Exception failure) when (failure is HoldfastException or OperationCanceledException)
            {
                skipReport.Warn($"the key {SkipReport.Shown(SourceKeyOf(parts.Target).Bytes)} "
                    + "may be incomplete, and could not be deleted: repeat the import");
            }
        }
    }

    private async Task WriteAsync(KeyRecord record, CollectionParts? parts, CancellationToken cancellationToken)
    {
        if (parts is null)
        {
            bool expires = record.TimeToLive is not null || record.DeadlineMs > 0;
            WriteOptions options = expires ? _options with { TimeToLive = record.TimeToLive, DeadlineMs = record.DeadlineMs } : _options;
            await client.PutAsync(record.Key, record.Value, options, cancellationToken);
            Interlocked.Increment(ref _acknowledged);
            return;
        }

        try
        {
            await WriteCollectionAsync(record, parts, cancellationToken);
            if (!record.IsContinued)
            {
                await PublishAsync(parts, cancellationToken);
            }

            // An import that is resumed within a collection counts it, too.
            int added = parts.IsCounted || (record.IsLaterPart && Acknowledged > 0) ? 0 : 1;
            parts.IsCounted |= added > 0;
            Interlocked.Add(ref _acknowledged, added);
        }
        catch (HoldfastException absent) when (absent.Code == FaultCode.ConditionFailed)
        {
            parts.IsLost = true;
            Interlocked.Add(ref _acknowledged, parts.IsCounted ? -1 : 0);
            if (evictions.MayEvict && parts.IsTouched)
            {
                evictions.AddNoticed();
            }
            else
            {
                skipReport.AddKey(SourceKeyOf(record.Key), "the cluster doesn't have its earlier parts");
            }
        }
    }

    private async Task WriteCollectionAsync(KeyRecord record, CollectionParts parts, CancellationToken cancellationToken)
    {
        long nowMs = clock.GetUtcNow().ToUnixTimeMilliseconds();
        byte[] log = record.HasFieldTtls
            ? EditLog.WithFieldDeadlines(record.Value, ttlMs => Math.Min(nowMs + ttlMs, EditLog.MaxFieldDeadlineMs))
            : record.Value;

        // A document's log can be ten times as long as its text, and only JSON.SET enforces the size limit.
        Batch batch = record.Type == KeyType.Json
            ? Batch.OfDocument(parts.Target, DocumentType.TextOf(log), record.TimeToLive)
            : Batch.Build(parts.Target, log, record.TimeToLive, ifPresent: record.IsLaterPart && parts.MustExist(nowMs));
        batch = record.DeadlineMs > 0 ? batch.ExpireAt(parts.Target, record.DeadlineMs) : batch;

        // The old value goes first, so that memory needn't hold both.
        batch = parts.IsStaged && !record.IsLaterPart ? batch.Delete(record.Key) : batch;
        await client.BatchAsync(batch, new WriteOptions { Timeout = retryFor }, cancellationToken);
        parts.AddWritten(log);
    }

    private async Task PublishAsync(CollectionParts parts, CancellationToken cancellationToken)
    {
        try
        {
            await (parts.IsStaged
                ? client.BatchAsync(Batch.OfRename(parts.Target, parts.Key), new WriteOptions { Timeout = retryFor }, cancellationToken)
                : Task.CompletedTask);
        }
        catch (HoldfastException absent) when (absent.Code == FaultCode.NotFound)
        {
            // The collection was evicted or has expired, or an earlier attempt has renamed it.
        }

        parts.Complete();
    }

    private async Task LeaveOutAsync(KeyRecord record, CollectionParts? parts, CancellationToken cancellationToken)
    {
        skipReport.AddKey(SourceKeyOf(record.Key),
            $"{(record.Type is KeyType.String or KeyType.Json ? "its value" : "one of its elements")} is larger than the cluster allows");
        lock (_lock)
        {
            _oversized.Add(record.Key);
        }

        // Earlier parts, or an older value, would pass for the source's.
        await client.DeleteAsync(record.IsLaterPart ? parts!.Target : record.Key, _options, cancellationToken);
        Interlocked.Add(ref _acknowledged, record.IsLaterPart ? -1 : 0);
    }

    /// <summary>Never throws: a failure is kept for the end.</summary>
    private async Task PutAsync(KeyRecord record, CollectionParts? parts, CancellationToken cancellationToken)
    {
        try
        {
            try
            {
                bool isSkipped = IsOversized(record.Key) || parts is { IsLost: true };
                await (isSkipped ? Task.CompletedTask : WriteAsync(record, parts, cancellationToken));
            }
            catch (HoldfastException refusal) when (IsTooLarge(record, refusal) && record.Line == 0)
            {
                await LeaveOutAsync(record, parts, cancellationToken);
                parts?.IsLost = true;
            }
        }
        catch (Exception exception)
        {
            Fail(record.Line, exception);
            if (parts is not null)
            {
                parts.IsTouched |= exception is not HoldfastException { Outcome: Outcome.NotApplied };
                lock (_lock)
                {
                    _failed.Add(parts);
                }
            }
        }
        finally
        {
            _window.Leave(record);
        }
    }
}
