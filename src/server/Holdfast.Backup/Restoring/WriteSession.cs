using Holdfast.Api;
using Holdfast.Backup.Cluster;
using Holdfast.Primitives;

namespace Holdfast.Backup.Restoring;

/// <summary>Numbers writes, which are sent one at a time, so that a retry is not applied twice.</summary>
internal sealed class WriteSession(ClusterCalls calls, TimeProvider clock)
{
    /// <summary>The partition forgets a session after ten idle minutes.</summary>
    private static readonly TimeSpan MaxIdle = TimeSpan.FromMinutes(5);

    private SessionNumber _last;
    private PartitionId _home;
    private long _usedAt;

    /// <summary>The time since the last write.</summary>
    public TimeSpan Idle => clock.GetElapsedTime(_usedAt);

    /// <summary>Returns the encoded reply. Retries go to the partition that may have the result, while it owns the key.</summary>
    /// <exception cref="BackupRefusedException">It failed.</exception>
    public Task<byte[]> WriteAsync(Request request, CancellationToken cancellation)
    {
        Slot slot = calls.SlotOf(request.Key);
        request.Binding = Binding.Home;
        ReadOnlyMemory<byte> encoded = ClusterCalls.Encode(request);
        return calls.WithLayoutAsync(layout => SendAsync(encoded, layout.PartitionOf(slot), cancellation), cancellation);
    }

    /// <summary>Makes a call that writes to a space.</summary>
    /// <exception cref="BackupRefusedException">It failed.</exception>
    public async Task<SpaceReply<T>> CallAsync<T>(SpaceCall<T> call, CancellationToken cancellation) =>
        ClusterCalls.Read(call, await WriteAsync(call.ToRequest(), cancellation));

    private async Task<byte[]> SendAsync(ReadOnlyMemory<byte> encoded, PartitionId home, CancellationToken cancellation)
    {
        // Only one partition knows a session.
        bool isNew = _last.IsNone || Idle > MaxIdle || home != _home;
        ulong sequence = isNew ? 1 : _last.Sequence + 1;
        _last = new SessionNumber(isNew ? calls.Cluster.NewSessionId() : _last.Session, sequence, sequence);
        (_home, _usedAt) = (home, clock.GetTimestamp());
        try
        {
            return await SendLastAsync(encoded, cancellation);
        }
        catch (BackupRefusedException moved) when (moved.Fault.Code == FaultCode.Moved)
        {
            // An earlier attempt could still be applied if the slot returns, so the number is closed before the write gets a new one.
            if (!await calls.FenceAsync(home, _last, cancellation))
            {
                throw;
            }

            return await SendLastAsync(encoded, cancellation);
        }
    }

    private Task<byte[]> SendLastAsync(ReadOnlyMemory<byte> encoded, CancellationToken cancellation)
    {
        _ = Request.TryRead(encoded.Span, out Request request, out _);
        return calls.AskAsync(request with { Session = _last, Partition = _home }, cancellation);
    }
}
