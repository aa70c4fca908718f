using Google.Protobuf;
using Grpc.Core;
using Holdfast.Api;
using Holdfast.EtcdSnapshot;

namespace Holdfast.Etcd;

/// <summary>The Snapshot call of the Maintenance service. Thread-safe.</summary>
/// <param name="directory">Where temporary files go.</param>
internal sealed class SnapshotService(string directory)
{
    private static readonly TimeSpan SendTimeout = TimeSpan.FromMinutes(1);

    public async Task SaveAsync(StreamCall<EmptyRequest, SnapshotResponse> stream)
    {
        await stream.ReadOnlyRequestAsync();
        stream.Call.Rights.Require(SpaceKeys.All, KeyAccess.Read);
        using CallSlots.Slot slot = await stream.Call.Space.Snapshots.TakeAsync(stream.Call.Cancellation);
        using SpaceSnapshot snapshot = await TakeAsync(stream.Call);
        await SendAsync(stream, snapshot);
    }

    private static async Task SendAsync(StreamCall<EmptyRequest, SnapshotResponse> stream, SpaceSnapshot snapshot)
    {
        EtcdCall call = stream.Call;
        await using var timeout =
            new Timer(_ => call.End(EtcdErrors.Of(StatusCode.DeadlineExceeded, "the client stopped reading the snapshot")));
        ResponseHeader? header = call.Space.Headers.Of(snapshot.Header);
        await foreach ((ReadOnlyMemory<byte> bytes, long remaining) in snapshot.ReadAsync(call.Cancellation))
        {
            timeout.Change(SendTimeout, Timeout.InfiniteTimeSpan);
            await stream.WriteAsync(
                new SnapshotResponse { Header = header, RemainingBytes = (ulong)remaining, Blob = UnsafeByteOperations.UnsafeWrap(bytes) });
            header = null;
        }
    }

    private async Task<SpaceSnapshot> TakeAsync(EtcdCall call)
    {
        try
        {
            return await SpaceSnapshot.TakeAsync(new SpaceReader(call), new SnapshotOptions(directory))
                ?? throw EtcdErrors.Of(StatusCode.Aborted, "the keyspace's history was freed faster than the snapshot read it; try again");
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            throw EtcdErrors.Of(StatusCode.ResourceExhausted, $"the snapshot needs a temporary file in {directory}: {failure.Message}");
        }
    }

    private sealed class SpaceReader(EtcdCall client) : ISpaceReader
    {
        public SpaceName Name => client.Space.Name;

        public ValueTask<SpaceReply<T>> ReadAsync<T>(SpaceCall<T> call) => client.SendUncountedAsync(call);
    }
}
