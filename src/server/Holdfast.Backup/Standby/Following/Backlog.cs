using Holdfast.Api;
using Holdfast.Backup.Standby.Applying;
using Holdfast.Backup.Standby.Link;
using Holdfast.Backup.Stores;

namespace Holdfast.Backup.Standby.Following;

/// <summary>Consecutive replies of the primary that are not applied yet, joined into one. One caller.</summary>
/// <param name="host">The node.</param>
/// <param name="status">Learns that data arrives.</param>
/// <param name="state">The state to report meanwhile.</param>
internal sealed class Backlog(SiteHost host, FollowerStatus status, StandbyState state) : IDisposable
{
    private static readonly TimeSpan ReceiveInterval = TimeSpan.FromSeconds(1);

    public FileSpool Files { get; } = new(host.Storage) { OnFile = () => status.Receive(state) };

    /// <summary>Null until the first reply is complete.</summary>
    public FeedReply? Reply { get; private set; }

    /// <summary>When the last reply was requested. It includes all writes that the primary had acknowledged by then.</summary>
    public DateTimeOffset RequestedAt { get; private set; }

    /// <inheritdoc cref="StandbyView.ClockSkewMs"/>
    public long SkewMs { get; private set; }

    /// <summary>Adds one reply.</summary>
    public async Task ReceiveAsync(ISiteLink link, FeedRequest request, CancellationToken cancellation)
    {
        DateTimeOffset sent = host.Clock.GetUtcNow();
        FeedReply next;
        try
        {
            status.SetWaiting(true);
            next = await link.ReadAsync(request, Files, () => status.SetWaiting(true), cancellation);
        }
        finally
        {
            status.SetWaiting(false);
        }

        DateTimeOffset received = host.Clock.GetUtcNow();
        TimeSpan skew = next.Time < sent ? sent - next.Time : next.Time > received ? received - next.Time : TimeSpan.Zero;
        (RequestedAt, SkewMs) = (sent, (long)skew.TotalMilliseconds);
        Reply = Reply is not { } earlier ? next : next with
        {
            Parts = [.. earlier.Parts, .. next.Parts],
            Users = next.Users ?? earlier.Users,
            Libraries = next.Libraries ?? earlier.Libraries,
            Settings = next.Settings ?? earlier.Settings,
            Indexes = next.Indexes ?? earlier.Indexes,
        };
    }

    /// <summary>Adds a reply each second, until it is cancelled, too large, or meets a failure that no retry can end.</summary>
    public async Task KeepReceivingAsync(ISiteLink link, FeedRequest first, long maxBytes, CancellationToken cancellation)
    {
        while (Files.Bytes < maxBytes && Reply is not { IsFinal: true })
        {
            await Task.Delay(ReceiveInterval, host.Clock, cancellation).ConfigureAwait(SiteHost.IgnoresCancellation);
            if (cancellation.IsCancellationRequested)
            {
                return;
            }

            try
            {
                await ReceiveAsync(link, Reply is null ? first : first.After(Reply), cancellation);
                status.Receive(state);
            }
            catch (SiteLinkException failure) when (failure.Code.Row().IsPassing)
            {
                status.Fail(failure.Message, isOfLink: true);
            }
            catch (Exception failure) when (failure is OperationCanceledException or SiteLinkException or BackupStoreException)
            {
                // The follower's next request meets the same failure, and handles it.
                return;
            }
        }
    }

    /// <inheritdoc/>
    public void Dispose() => Files.Dispose();
}
