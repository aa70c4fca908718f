using System.Text;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Verify;

/// <summary>A client's operation as the native protocol has it, but for who asks and when.</summary>
internal static class OperationRequest
{
    public static Request Of(ClientOperation operation)
    {
        Request request = Fill(operation);
        if (operation.Operation != Operation.Batch)
        {
            return request;
        }

        BatchBuilder batch = new();
        foreach (ClientOperation part in operation.Parts)
        {
            batch.Add(Fill(part));
        }

        request = batch.ToRequest(request.Key, operation.Flags.HasFlag(RequestFlags.Sequential));
        request.Flags |= operation.Flags & RequestFlags.WithoutRevisions;
        return request;
    }

    private static Request Fill(ClientOperation operation) => new()
    {
        Operation = operation.Operation,
        Flags = operation.Flags,
        Revision = new Revision(operation.IfRevision),
        Argument = operation.Argument,
        Expiry = operation.Expiry,
        MaxStalenessMs = operation.MaxStalenessMs,
        Key = Encoding.Latin1.GetBytes(operation.Key),
        Value = operation.Call?.ToBody() ?? Encoding.Latin1.GetBytes(operation.Value),
        Collections = operation.Operation == Operation.List && CollectionKeys.Has(operation.Key) ? new CollectionsAsked(WithElements: true) : null,
    };
}
