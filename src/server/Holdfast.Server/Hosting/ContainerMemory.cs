using System.Globalization;

namespace Holdfast.Server.Hosting;

/// <summary>A limit on the memory of this process.</summary>
/// <param name="Bytes">Its size.</param>
/// <param name="Source">The file or variable that sets it.</param>
internal readonly record struct MemoryLimit(long Bytes, string Source);

/// <summary>Finds the memory limit of this process's container or service, in either version of cgroups.</summary>
internal static class ContainerMemory
{
    /// <summary>Version 1 has no word for no limit, but a number that no machine reaches.</summary>
    private const long Unlimited = 1L << 60;

    /// <summary>The lowest limit; null if there is none.</summary>
    /// <param name="root">The directory that contains <c>proc</c> and <c>sys</c>.</param>
    public static MemoryLimit? FindLimit(string root = "/") => ControlGroups.Find(root, "memory")
        .SelectMany(static group => LimitsOf(group.Directory, group.IsVersion2))
        .MinBy(static limit => limit?.Bytes);

    // Above memory.high, which is systemd's MemoryHigh, the kernel stalls the process. The hierarchical limit includes those of the
    // groups that a container can't see, such as that of its ECS task.
    private static MemoryLimit?[] LimitsOf(string directory, bool isVersion2) => isVersion2
        ? [Read(directory, "memory.max"), Read(directory, "memory.high")]
        : [Read(directory, "memory.limit_in_bytes"), Read(directory, "memory.stat", "hierarchical_memory_limit ")];

    private static MemoryLimit? Read(string directory, string file, string prefix = "")
    {
        string[] lines = ControlGroups.Read(directory, file).Split('\n');
        string? line = Array.Find(lines, line => line.StartsWith(prefix, StringComparison.Ordinal));
        return long.TryParse(line?[prefix.Length..], CultureInfo.InvariantCulture, out long bytes) && bytes is > 0 and < Unlimited
            ? new MemoryLimit(bytes, Path.Combine(directory, file))
            : null;
    }
}
