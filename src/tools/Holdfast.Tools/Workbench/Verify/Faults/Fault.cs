using Holdfast.Primitives;

namespace Holdfast.Workbench.Verify.Faults;

/// <summary>A failure that is injected for a limited time.</summary>
/// <param name="Begins">What happens, for a person.</param>
/// <param name="Ends">The same of its end; null when it is over at once.</param>
/// <param name="BeginAsync">Lets it begin.</param>
/// <param name="EndAsync">Lets it end.</param>
internal sealed record Fault(string Begins, string? Ends, Func<Task> BeginAsync, Func<Task> EndAsync)
{
    /// <summary>What people call it.</summary>
    public string Name { get; init; } = "";
}

/// <summary>Creates the faults that a cluster supports.</summary>
internal interface IFaults
{
    /// <summary>The fault of a name, for nodes and with numbers that are drawn.</summary>
    Fault Draw(string name, SeededRandom random);
}
