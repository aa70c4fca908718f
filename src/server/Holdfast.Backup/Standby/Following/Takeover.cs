using Holdfast.Api;
using Holdfast.Backup.Cluster;
using Holdfast.Backup.Standby.Applying;
using Holdfast.Backup.Standby.Link;
using Holdfast.Backup.Standby.State;
using Holdfast.Primitives;

namespace Holdfast.Backup.Standby.Following;

/// <summary>Makes a standby a primary. After an interruption, the next leader of the system group repeats it.</summary>
internal static class Takeover
{
    /// <summary>Raises the revisions, and opens the partitions for clients.</summary>
    public static async Task OpenAsync(
        ClusterCalls calls, SiteStore store, SiteRecord site, SiteState state, DateTimeOffset now, CancellationToken cancellation)
    {
        (TakeoverPlan plan, SitePosition position) = (site.Takeover!, state.Position);

        // A peer that was the primary in between has raised its revisions in the same way.
        ulong[] known = [.. await calls.ReadPositionsAsync(cancellation), .. position.Positions ?? [site.PeerRevision + Revision.MaxLost]];
        await calls.RaiseRevisionsAsync(known.Max() + Revision.MaxLost, cancellation);

        // The former primary continues from here, so it gets the following changes of the spaces too.
        ulong[] start = await calls.ReadPositionsAsync(cancellation);
        int bumps = plan.Kind == TakeoverKind.Planned ? 0 : position.Positions is null ? 2 : 1;
        foreach (SpaceName[] some in (await StoredSpaces.ListAsync(calls, cancellation)).Chunk(64))
        {
            await Task.WhenAll(some.Select(space => RestartAsync(calls, space, bumps, cancellation)));
        }

        var fork = new SiteFork(plan.Epoch, start, now)
        {
            Former = position.Source,
            Positions = position.Positions,
            Definitions = position.Definitions,
            DataUntil = position.DataUntil,
            IsFinal = plan.Kind == TakeoverKind.Planned,
            KeptUsers = !site.CopiesUsers,
        };
        var own = new SitePosition { SiteVersion = position.SiteVersion, Term = position.Term, Fork = fork };
        await store.WriteAsync(state.Next(own) with { Writer = 0, IsLoading = false }, cancellation);
    }

    /// <summary>Whether <see cref="OpenAsync"/> has ended, so that only <see cref="Complete"/> is left to store.</summary>
    public static bool HasOpened(SiteRecord site, SiteState state) =>
        site.Takeover is { } plan && state.Writer == 0 && state.Position.Fork?.Epoch == plan.Epoch;

    /// <summary>The role after the takeover.</summary>
    public static SiteRecord Complete(SiteRecord site) => site.Takeover!.Kind == TakeoverKind.Forced
        ? site with { IsStandby = false, Epoch = site.Takeover.Epoch, Takeover = null, Replaces = false, HasYielded = false }
        : new SiteRecord { Version = site.Version, Epoch = site.Takeover.Epoch };

    // Leases could not be renewed here until now, so they get their full time.
    private static async Task RestartAsync(ClusterCalls calls, SpaceName space, int bumps, CancellationToken cancellation)
    {
        for (int i = 0; i < Math.Max(bumps, 1); i++)
        {
            await calls.CallAsync(bumps == 0 ? SpaceAdminCalls.RestartLeases(space) : SpaceAdminCalls.Bump(space), cancellation);
        }
    }
}
