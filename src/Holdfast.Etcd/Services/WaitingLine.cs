using System.Text;
using Google.Protobuf;
using Grpc.Core;
using Holdfast.Api;
using Holdfast.EtcdWatch;

namespace Holdfast.Etcd;

/// <summary>
/// The keys <c>NAME/LEASE</c> of a lock or an election. The oldest key owns it. etcd's Go client uses the same keys without these
/// services, so both kinds of client can compete for one lock.
/// </summary>
internal sealed class WaitingLine(EtcdCall call, ByteString name)
{
    private const long DefaultLeaseSeconds = 60;

    private readonly SpaceKeys _keys = Operations.Keys(Join(name, "/"), Join(name, "0"));

    public SpaceKeys Keys => _keys;

    /// <summary>A condition that holds while a key has not been deleted since it was created at a revision.</summary>
    public static SpaceCompare IsCreatedAt(SpaceKeys key, long revision) =>
        new(key, SpaceCompareField.CreateRevision, SpaceRelation.Equal) { Number = revision };

    /// <summary>Reads the key that owns the lock or leads the election; null if there is none.</summary>
    public async ValueTask<SpaceReply<SpaceKeyValue?>> FindOwnerAsync()
    {
        var oldest = new SpaceRange(_keys) { SortBy = SpaceSortField.CreateRevision, Limit = 1 };
        (SpaceHeader header, SpaceTxnResult result) = await KeyService.RunAsync(call, SpaceTxn.Of(oldest));
        return new(header, FirstKeyOf(result));
    }

    /// <summary>Adds a key for a lease, and returns it once it is the oldest. If the wait fails, it deletes the key again.</summary>
    /// <param name="lease">The lease. Zero creates one that is not renewed.</param>
    /// <param name="value">The key's value; null keeps the value of an existing key.</param>
    public async ValueTask<SpaceReply<SpaceKeyValue>> AcquireAsync(long lease, ByteString? value)
    {
        call.Rights.Require(_keys, KeyAccess.Both);
        lease = lease != 0 ? lease : (await LeaseService.GrantAsync(call, new LeaseGrantRequest { TTL = DefaultLeaseSeconds })).ID;
        string hex = lease < 0 ? $"-{-lease:x}" : $"{lease:x}";
        SpacePut put = Operations.Of(new PutRequest { Key = Join(name, "/" + hex), Value = value ?? ByteString.Empty, Lease = lease });
        var key = new SpaceKeys(put.Key);
        var read = new SpaceRange(key);

        // An existing key is written again, so that an earlier call for this lease, which is just leaving, does not delete it.
        var add = new SpaceTxn([IsCreatedAt(key, 0)], [put, read], [put with { KeepsValue = value is null }, read]);
        await KeyService.AuthorizeAsync(call, add);
        SpaceKeyValue own = FirstKeyOf((await call.SendUncanceledAsync(SpaceCalls.Txn(call.Space.Name, add))).Result)!;
        try
        {
            SpaceHeader header = default;
            await call.RunUntilStoppedAsync(async () => header = await WaitForOlderKeysAsync(own));
            return new(header, own);
        }
        catch (Exception failure) when (failure is RpcException or OperationCanceledException)
        {
            await LeaveAsync(own);
            throw;
        }
    }

    /// <summary>Yields the changes of some keys after a revision. It ends if they have been compacted.</summary>
    public async IAsyncEnumerable<WatchEvent> WatchAsync(SpaceKeys keys, long afterRevision)
    {
        using var watch = new HostedWatch(call);
        var spec = new WatchSpec(keys) { StartRevision = afterRevision + 1, AllowsFragments = true };
        await watch.RequestAsync(stream => stream.Create(spec));
        while (true)
        {
            foreach (WatchResponse response in await watch.TakeAsync())
            {
                if (response.CompactRevision > 0)
                {
                    yield break;
                }

                if (response.IsCanceled)
                {
                    throw EtcdErrors.Of(StatusCode.Unavailable, response.CancelReason);
                }

                foreach (WatchEvent change in response.Events)
                {
                    yield return change;
                }
            }
        }
    }

    private static ByteString Join(ByteString name, string suffix) =>
        ByteString.CopyFrom([.. name.Span, .. Encoding.ASCII.GetBytes(suffix)]);

    private static SpaceKeyValue? FirstKeyOf(SpaceTxnResult result) =>
        result.Results[^1] is SpaceRangeResult { Items: [var first, ..] } ? first : null;

    // Each waiter watches only the key before its own, so a release wakes one of them.
    private async Task<SpaceHeader> WaitForOlderKeysAsync(SpaceKeyValue own)
    {
        var previous = new SpaceRange(_keys)
        {
            Created = new RevisionBounds(0, own.CreateRevision - 1),
            SortBy = SpaceSortField.CreateRevision,
            IsDescending = true,
            KeysOnly = true,
            Limit = 1,
        };
        var check = new SpaceTxn([IsCreatedAt(new SpaceKeys(own.Key), own.CreateRevision)], [previous], []);
        while (true)
        {
            call.CheckLogin();
            (SpaceHeader header, SpaceTxnResult result) = await KeyService.RunAsync(call, check);
            if (!result.Succeeded)
            {
                throw new RpcException(new Status(StatusCode.Unknown, "mutex: session is expired"));
            }

            if (FirstKeyOf(result) is not { } older)
            {
                return header;
            }

            await WatchAsync(new SpaceKeys(older.Key), header.Revision).AnyAsync(static change => change.IsDeletion, call.Cancellation);
        }
    }

    private async Task LeaveAsync(SpaceKeyValue own)
    {
        var key = new SpaceKeys(own.Key);
        var isUnchanged = new SpaceCompare(key, SpaceCompareField.ModRevision, SpaceRelation.Equal) { Number = own.ModRevision };
        try
        {
            await call.SendUncanceledAsync(SpaceCalls.Txn(call.Space.Name, new SpaceTxn([isUnchanged], [new SpaceDelete(key)], [])));
        }
        catch (RpcException)
        {
            // The key then lasts as long as its lease.
        }
    }
}
