using System.Globalization;

namespace Holdfast.Server.Hosting;

/// <summary>The CPU time that a container or service may use. Once a period's quota is spent, the kernel pauses all threads.</summary>
internal static class CpuQuota
{
    /// <summary>One client makes two threads poll, and the other threads need time as well.</summary>
    private const double MinCoresForPolling = 3;

    /// <summary>Whether polling threads would stay within a quota, in cores.</summary>
    public static bool AllowsPolling(double? quota) => quota is null or >= MinCoresForPolling;

    /// <summary>The quota of this process in cores; null if it has none.</summary>
    /// <param name="root">The directory that contains <c>proc</c> and <c>sys</c>.</param>
    public static double? Find(string root = "/") =>
        ControlGroups.Find(root, "cpu").Min(static group => Read(group.Directory, group.IsVersion2));

    private static double? Read(string directory, bool isVersion2)
    {
        string[] fields = isVersion2
            ? ControlGroups.Read(directory, "cpu.max").Split(' ')
            : [ControlGroups.Read(directory, "cpu.cfs_quota_us"), ControlGroups.Read(directory, "cpu.cfs_period_us")];

        // Without a quota, the first field is "max" or -1.
        return fields.Length == 2
            && long.TryParse(fields[0], CultureInfo.InvariantCulture, out long quota) && quota > 0
            && long.TryParse(fields[1], CultureInfo.InvariantCulture, out long period)
            ? (double)quota / period
            : null;
    }
}
