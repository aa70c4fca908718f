using Holdfast.Buffers;

namespace Holdfast.Net.Loop;

/// <summary>
/// Counts a client connection's requests and unsent output in the node's budget. A connection reads the rest of a large request only
/// after it has reserved the request's whole size. Used on the connection's loop, except for <see cref="IBudgetClient"/>.
/// </summary>
internal sealed class ConnectionBudget : IBudgetClient, ILoopWork, IDisposable
{
    /// <summary>A read is counted only afterwards, so reads are this short while the budget is used up.</summary>
    private const int ContendedReadBytes = 4096;

    /// <summary>Unsent output is counted in steps, so that a reply of many small writes takes the share's lock only a few times.</summary>
    private const long OutputStepBytes = 64 * 1024;

    private const long RetryMicros = 50_000;

    private readonly LoopConnection _connection;
    private readonly Reservation _requests;
    private readonly int _uncountedBytes;
    private Claim? _claim;
    private long _requestBytes;
    private long _outputBytes;
    private bool _isRetryScheduled;
    private volatile bool _awaitsInput;

    public ConnectionBudget(LoopConnection connection, BufferBudget budget)
    {
        _connection = connection;
        _requests = new Reservation(budget.Requests, this);
        _uncountedBytes = budget.Requests.UncountedBytes;
        Replies = new Reservation(budget.Replies, this);
    }

    /// <summary>Holds the unsent output. The handler adds the replies that it keeps itself.</summary>
    public Reservation Replies { get; }

    /// <inheritdoc cref="RequestMemory"/>
    public RequestMemory Handler { get; set; }

    /// <summary>Whether the connection may read.</summary>
    public bool MayRead { get; private set; } = true;

    /// <summary>The most that the next read may take.</summary>
    public int MaxReadBytes => _requestBytes == 0 && _requests.Share.IsContended ? ContendedReadBytes : int.MaxValue;

    /// <inheritdoc/>
    public long TransferredBytes => _connection.TransferredBytes;

    /// <inheritdoc/>
    public bool HoldsUpMemory => _awaitsInput || Volatile.Read(ref _outputBytes) > 0;

    /// <summary>Updates the reservation for requests. Returns whether <see cref="MayRead"/> has changed.</summary>
    /// <param name="inputBytes">The buffered input, or what the handler needs for its next request if that is more.</param>
    public bool CountInput(long inputBytes)
    {
        long wanted = Handler.InFlightBytes + Handler.QueuedBytes + inputBytes;
        if (wanted <= _uncountedBytes && _requestBytes == 0 && MayRead)
        {
            return false;
        }

        bool couldRead = MayRead;
        MayRead = TryResize(wanted <= _uncountedBytes ? 0 : wanted);
        _awaitsInput = _requestBytes > 0 && _claim is null && !Handler.AwaitsServer;
        return MayRead != couldRead;
    }

    /// <summary>Counts output that has grown. Returns false if the connection must be closed for it.</summary>
    public bool TryGrowOutput(long unsentBytes)
    {
        if (unsentBytes - _outputBytes < OutputStepBytes)
        {
            return true;
        }

        CountOutput(unsentBytes);
        return !Replies.IsExcessive;
    }

    /// <summary>Counts the output that the kernel has not taken.</summary>
    public void CountOutput(long unsentBytes)
    {
        long counted = unsentBytes > OutputChunk.StandardBytes ? unsentBytes : 0;
        if (counted != _outputBytes)
        {
            Replies.Add(counted - _outputBytes);
            Volatile.Write(ref _outputBytes, counted);
        }
    }

    /// <inheritdoc/>
    public void Evict(BudgetShare share) => _connection.Post(new Eviction(this));

    /// <summary>The claim was granted, or it is time to retry.</summary>
    void ILoopWork.Execute()
    {
        _isRetryScheduled = false;
        _connection.CountInput();
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _requests.Dispose();
        Replies.Dispose();
    }

    private bool TryResize(long wanted)
    {
        if (_claim is { } claim)
        {
            if (claim.IsGranted)
            {
                _requestBytes += claim.Bytes;
            }
            else if (wanted > _requestBytes)
            {
                return false;
            }
            else
            {
                claim.Cancel();
            }

            _claim = null;
        }

        long missing = wanted - _requestBytes;
        if (missing <= 0)
        {
            _requests.Add(missing);
        }
        else if (!_requests.TryAdd(missing) && !TryClaim(missing))
        {
            return false;
        }

        _requestBytes = wanted;
        return true;
    }

    private bool TryClaim(long bytes)
    {
        // Only a request that can then finish may claim memory. Otherwise a pipeline could keep an overdraft forever.
        if (Handler.AwaitsServer || _connection.IsPaused)
        {
            if (!_isRetryScheduled)
            {
                _isRetryScheduled = true;
                _connection.Loop.Schedule(_connection.Loop.NowMicros + RetryMicros, _connection.Follow(this));
            }

            return false;
        }

        Claim claim = _requests.Claim(bytes, () => _connection.Post(this));
        _claim = claim.IsGranted ? null : claim;
        return _claim is null;
    }

    private sealed class Eviction(ConnectionBudget budget) : ILoopWork
    {
        public void Execute()
        {
            if (budget.HoldsUpMemory)
            {
                budget._connection.End(budget._outputBytes > 0 ? CloseReason.OutputLimit : CloseReason.StalledInput);
            }
        }
    }
}

/// <summary>The requests that a connection's handler has consumed, and that still use memory.</summary>
/// <param name="InFlightBytes">Those that wait for their replies.</param>
/// <param name="QueuedBytes">Those that wait for further input, such as the commands of an open transaction.</param>
/// <param name="AwaitsServer">Whether the node has to act next, and will update these numbers afterwards.</param>
public readonly record struct RequestMemory(long InFlightBytes, long QueuedBytes, bool AwaitsServer);
