using Holdfast.Api;
using Holdfast.Verify;

namespace Holdfast.Cli.Verify.Judging;

/// <summary>
/// What clients did with the keys of one round. Histories of single keys stay short this way: the search for an order of a long one may take for ever.
/// Thread-safe.
/// </summary>
/// <param name="number">The round's number.</param>
/// <param name="clock">The time.</param>
/// <param name="began">When the run began.</param>
internal sealed class Round(int number, TimeProvider clock, long began)
{
    private readonly Lock _lock = new();
    private readonly History _history = new();
    private readonly List<PipelineCommand> _pipelined = [];
    private int _underWay;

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
                return _underWay == 0;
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
            _underWay++;
            long now = NowMicros;
            return new ClientOperation { Invoked = _history.NextMoment(now), InvokedAt = now, Client = client, Key = "", Operation = Operation.Get };
        }
    }

    /// <summary>Ends an operation with what came of it. What may still happen has no end.</summary>
    public void End(ClientOperation told)
    {
        lock (_lock)
        {
            _underWay--;
            long now = NowMicros;
            _history.Add(told.Outcome == OperationOutcome.Unknown ? told : told with { Completed = _history.NextMoment(now), CompletedAt = now });
        }
    }

    /// <summary>A pipeline is in flight.</summary>
    public void BeginPipeline()
    {
        lock (_lock)
        {
            _underWay++;
        }
    }

    /// <summary>Ends a pipeline with its outcomes.</summary>
    public void EndPipeline(IEnumerable<PipelineCommand> pipeline)
    {
        lock (_lock)
        {
            _underWay--;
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
