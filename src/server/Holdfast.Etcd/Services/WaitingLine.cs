using System.Text;
using Google.Protobuf;
using Grpc.Core;
using Holdfast.Access;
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
    private const int CleanupRetryMs = 1000;

    private readonly SpaceKeys _keys = Operations.Keys(Join(name, "/"), Join(name, "0"));

    public SpaceKeys Keys => _keys;

    /// <summary>Reads the key that owns the lock or leads the election; null if there is none.</summary>
    public async ValueTask<SpaceReply<SpaceKeyValue?>> FindOwnerAsync()
    {
        (SpaceHeader header, SpaceTxnResult result) = await KeyService.RunAsync(call, SpaceTxn.Of(LockWaiter.OldestOf(_keys)));
        return new(header, result.Results is [SpaceRangeResult { Items: [var oldest] }] ? oldest : null);
    }

    /// <summary>Adds a key for a lease, and returns it once it is the oldest. If the wait fails, it gives up its place.</summary>
    /// <param name="lease">The lease. Zero creates one that is not renewed.</param>
    /// <param name="value">The key's value; null keeps the value of an existing key.</param>
    public async ValueTask<SpaceReply<SpaceKeyValue>> AcquireAsync(long lease, ByteString? value)
    {
        call.Rights.Require(_keys, KeyAccess.Both);
        lease = lease != 0 ? lease : (await LeaseService.GrantAsync(call, new LeaseGrantRequest { TTL = DefaultLeaseSeconds })).ID;
        string hex = lease < 0 ? $"-{-lease:x}" : $"{lease:x}";
        SpacePut put = Operations.Of(new PutRequest { Key = Join(name, "/" + hex), Value = value ?? ByteString.Empty, Lease = lease });
        var waiter = new LockWaiter(_keys, put, replacesValue: value is not null);
        await KeyService.AuthorizeAsync(call, waiter.Next!);
        try
        {
            SpaceHeader header = default;
            await call.RunUntilStoppedAsync(async () => header = await WaitAsync(waiter));
            return new(header, waiter.Key!);
        }
        catch (Exception failure) when (failure is RpcException or OperationCanceledException)
        {
            if (waiter.Cleanup is { } cleanup && !await TrySendAsync(call.Space, cleanup))
            {
                _ = RetryAsync(call.Space, cleanup);
            }

            throw;
        }
    }

    /// <summary>Yields the changes of some keys after a revision. It ends if they have been compacted.</summary>
    public async IAsyncEnumerable<WatchEvent> WatchAsync(IReadOnlyList<SpaceKeys> watched, long afterRevision)
    {
        using var watch = new HostedWatch(call);
        foreach (SpaceKeys keys in watched)
        {
            var spec = new WatchSpec(keys) { StartRevision = afterRevision + 1, AllowsFragments = true };
            await watch.RequestAsync(stream => stream.Create(spec));
        }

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

    // Without a leader the cleanup fails, and the client's session could keep the dead key alive forever.
    private static async Task RetryAsync(EtcdSpace space, SpaceTxn cleanup)
    {
        do
        {
            await Task.Delay(CleanupRetryMs, CancellationToken.None);
        }
        while (!space.Node.Stopping.IsCancellationRequested && !await TrySendAsync(space, cleanup));
    }

    // False if another attempt may succeed.
    private static async Task<bool> TrySendAsync(EtcdSpace space, SpaceTxn cleanup)
    {
        try
        {
            SpaceCall<SpaceTxnResult> delete = SpaceCalls.Txn(space.Name, cleanup);
            await space.SendAsync(
                delete, isStale: false, EtcdSpace.DefaultTimeoutMs, UserMeter.Unlimited, client: null, CancellationToken.None);
            return true;
        }
        catch (RpcException failure)
        {
            return failure.StatusCode is not (StatusCode.Unavailable or StatusCode.ResourceExhausted);
        }
    }

    private async Task<SpaceHeader> WaitAsync(LockWaiter waiter)
    {
        SpaceHeader header = default;
        while (waiter.Next is { } next)
        {
            if (waiter.Awaited.Count > 0)
            {
                // The wait has no limit, so it must not hold memory that other clients need.
                call.ReleaseReplies();
                await WatchAsync(waiter.Awaited, header.Revision).AnyAsync(static change => change.IsDeletion, call.Cancellation);
            }

            call.Cancellation.ThrowIfCancellationRequested();
            call.CheckLogin();
            try
            {
                SpaceCall<SpaceTxnResult> step = SpaceCalls.Txn(call.Space.Name, next);
                (header, SpaceTxnResult result) = await (step.IsWrite ? call.SendUncanceledAsync(step) : call.SendAsync(step));
                waiter.Complete(result);
            }
            catch (RpcException failure) when (waiter.Key is not null && failure.Is(SpaceError.LeaseNotFound))
            {
                break;
            }
        }

        call.Cancellation.ThrowIfCancellationRequested();
        return waiter.IsGranted ? header : throw new RpcException(new Status(StatusCode.Unknown, "mutex: session is expired"));
    }
}
