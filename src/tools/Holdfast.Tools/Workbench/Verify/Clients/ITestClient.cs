using Holdfast.Workbench.Verify.Consistency;

namespace Holdfast.Workbench.Verify.Clients;

/// <summary>A client that generates load for the consistency scenario and records the results.</summary>
internal interface ITestClient : IAsyncDisposable
{
    /// <summary>Works in the current round until it is stopped; what is in flight then is finished.</summary>
    Task RunAsync(Func<Round> roundOfNow, CancellationToken stop, CancellationToken cancellationToken);
}
