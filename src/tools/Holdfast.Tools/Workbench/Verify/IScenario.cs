namespace Holdfast.Workbench.Verify;

/// <summary>
/// One kind of verification: its clients, its events and its checks. A <see cref="VerifyRunner"/> runs it.
/// </summary>
internal interface IScenario : IAsyncDisposable
{
    /// <summary>The guarantees that held if the run passes, for the last line.</summary>
    string Guarantees { get; }

    /// <summary>Prints the first lines, before the cluster starts.</summary>
    void PrintHeader();

    /// <summary>Gets ready once the cluster is healthy. A failure here is no verdict on the cluster.</summary>
    Task SetUpAsync(CancellationToken cancellationToken);

    /// <summary>Runs clients and events, and checks the results.</summary>
    /// <exception cref="ViolationException">A rule was broken, and the scenario can't continue.</exception>
    Task RunAsync(CancellationToken cancellationToken);

    /// <summary>The clients' statistics since the previous call, for a line of the timeline.</summary>
    string TakeStatistics(TimeSpan elapsed);

    /// <summary>Prints the totals, before the verdict.</summary>
    void PrintSummary();

    /// <summary>Why a run that broke no rule proves nothing; null if it passes.</summary>
    string? WhyInconclusive() => null;
}
