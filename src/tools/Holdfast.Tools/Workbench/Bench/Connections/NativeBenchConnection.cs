using Holdfast.Api;
using Holdfast.Client;
using Holdfast.Workbench.Bench.Measuring;
using Holdfast.Workbench.Bench.Workload;

namespace Holdfast.Workbench.Bench.Connections;

/// <summary>The native protocol, by a client of its own.</summary>
public sealed class NativeBenchConnection(IHoldfastClient client) : IBenchConnection
{
    public long Retries => client.Retries;

    public ValueTask<OperationResult> ExecuteAsync(int lane, in BenchOperation operation) => new(ExecuteAsync(operation));

    public ValueTask DisposeAsync() => client.DisposeAsync();

    private async Task<OperationResult> ExecuteAsync(BenchOperation operation)
    {
        try
        {
            return await CallAsync(operation);
        }
        catch (HoldfastException failure)
        {
            string code = failure.Unreachable ? OperationResult.Unreachable : failure.Code.Name();
            return OperationResult.Failed(code, failure.Outcome, failure.Fault.Detail);
        }
    }

    private async Task<OperationResult> CallAsync(BenchOperation operation)
    {
        switch (operation.Kind)
        {
            case OperationKind.Read:
                return await client.GetAsync(operation.Key) is null ? OperationResult.Miss : OperationResult.Done;
            case OperationKind.Scan:
                int found = 0;
                await foreach (ListItem _ in client.ListAsync(new ListOptions { Start = operation.Key, Limit = operation.ScanLength }))
                {
                    found++;
                }

                return found == 0 ? OperationResult.Miss : OperationResult.Done;
            case OperationKind.Increment:
                await client.IncrementAsync(operation.Key);
                return OperationResult.Done;
            default:
                await client.PutAsync(operation.Key, operation.Value);
                return OperationResult.Done;
        }
    }
}
