using System.Buffers;
using System.Text;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Simulation;

/// <summary>A client's operation as the native protocol has it.</summary>
internal static class ClientRequest
{
    public static byte[] Encode(ulong id, ClientOperation operation, in WriteIdentity identity, World world, uint timeoutMs)
    {
        ArrayBufferWriter<byte> output = new(256);
        Request request = operation is { IsOfOneMoment: true, Moment.High: 0, Moment.Low: 0 } ? new Request { Operation = Operation.Cut } : OperationRequest.Of(operation);
        if (request.Operation == Operation.Cut && id % 2 == 0)
        {
            // As MULTI asks for it.
            BatchBuilder batch = new();
            batch.Add(request);
            request = batch.ToRequest(default, sequential: true);
        }

        request.Id = id;
        request.TimeoutMs = timeoutMs;
        request.Partition = operation.IsOfOneMoment
            ? new PartitionId(operation.ShownBy)
            : identity.Home ?? world.PartitionOf(operation.Key);
        if (world.Options.HasResizes)
        {
            request.SlotVersion = request.Operation != Operation.List ? null
                : operation.IsOfOneMoment ? 0
                : world.Layout.VersionOf(request.Partition);
            request.Binding = identity.Home is null ? Binding.None : Binding.Home;
        }

        request.Cut = operation.Moment;
        request.Session = identity.Session;
        if (identity.Token is { } token)
        {
            request.Token = Encoding.Latin1.GetBytes(token);
            request.Fingerprint = Crc32C.Compute(request.Value, Crc32C.Compute(request.Key));
        }

        request.Write(output);
        return output.WrittenSpan.ToArray();
    }
}
