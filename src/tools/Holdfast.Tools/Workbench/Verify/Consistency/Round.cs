using Holdfast.Api;
using Holdfast.Verify;

namespace Holdfast.Workbench.Verify.Consistency;

/// <summary>
/// The history of the operations on one set of keys. Clients move to new keys every few seconds, because the search for a valid order of a
/// long history can take exponential time. Thread-safe.
/// </summary>
/// <param name="number">The round's number.</param>
/// <param name="clock">The time.</param>
/// <param name="began">When the run began.</param>
internal sealed class Round(int number, TimeProvider clock, long began)
{
    private readonly Lock _lock = new();
    private readonly History _history = new();
    private readonly List<PipelineCommand> _pipelined = [];
    private int _inFlight;

    public int Number => number;

    /// <summary>How many operations have ended.</summary>
    public int Count
    {
        get
        {
            lock (_lock)
            {
                return _history.Operations.Count;
            }
        }
    }

    /// <summary>Whether no operation is under way.</summary>
    public bool IsQuiet
    {
        get
        {
            lock (_lock)
            {
                return _inFlight == 0;
            }
        }
    }

    /// <summary>When it began, in the time of the run.</summary>
    public TimeSpan Began { get; } = clock.GetElapsedTime(began);

    private long NowMicros => (long)clock.GetElapsedTime(began).TotalMicroseconds;

    /// <summary>Begins an operation: a read of nothing, to be replaced by what is asked.</summary>
    public ClientOperation Begin(int client)
    {
        lock (_lock)
        {
            _inFlight++;
            long now = NowMicros;
            return new ClientOperation { Invoked = _history.NextMoment(now), InvokedAt = now, Client = client, Key = "", Operation = Operation.Get };
        }
    }

    /// <summary>Ends an operation with what came of it. What may still happen has no end.</summary>
    public void End(ClientOperation told)
    {
        lock (_lock)
        {
            _inFlight--;
            long now = NowMicros;
            _history.Add(told.Outcome == OperationOutcome.Unknown ? told : told with { Completed = _history.NextMoment(now), CompletedAt = now });
        }
    }

    /// <summary>A pipeline is in flight.</summary>
    public void BeginPipeline()
    {
        lock (_lock)
        {
            _inFlight++;
        }
    }

    /// <summary>Ends a pipeline with its outcomes.</summary>
    public void EndPipeline(IEnumerable<PipelineCommand> pipeline)
    {
        lock (_lock)
        {
            _inFlight--;
            _pipelined.AddRange(pipeline);
        }
    }

    /// <summary>The commands of all pipelines that have ended, each client's in the order sent.</summary>
    public PipelineCommand[] Pipelined()
    {
        lock (_lock)
        {
            return [.. _pipelined];
        }
    }

    /// <summary>All operations that have ended.</summary>
    public ClientOperation[] Operations()
    {
        lock (_lock)
        {
            return [.. _history.Operations];
        }
    }
}
