using System.Security.Cryptography;
using System.Text;
using Holdfast.Api;
using Holdfast.Client;
using Holdfast.Client.Calls;
using Holdfast.Verify;

namespace Holdfast.Workbench.Verify.Clients;

/// <summary>Sends native-protocol requests that the .NET client has no methods for, through its connections and retries.</summary>
internal sealed class NativeStore(HoldfastClientOptions options, KeyNames names) : IStore
{
    private const int TokenBytes = 16;

    private readonly Caller _caller = new(options);

    /// <inheritdoc/>
    public async Task<ClientOperation> RunAsync(int round, ClientOperation asked, CancellationToken cancellationToken)
    {
        try
        {
            Answer answer = await _caller.CallAsync(CallOf(Store(round, asked)), cancellationToken);
            ClientOperation done = new ClientAnswer
            {
                Flags = answer.Flags,
                Revision = answer.Revision,
                Number = answer.Number,
                Payload = Encoding.Latin1.GetString(answer.Payload),
            }.Complete(asked);
            return done.Parts.Aggregate(done, (operation, part) => WithOwnKeyNames(round, operation, part.Call));
        }
        catch (HoldfastException failure)
        {
            return ClientStore.Fail(asked, failure);
        }
    }

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => _caller.DisposeAsync();

    private static Call CallOf(ClientOperation operation)
    {
        Request request = OperationRequest.Of(operation);
        bool isRepeatable = operation.Repetition != Repetition.None;
        return new Call
        {
            Operation = request.Operation,
            Flags = request.Flags,
            Key = request.Key.ToArray(),
            Value = request.Value.ToArray(),
            Argument = request.Argument,
            Revision = request.Revision,
            MaxStalenessMs = request.MaxStalenessMs,
            Token = isRepeatable ? RandomNumberGenerator.GetBytes(TokenBytes) : default,
            Repeatable = isRepeatable,
        };
    }

    /// <summary>The result of LMPOP names a key, which the history knows without the run's prefix.</summary>
    private ClientOperation WithOwnKeyNames(int round, ClientOperation batch, CollectionCall? call)
    {
        static string Encoded(ReadOnlySpan<byte> key) => Encoding.Latin1.GetString([.. BitConverter.GetBytes(key.Length), .. key]);

        string Renamed(string result, string key) =>
            result.Replace(Encoded(names.Of(round, key)), Encoded(Encoding.Latin1.GetBytes(key)), StringComparison.Ordinal);

        return call?.Function != Function.LMPop
            ? batch
            : batch with { Told = [.. batch.Told.Select(told => told with { Value = call.Keys.Aggregate(told.Value, Renamed) })] };
    }

    /// <summary>An operation with the keys as the cluster has them.</summary>
    private ClientOperation Store(int round, ClientOperation operation)
    {
        string Stored(string key) => Encoding.Latin1.GetString(names.Of(round, key));
        return operation with
        {
            Key = Stored(operation.Key),
            Value = operation.Operation is Operation.Copy or Operation.Rename ? Stored(operation.Value) : operation.Value,
            Call = operation.Call is { } call ? call with { Keys = [.. call.Keys.Select(Stored)] } : null,
            Parts = [.. operation.Parts.Select(part => Store(round, part))],
        };
    }
}
