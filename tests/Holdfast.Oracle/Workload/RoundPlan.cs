namespace Holdfast.Oracle.Workload;

/// <summary>The parts of a round that apply to all of its requests.</summary>
/// <param name="Keys">The keys, at most eight. No other round uses them, so a write that takes effect very late disturbs nothing.</param>
/// <param name="Channel">The channel of all messages.</param>
/// <param name="Protocol">2 or 3, the RESP version of the clients.</param>
/// <param name="HasLargeValues">Whether strings and collections can be large.</param>
internal sealed record RoundScope(string[] Keys, string Channel, int Protocol = 2, bool HasLargeValues = false)
{
    public const int Subscribers = 2;
}

/// <summary>The requests of a round. They depend only on the seed; how they interleave is up to the cluster.</summary>
/// <param name="Scope">The keys and the channel.</param>
/// <param name="Setup">What is written before the clients start.</param>
/// <param name="Clients">The pipelines of each client. A client reads the replies to a pipeline before it sends the next.</param>
/// <param name="HyperLogLogs">The keys that must not be read as strings, because Redis caches a count in the value.</param>
internal sealed record RoundPlan(RoundScope Scope, Request[] Setup, Request[][][] Clients, string[] HyperLogLogs);
