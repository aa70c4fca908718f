using Holdfast.Verify;

namespace Holdfast.Workbench.Verify.Clients;

/// <summary>Executes the operations of a history against a cluster, over one protocol.</summary>
internal interface IStore : IAsyncDisposable
{
    /// <summary>Carries out an operation on keys of a round, and gives it with what came of it.</summary>
    Task<ClientOperation> RunAsync(int round, ClientOperation asked, CancellationToken cancellationToken);
}
