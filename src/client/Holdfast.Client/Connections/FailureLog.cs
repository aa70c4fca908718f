using Holdfast.Api;
using Holdfast.Client.Calls;

namespace Holdfast.Client.Connections;

/// <summary>Whom one call asked in vain, with what came of it last. Thread-safe: endpoints are asked side by side.</summary>
internal sealed class FailureLog
{
    private EndpointFailure[] _failures = [];
    private volatile object? _refusal;
    private volatile TlsException? _tlsFailure;

    /// <summary>One for an endpoint, in the order in which they were first asked.</summary>
    public IReadOnlyList<EndpointFailure> Failures => Volatile.Read(ref _failures);

    /// <summary>Whether an endpoint neither took nor refused the latest connection: it may be busy, or this machine.</summary>
    public bool IsLate { get; set; }

    /// <summary>What a node said last that was reached and doesn't serve this client, such as to a wrong secret; null when none did.</summary>
    public Fault? Refusal
    {
        get => (Fault?)_refusal;
        set => _refusal = value;
    }

    /// <summary>Notes that an endpoint is asked. What came of it before stays told until there is news, since that says more.</summary>
    public void Begin(Endpoint endpoint)
    {
        if (Failures.All(failure => failure.Endpoint != endpoint))
        {
            Note(endpoint, "the connection attempt timed out");
        }
    }

    /// <summary>Notes what came of asking an endpoint, in place of what came of it before.</summary>
    public void Note(Endpoint endpoint, string reason, TlsException? tlsFailure = null)
    {
        if (tlsFailure is not null)
        {
            _tlsFailure = tlsFailure;
        }

        var failure = new EndpointFailure(endpoint, reason);
        EndpointFailure[] before;
        EndpointFailure[] after;
        do
        {
            before = Volatile.Read(ref _failures);
            int known = Array.FindIndex(before, other => other.Endpoint == endpoint);
            after = known < 0 ? [.. before, failure] : [.. before[..known], failure, .. before[(known + 1)..]];
        }
        while (Interlocked.CompareExchange(ref _failures, after, before) != before);
    }

    /// <summary>Records the exception that prevented a connection to an endpoint.</summary>
    public void Note(Endpoint endpoint, Exception failure) => Note(endpoint, failure.Message, failure as TlsException);

    /// <summary>What the caller is told: the fault, with all of them as its detail.</summary>
    public HoldfastException ToException(Fault fault, bool unreachable)
    {
        IReadOnlyList<EndpointFailure> failures = Failures;
        string detail = string.Join("; ", failures.Select(failure => $"{failure.Endpoint}: {failure.Reason}"));
        return new HoldfastException(fault with { Detail = detail }, unreachable)
        {
            Failures = failures,
            Cause = _tlsFailure?.Cause ?? FailureCause.None,
        };
    }
}
