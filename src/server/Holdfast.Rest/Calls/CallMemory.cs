using Holdfast.Buffers;
using Microsoft.AspNetCore.Http;

namespace Holdfast.Rest.Calls;

/// <summary>
/// One HTTP request's part of the node's budget: its body, and the replies that its response is made from. A small request reserves
/// nothing. The request's handler uses it, and the engine and the budget call it from other threads.
/// </summary>
public sealed class CallMemory(HttpBudget budget, HttpContext http) : IBudgetClient, IDisposable
{
    private Reservation? _request;
    private Reservation? _replies;
    private ITransferCounter? _connection;
    private Lock? _lock;
    private volatile bool _isReadingBody;
    private volatile bool _isBetweenResponses;
    private bool _isDisposed;
    private volatile bool _isEvicted;

    /// <summary>The node's budget.</summary>
    public BufferBudget Budget => budget.Node;

    /// <inheritdoc cref="Reservation.ReplyCopies"/>
    public int ReplyCopies { get; set; } = 1;

    /// <summary>Whether the request was aborted. After an eviction, a read can fail before the server cancels its token.</summary>
    public bool IsAborted => _isEvicted || http.RequestAborted.IsCancellationRequested;

    /// <summary>The reservation for replies, created on first use.</summary>
    public Reservation Replies => _replies ?? Open(ref _replies, Budget.Replies);

    /// <inheritdoc/>
    long ITransferCounter.TransferredBytes =>
        WhileOpen(() => (_connection ??= http.Features.Get<ITransferCounter>())?.TransferredBytes ?? 0);

    /// <inheritdoc/>
    bool IBudgetClient.HoldsUpMemory => _isReadingBody || (!_isBetweenResponses && WhileOpen(() => http.Response.HasStarted));

    private Lock Lock => LazyInitializer.EnsureInitialized(ref _lock, static () => new Lock());

    /// <summary>
    /// Waits until the body may grow to this size. The caller then reads, and calls <see cref="EndBody"/>. Returns false if the request
    /// can't wait, because too many do.
    /// </summary>
    public async ValueTask<bool> TryReserveBodyAsync(long bytes, CancellationToken cancellation)
    {
        long missing = bytes - (_request?.Bytes ?? 0);
        if (bytes <= Budget.Requests.UncountedBytes || missing <= 0)
        {
            return true;
        }

        Reservation request = _request ?? Open(ref _request, Budget.Requests);
        if (!request.TryAdd(missing))
        {
            _isReadingBody = false;
            var granted = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            if (!request.Claim(missing, granted.SetResult).IsGranted
                && !await budget.TryWaitAsync(http, missing, granted.Task, cancellation))
            {
                return false;
            }
        }

        _isReadingBody = true;
        return true;
    }

    /// <summary>The body has arrived, so the client is no longer expected to send.</summary>
    public void EndBody() => _isReadingBody = false;

    /// <summary>A response is ready, so the client is expected to read.</summary>
    public void BeginResponse() => _isBetweenResponses = false;

    /// <summary>The client has nothing to read until <see cref="BeginResponse"/>, so it can't stall.</summary>
    public void EndResponse() => _isBetweenResponses = true;

    /// <summary>Counts a part of the response that is in memory already, until the request ends.</summary>
    public void Hold(long bytes)
    {
        if (bytes > Budget.Replies.UncountedBytes)
        {
            Replies.Add(bytes);
        }
    }

    /// <summary>Aborts the request if replies that could not wait have used up all memory, and it holds much of it.</summary>
    public void AbortIfExcessive()
    {
        if (_replies is { IsExcessive: true })
        {
            // Not on the engine's thread: aborting runs the request's callbacks.
            ThreadPool.UnsafeQueueUserWorkItem(static memory => memory.Evict(memory.Budget.Replies), this, preferLocal: false);
        }
    }

    /// <inheritdoc/>
    public void Evict(BudgetShare share) => WhileOpen(() =>
    {
        _isEvicted = true;
        budget.RecordEviction(http, share);
        http.Abort();
        return true;
    });

    /// <inheritdoc/>
    public void Dispose()
    {
        // The fence pairs with the one in Lock: either this sees the lock, or its first user sees the flag.
        Volatile.Write(ref _isDisposed, true);
        Interlocked.MemoryBarrier();
        if (_lock is { } opened)
        {
            lock (opened)
            {
                _request?.Dispose();
                _replies?.Dispose();
            }
        }
    }

    private Reservation Open(ref Reservation? field, BudgetShare share)
    {
        lock (Lock)
        {
            field ??= new Reservation(share, this) { ReplyCopies = ReplyCopies };
            if (Volatile.Read(ref _isDisposed))
            {
                field.Dispose();
            }

            return field;
        }
    }

    /// <summary>The server reuses the context once the request has ended.</summary>
    private T? WhileOpen<T>(Func<T> use)
    {
        lock (Lock)
        {
            return Volatile.Read(ref _isDisposed) ? default : use();
        }
    }
}
