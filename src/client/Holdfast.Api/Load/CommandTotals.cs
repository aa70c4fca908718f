namespace Holdfast.Api;

/// <summary>A snapshot of what a node has counted for one Redis command.</summary>
/// <param name="Name">The command's full name, such as <c>client|list</c>.</param>
/// <param name="Calls">How often it was called.</param>
/// <param name="Latencies">The durations of the calls that needed the store; null if none did.</param>
/// <param name="MayBlock">Whether its durations include the time that it waited for another client.</param>
public sealed record CommandTotals(string Name, long Calls, LatencyCounts? Latencies, bool MayBlock);
