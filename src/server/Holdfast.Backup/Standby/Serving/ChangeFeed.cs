using Holdfast.Api;
using Holdfast.Backup.Cluster;
using Holdfast.Backup.Format;
using Holdfast.Backup.Standby.Link;
using Holdfast.Backup.Standby.State;
using Holdfast.Backup.Stores;
using Holdfast.Backup.Taking;

namespace Holdfast.Backup.Standby.Serving;

/// <summary>
/// Serves a standby's requests at the primary: each reply is a backup that ends at a consistent moment. The many reads for it stay within
/// the primary's site, and nothing is kept between two requests. Thread-safe.
/// </summary>
internal sealed class ChangeFeed(ClusterCalls calls, SiteStore store, DefinitionReader definitions, TimeProvider clock)
{
    /// <summary>A node that is cut off says so early, and the standby tries another.</summary>
    private static readonly TimeSpan QuorumTimeout = TimeSpan.FromSeconds(3);

    /// <summary>During a full copy, the changes are sent this often, so that the history needn't hold them.</summary>
    private static readonly TimeSpan CopyStepInterval = TimeSpan.FromSeconds(1);

    /// <inheritdoc cref="StandbyService.ReadAsync"/>
    public async Task<FeedReply> ReadAsync(FeedRequest request, IFileSink files, CancellationToken cancellation)
    {
        ClusterView view = calls.Cluster.View;
        SiteRecord site = store.Record;
        Check(request, view, site);
        (bool isFinal, ulong[] now) = await ReadPositionsAsync(site, cancellation);
        IReadOnlyList<BackupManifest> parts;
        try
        {
            // The last step needs a moment in any case, which waits for the transactions that have prepared.
            parts = request.From is not { } from ? await CopyAsync(request, files, cancellation)
                : !isFinal && !request.WholeKeys && now.SequenceEqual(from) ? []
                : [await StepAsync(request, from, now, files, cancellation)];
        }
        catch (ChangesLostException)
        {
            throw SiteErrors.Of(
                FaultCode.SnapshotGone,
                "the primary's history no longer has the changes that the standby needs; if this repeats, raise its --watch-history");
        }

        // They are read after the keys, so that no key arrives before a function or an index that it depends on.
        (Definitions stored, IReadOnlyDictionary<string, string> settings, DefinitionDigests digests) =
            await definitions.ReadAsync(cancellation);

        // A flush drops the standby's indexes, which the primary may have created again.
        DefinitionDigests? known = request.From is null || parts.Any(static part => part.SlotFlushes is not null) ? null : request.Known;
        return new FeedReply(parts, digests, site.Epoch, view.Epoch, clock.GetUtcNow())
        {
            IsFinal = isFinal,
            Users = known?.Users == digests.Users ? null : stored.Users,
            Libraries = known?.Libraries == digests.Libraries ? null : stored.Libraries,
            Settings = known?.Settings == digests.Settings ? null : settings,
            Indexes = known?.Indexes == digests.Indexes ? null : stored.Indexes.Encoded,
        };
    }

    private static void Check(FeedRequest request, ClusterView view, SiteRecord site)
    {
        SiteErrors.RequireCluster(request.Primary, view);
        if (site.IsStandby && !(site is { HasYielded: true, Takeover: null } && site.PeerId == request.Standby))
        {
            throw SiteErrors.Of(FaultCode.ReadOnly, $"that cluster is now a standby itself, of {site.Peer}");
        }

        if (request.Recoveries < view.Epoch)
        {
            throw SiteErrors.Of(
                FaultCode.ConditionFailed, "the primary was recovered from the loss of a majority, and may lack writes that are only here");
        }
    }

    private async Task<(bool IsFinal, ulong[] Positions)> ReadPositionsAsync(SiteRecord site, CancellationToken cancellation)
    {
        using var timeout = new CancellationTokenSource(QuorumTimeout, clock);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellation, timeout.Token);
        try
        {
            bool isFinal = site.IsStandby && (await store.ReadStateAsync(either.Token)).Writer != 0;
            return (isFinal, await calls.ReadPositionsAsync(either.Token));
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            throw SiteErrors.Of(FaultCode.NoLeader, "some partitions of the primary have no leader");
        }
    }

    private async Task<List<BackupManifest>> CopyAsync(FeedRequest request, IFileSink files, CancellationToken cancellation)
    {
        Moment began = await calls.TakeMomentAsync(countKeys: false, cancellation);
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        Task<(string Id, BackupManifest Manifest)> copying =
            new PairCopy(calls, files, clock, isForUndo: false).RunAsync(began, ending.Token);
        try
        {
            List<BackupManifest> changes = [];
            for (bool hasEnded = false; !hasEnded;)
            {
                await Task.WhenAny(copying, Task.Delay(CopyStepInterval, clock, ending.Token));
                hasEnded = copying.IsCompleted;
                IReadOnlyList<ulong> from = changes is [.., var last] ? last.To : began.Positions;
                ulong[] now = await calls.ReadPositionsAsync(cancellation);
                if (hasEnded || !now.SequenceEqual(from))
                {
                    changes.Add(await StepAsync(request, from, now, files, cancellation));
                }
            }

            return [(await copying).Manifest with { Users = null, Libraries = null, Indexes = null, Settings = null }, .. changes];
        }
        finally
        {
#pragma warning disable VSTHRD103 // CancelAsync would leave the simulator's one thread
            ending.Cancel();
#pragma warning restore VSTHRD103
            await Task.WhenAny(copying);
        }
    }

    private Task<BackupManifest> StepAsync(
        FeedRequest request, IReadOnlyList<ulong> from, ulong[] now, IFileSink files, CancellationToken cancellation)
    {
        ChangeAttempts.RequireProgress(from, now);
        return new ChangeAttempts(calls, clock) { CopiesOverflows = request.From is null }.RunAsync(WriteAsync, cancellation);

        async Task<BackupManifest?> WriteAsync(Moment moment, Overflows overflows, int maxStringBytes)
        {
            ClusterView view = calls.Cluster.View;
            await using var writer = new DataWriter(files, view.Id!, BackupNames.NewId(moment.Time));
            var part = new ChangePart(calls, writer, [.. from], moment, stops: [], overflows, request.WholeKeys)
            {
                MaxStringBytes = maxStringBytes,
            };
            return !await part.TryWriteAsync(cancellation) ? null : part.Describe(new BackupManifest
            {
                Format = BackupManifest.NewestFormat,
                PartitionBy = calls.Cluster.PartitionBy,
                Kind = BackupKind.Changes,
                Cluster = view.Id!,
                Version = view.Version,
                Time = moment.Time,
                Files = await writer.CompleteAsync(cancellation),
            });
        }
    }
}
