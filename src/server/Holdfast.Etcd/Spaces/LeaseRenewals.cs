using Holdfast.Access;
using Holdfast.Api;

namespace Holdfast.Etcd;

/// <summary>Renews leases. Renewals are replicated, so those that arrive during one call share the next. Thread-safe.</summary>
internal sealed class LeaseRenewals(EtcdSpace space)
{
    private readonly Lock _lock = new();
    private readonly Queue<(long Id, TaskCompletionSource<SpaceReply<SpaceLease>> Result)> _waiting = new();
    private bool _isSending;

    public Task<SpaceReply<SpaceLease>> RenewAsync(long id)
    {
        var result = new TaskCompletionSource<SpaceReply<SpaceLease>>(TaskCreationOptions.RunContinuationsAsynchronously);
        bool wasSending;
        lock (_lock)
        {
            _waiting.Enqueue((id, result));
            (wasSending, _isSending) = (_isSending, true);
        }

        if (!wasSending)
        {
            _ = SendAllAsync();
        }

        return result.Task;
    }

    private async Task SendAllAsync()
    {
        while (TakeBatch() is { Count: > 0 } batch)
        {
            try
            {
                var renew = SpaceCalls.Renew(space.Name, batch.ConvertAll(static renewal => renewal.Id));
                (SpaceHeader header, IReadOnlyList<SpaceLease> leases) =
                    await space.SendAsync(
                        renew, isStale: false, EtcdSpace.DefaultTimeoutMs, UserMeter.Unlimited, client: null, CancellationToken.None);
                for (int i = 0; i < batch.Count; i++)
                {
                    batch[i].Result.SetResult(new(header, leases[i]));
                }
            }
            catch (Exception failure)
            {
                batch.ForEach(renewal => renewal.Result.TrySetException(failure));
            }
        }
    }

    private List<(long Id, TaskCompletionSource<SpaceReply<SpaceLease>> Result)> TakeBatch()
    {
        lock (_lock)
        {
            List<(long, TaskCompletionSource<SpaceReply<SpaceLease>>)> batch = [];
            while (batch.Count < SpaceLimits.MaxOperations && _waiting.TryDequeue(out var renewal))
            {
                batch.Add(renewal);
            }

            _isSending = batch.Count > 0;
            return batch;
        }
    }
}
