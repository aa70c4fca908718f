using Google.Protobuf;
using Grpc.Core;
using Holdfast.Access;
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

    private static SnapshotAccess AccessOf(EtcdCall call)
    {
        UserDirectory users = call.Node.Access.Users;
        SpaceAccess settings = users.AccessTo(call.Space.Name.ToString());
        bool isOpen = !users.Default.IsProtected
            && new SpaceRules(users, users.Default, call.Space.Name).Allows(SpaceKeys.All, KeyAccess.Read);

        // etcd knows none of the cluster's users, so without a root user nobody could use the restored etcd.
        bool hasRoot = users.FindIn(settings.Keyspace, SpaceUsers.Root)?.Member!.Roles.Contains(SpaceUsers.Root) == true;
        return !settings.IsPrivate || !hasRoot ? new(NeedsLogin: !isOpen) : new(NeedsLogin: true)
        {
            EnablesAuth = true,
            Roles = settings.Roles,
            Users =
            [
                .. users.AllIn(settings.Keyspace).Where(static user => user.IsOn || SpaceUsers.OwnNameOf(user) == SpaceUsers.Root)
                    .Select(static user => (SpaceUsers.OwnNameOf(user)!, user.Member!.Roles)),
            ],
        };
    }

    private async Task<SpaceSnapshot> TakeAsync(EtcdCall call)
    {
        try
        {
            return await SpaceSnapshot.TakeAsync(new SpaceReader(call), new SnapshotOptions(directory) { Access = AccessOf(call) })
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
