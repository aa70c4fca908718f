using Holdfast.Backup.Format;
using Holdfast.Backup.Standby.Link;
using Holdfast.Backup.Standby.State;
using Holdfast.Primitives;

namespace Holdfast.Backup.Standby.Following;

/// <summary>Decides whether a former primary can follow its successor without losing anything.</summary>
internal static class Lineage
{
    /// <summary>The divergence of a cluster that the other one did not take over from.</summary>
    public const string Unrelated = "its data is not what the primary took over";

    /// <summary>Describes what only this cluster may have; null if its data is that from which the other one took over.</summary>
    /// <param name="site">This cluster's role.</param>
    /// <param name="positions">Its positions, since it refuses writes.</param>
    /// <param name="definitions">Its definitions.</param>
    /// <param name="fork">The other cluster's takeover from this one.</param>
    public static string? FindDivergence(SiteRecord site, IReadOnlyList<ulong> positions, DefinitionDigests definitions, SiteFork fork)
    {
        if (fork.Positions is not { } sent)
        {
            return Unrelated;
        }

        // A resize may have added revisions since, but no change of a key.
        if (site.HasYielded && fork.IsFinal && fork.Epoch == site.Epoch)
        {
            return null;
        }

        string since = fork.DataUntil is { } time ? $" after {time.UtcDateTime:yyyy-MM-dd'T'HH:mm:ss'Z'}" : "";
        if (!positions.AreUpTo(sent))
        {
            // A takeover or a restore skips revisions, which are then no count.
            ulong changes = positions.Index().Aggregate(0UL, (sum, own) => sum + own.Item - Math.Min(own.Item, sent.At(own.Index)));
            string what = changes < Revision.MaxLost / 2 ? Plural.Grouped((long)changes, "change") : "changes";
            return $"it has {what}{since} that the primary never received";
        }

        return !sent.AreUpTo(positions) ? "it has lost changes that the primary had received from it"
            : definitions != fork.Definitions ? $"its users, functions, indexes or settings changed{since}"
            : null;
    }
}
