namespace Holdfast.Server.Hosting;

/// <summary>Reads the limits that a container or a service manager has set for this process, in either version of cgroups.</summary>
internal static class ControlGroups
{
    /// <summary>
    /// The directories of the process's group and of all groups above it. In a container its own group is often the topmost one, whatever
    /// the path says.
    /// </summary>
    /// <param name="root">The directory that contains <c>proc</c> and <c>sys</c>.</param>
    /// <param name="controller">The controller, which in version 1 has a hierarchy of its own.</param>
    public static IEnumerable<(string Directory, bool IsVersion2)> Find(string root, string controller)
    {
        string groups = OperatingSystem.IsLinux() ? Read(root, "proc/self/cgroup") : string.Empty;
        foreach (string line in groups.Split('\n', StringSplitOptions.RemoveEmptyEntries))
        {
            string[] parts = line.Split(':', 3);
            bool isVersion2 = parts is ["0", "", _];
            if (!isVersion2 && (parts.Length != 3 || !parts[1].Split(',').Contains(controller)))
            {
                continue;
            }

            for (string? group = parts[2].Trim('/'); group is not null; group = group.Length == 0 ? null : Path.GetDirectoryName(group))
            {
                yield return (Path.Combine(root, "sys/fs/cgroup", isVersion2 ? string.Empty : controller, group), isVersion2);
            }
        }
    }

    /// <summary>The text of a file; empty if the group doesn't exist or has no such limit.</summary>
    public static string Read(string directory, string name)
    {
        try
        {
            return File.ReadAllText(Path.Combine(directory, name));
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            return string.Empty;
        }
    }
}
