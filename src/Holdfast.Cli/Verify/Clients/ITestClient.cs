using Holdfast.Cli.Verify.Judging;

namespace Holdfast.Cli.Verify.Clients;

/// <summary>A client of a trial.</summary>
internal interface ITestClient : IAsyncDisposable
{
    /// <summary>Works in the current round until it is stopped; what is in flight then is finished.</summary>
    Task RunAsync(Func<Round> roundOfNow, CancellationToken stop, CancellationToken cancellationToken);
}
