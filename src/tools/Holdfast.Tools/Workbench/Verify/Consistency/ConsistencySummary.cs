using Holdfast.Primitives;
using Holdfast.Workbench.Verify.Clients;
using Holdfast.Workbench.Verify.Faults;

namespace Holdfast.Workbench.Verify.Consistency;

/// <summary>The totals of a <see cref="ConsistencyScenario"/>.</summary>
/// <param name="Clients">The outcomes of the clients' operations.</param>
/// <param name="Faults">The names of the faults that were injected.</param>
internal sealed record ConsistencySummary(OperationStats Clients, IReadOnlySet<string> Faults)
{
    /// <summary>A run with fewer replies has not tested the cluster.</summary>
    public const int MinReplies = 200;

    public int CheckedKeys { get; init; }

    /// <summary>The keys that had too many writes of unknown outcome to be checked.</summary>
    public int UndecidedKeys { get; init; }

    public int WatchedChanges { get; init; }

    public int PipelinedCommands { get; init; }

    public void Print(TextWriter output)
    {
        output.WriteLine($"clients saw   {Clients}");
        if (Clients.DescribeFaults() is { Length: > 0 } faults)
        {
            output.WriteLine($"failures      {faults}");
        }

        string undecided = UndecidedKeys == 0
            ? ""
            : $"; {Plural.Of(UndecidedKeys, "key")} could not be checked, because too many writes have an unknown outcome";
        string[] untested = [.. LocalFaults.Names.Except(Faults), "clock jumps, disk corruption, nodes joining or leaving"];
        output.WriteLine($"longest wait  {Clients.LongestWait.TotalSeconds:0.0} s during which no client got a reply");
        output.WriteLine($"checked       {CheckedKeys:N0} keys, and {WatchedChanges:N0} changes that a watch received{undecided}");
        output.WriteLine($"pipelines     {PipelinedCommands:N0} commands were checked for execution order");
        output.WriteLine($"not tested    {string.Join(", ", untested)}");
        output.WriteLine("              key expiration, blocking commands");
        output.WriteLine();
    }

    /// <summary>Null if there were enough replies to pass.</summary>
    public string? WhyInconclusive() => Clients.Answered >= MinReplies
        ? null
        : $"the result is inconclusive: the cluster answered only {Clients.Answered} operations; run the test longer with --for";
}
