using Aspire.Hosting.ApplicationModel;

namespace Aspire.Hosting;

/// <summary>What a node is started with, in a container or as a program.</summary>
internal static class HoldfastCommandLine
{
    /// <summary>Where the image keeps its data.</summary>
    public const string ContainerData = "/data";

    /// <summary>Where a folder for backups is in the container.</summary>
    public const string ContainerBackups = "/backups";

    /// <summary>Where containers find the programs of this machine.</summary>
    private static readonly string[] HostNames = ["aspire.dev.internal", "host.docker.internal", "host.containers.internal"];

    public static void Add(HoldfastResource node, string appHostDirectory, IList<object> arguments)
    {
        bool isContainer = node.IsContainer();
        string data = isContainer ? ContainerData : SourceOf(node, ContainerData) ?? Path.Combine(appHostDirectory, "obj", "holdfast", node.Name);
        Append("server", "--data", data);
        if (isContainer)
        {
            // Within a container, loopback is reached by nobody.
            Append("--bind", "::", "--insecure");
        }
        else
        {
            Append("--port", node.PrimaryEndpoint.Property(EndpointProperty.TargetPort), "--resp-cluster-port", "off");
        }

        // Whoever has to log in may use any name. Else a page of another site could read the store under a name that leads to it.
        Append("--allowed-hosts", node.SecretParameter is null ? string.Join(',', [node.Name, $"{node.Name}.dev.internal", .. HostNames]) : "*");
        if (node.SecretParameter is not null)
        {
            // A cluster has users only where no stranger can pass for a node.
            Append("--cluster-secret-file", isContainer ? $"{data}/cluster-secret" : Path.Combine(data, "cluster-secret"));
        }

        if (node.TryGetLastAnnotation(out HoldfastBackupsAnnotation? backups))
        {
            Append("--backups", backups.IsFolder && isContainer ? ContainerBackups : backups.Place);
        }

        void Append(params ReadOnlySpan<object> words)
        {
            foreach (object word in words)
            {
                arguments.Add(word);
            }
        }
    }

    /// <summary>The directory of this machine that the container would see there; null where it is a volume or nothing.</summary>
    private static string? SourceOf(HoldfastResource node, string target) => node.Annotations.OfType<ContainerMountAnnotation>()
        .LastOrDefault(mount => mount.Type == ContainerMountType.BindMount && mount.Target == target)?.Source;
}
