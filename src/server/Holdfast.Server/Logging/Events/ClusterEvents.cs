using Microsoft.Extensions.Logging;

namespace Holdfast.Server.Logging;

/// <summary>Log events: the cluster. An ID and its name never change, and are never reused.</summary>
internal static partial class ClusterEvents
{
    [LoggerMessage(3000, LogLevel.Information, "node {Node} ({Address}) is up")]
    public static partial void NodeUp(this ILogger log, uint node, string address);

    [LoggerMessage(3001, LogLevel.Warning, "node {Node} ({Address}) is unreachable: check its process, its log and the network")]
    public static partial void NodeUnreachable(this ILogger log, uint node, string address);

    [LoggerMessage(3002, LogLevel.Information, "node {Node} ({Address}) is back")]
    public static partial void NodeBack(this ILogger log, uint node, string address);

    [LoggerMessage(3003, LogLevel.Information, "node {Node} has left the cluster")]
    public static partial void NodeLeft(this ILogger log, uint node);

    [LoggerMessage(3004, LogLevel.Warning, "problem: {Problem}; {Remedy} ({Code})")]
    public static partial void Problem(this ILogger log, string problem, string remedy, string code);

    [LoggerMessage(3005, LogLevel.Error, "problem: {Problem}; {Remedy} ({Code})")]
    public static partial void SeriousProblem(this ILogger log, string problem, string remedy, string code);

    [LoggerMessage(3006, LogLevel.Information, "resolved: {Problem} ({Code})")]
    public static partial void ProblemResolved(this ILogger log, string problem, string code);

    [LoggerMessage(3007, LogLevel.Debug, "partition {Partition} is led by node {Node} in term {Term}")]
    public static partial void LeaderChanged(this ILogger log, uint partition, uint node, ulong term);

    [LoggerMessage(3008, LogLevel.Information, "the election timeout is now {Milliseconds} ms, because {Reason}")]
    public static partial void ElectionTimeoutChanged(this ILogger log, int milliseconds, string reason);

    [LoggerMessage(3009, LogLevel.Information, "hint: {Hint}; {Advice} ({Code})")]
    public static partial void Hint(this ILogger log, string hint, string advice, string code);

    [LoggerMessage(3010, LogLevel.Information, "the number of partitions is changing from {From} to {To}")]
    public static partial void ResizeStarted(this ILogger log, int from, int to);

    [LoggerMessage(3011, LogLevel.Information, "the resize has finished; partitions: {Partitions}, slots too large to move: {HeavySlots}")]
    public static partial void ResizeFinished(this ILogger log, int partitions, int heavySlots);
}
