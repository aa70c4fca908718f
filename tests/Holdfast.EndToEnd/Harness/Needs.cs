namespace Holdfast.EndToEnd.Harness;

/// <summary>
/// A test that needs programs, or one of the <see cref="Needs"/>, and is skipped without them. In CI a missing program is a failure.
/// </summary>
internal sealed class FactNeedingAttribute : FactAttribute
{
    public FactNeedingAttribute(params string[] needs)
    {
        string[] missing = [.. needs.Select(ProgramFor).OfType<string>().Where(program => !Tool.Has(program))];

        // Installing the other programs would not help. But a right can't be checked without its own program.
        if (needs.FirstOrDefault(need => !missing.Contains(ProgramFor(need)) && !IsSupported(need)) is { } unsupported)
        {
            Skip = $"unsupported on this machine: {unsupported}";
        }
        else if (missing.Length > 0)
        {
            Skip = $"not installed: {string.Join(", ", missing)}";
        }
    }

    private static string? ProgramFor(string need) => need switch
    {
        Needs.Tracing => "strace",
        Needs.Mounting => "mount",
        Needs.Network => "unshare",
        Needs.Containers => Environment.IsPrivilegedProcess ? "ip" : null,
        Needs.Disk => null,
        _ => need,
    };

    private static bool IsSupported(string need) => need switch
    {
        Needs.Tracing => Needs.CanTrace.Value,
        Needs.Mounting => Needs.CanMount.Value,
        Needs.Network => Needs.CanOwnNetwork.Value,
        Needs.Containers => Needs.CanRunContainers.Value,
        Needs.Disk => new DriveInfo(AppContext.BaseDirectory).DriveFormat is not ("tmpfs" or "ramfs"),
        _ => true,
    };
}

/// <summary>The rights that a test may need.</summary>
internal static class Needs
{
    public const string Tracing = "strace of one's own processes";
    public const string Disk = "a build folder on a disk";
    public const string Mounting = "mounting a small disk";

    public const string Network = "a network of one's own";
    public const string Containers = "namespaces, overlay mounts and network bridges";

    /// <summary>A command that runs another one where nobody else's network is.</summary>
    public static readonly string[] OwnNetwork = ["unshare", "--user", "--map-root-user", "--net"];

    public static readonly Lazy<bool> CanOwnNetwork = new(() =>
        Tool.Has("unshare") && Works(OwnNetwork[0], [.. OwnNetwork[1..], "test", "-w", "/proc/sys/net/ipv6/conf/all/disable_ipv6"]));

    public static readonly Lazy<bool> CanRunContainers = new(() => Tool.Has("unshare") && Works(
        "unshare",
        [
            "--net", "--pid", "--fork", "--mount-proc", "sh", "-ec",
            "ip link add type bridge; ip link add type veth; mount -t overlay -o lowerdir=/etc:/usr overlay /mnt",
        ]));

    public static readonly Lazy<bool> CanTrace = new(() => Tool.Has("strace") && Works("strace", ["-o", "/dev/null", "true"]));

    public static readonly Lazy<bool> CanMount = new(() =>
    {
        if (!Tool.Has("mount"))
        {
            return false;
        }

        using var folder = new TemporaryFolder();
        return Works("mount", ["-t", "tmpfs", "-o", "size=1m", "tmpfs", folder.Path]) && Works("umount", [folder.Path]);
    });

    private static bool Works(string program, string[] arguments) => Tool.RunAsync(program, arguments).GetAwaiter().GetResult().Status == 0;
}
