using System.Globalization;
using Holdfast.Api;

namespace Holdfast.Rest.Cluster;

/// <summary>The flags without which a new node would join, but stop the backups when it leads, or ignore the memory limit.</summary>
internal static class JoiningFlags
{
    /// <summary>The flags and their values; null if there are none.</summary>
    /// <param name="view">The cluster.</param>
    /// <param name="backups">This node's backup location, if it has one.</param>
    /// <param name="showsLocation">Whether the client may see that location. Otherwise it gets a placeholder.</param>
    public static IReadOnlyList<string>? Of(ClusterView view, string? backups, bool showsLocation)
    {
        var flags = new List<string>();
        if (backups is not null || view.Backup is not null)
        {
            flags.AddRange(["--backups", (showsLocation ? backups : null) ?? "LOCATION"]);
        }

        if (view.Nodes.Where(static node => node.MaxMemoryBytes > 0).MaxBy(static node => node.MaxMemoryBytes) is { } largest)
        {
            (long count, long rest) = Math.DivRem(largest.MaxMemoryBytes, 1 << 20);
            string size = string.Create(CultureInfo.InvariantCulture, $"{(rest == 0 ? count : largest.MaxMemoryBytes)}");
            flags.AddRange(["--max-memory", rest == 0 ? size + "MiB" : size]);
            flags.AddRange(largest.MaxmemoryPolicy is { } policy ? ["--maxmemory-policy", policy] : []);
        }

        return flags.Count > 0 ? flags : null;
    }
}
