using Google.Protobuf;
using Holdfast.Primitives;
using Holdfast.Runtime.Control.Membership;
using Holdfast.Storage;
using Holdfast.Wire.Control;

namespace Holdfast.Runtime.Durability.Recovery;

/// <summary>A directory whose log or manifest can't be trusted any more. Another takes its place, and asks to be taken back as after a lost disk (docs/adr/0038).</summary>
internal static class DamagedDirectory
{
    /// <summary>Begins the directory that takes its place; false where the node knows no others who could have what it held.</summary>
    /// <param name="disk">The damaged directory.</param>
    /// <param name="options">What the node was started with.</param>
    /// <param name="random">Draws the new directory's incarnation.</param>
    public static bool TryReplace(IDisk disk, EngineOptions options, SeededRandom random)
    {
        ManifestRead read = ManifestStore.Read(disk);
        Manifest? known = read.State == ManifestState.Present ? Manifest.Parser.ParseFrom(read.Content.Span) : null;
        string[] others = OthersOf(known, options);
        if (others.Length == 0 || known?.PendingRescue is not null)
        {
            return false;
        }

        if (known?.Formation is not null)
        {
            // What was set aside before is from before the cluster took this directory in.
            DamagedFiles.Delete(disk);
        }

        // The manifest comes first: without one, what a crash left could pass for the empty directory of a new cluster's node.
        DamagedFiles.KeepManifest(disk);
        var next = new Manifest
        {
            Format = NodeRecovery.FormatOfLevelZero,
            Self = new Member { Id = options.Self.Value, Address = options.Address, Incarnation = random.NextUInt64() },
            ConfiguredPeers = { others },
            TakesPlace = true,
        };
        ManifestStore.Write(next.ToByteArray()).Execute(disk);
        DamagedFiles.Move(disk);
        return true;
    }

    /// <summary>Ends what a crash interrupted.</summary>
    public static void EndReplacing(IDisk disk, Manifest manifest)
    {
        if (manifest is { TakesPlace: true, Formation: null })
        {
            DamagedFiles.Move(disk);
        }
    }

    private static string[] OthersOf(Manifest? manifest, EngineOptions options)
    {
        IEnumerable<string> members = manifest switch
        {
            null => options.Peers,
            { Formation: null } => manifest.ConfiguredPeers.Concat(options.Peers),
            _ => ClusterNodes.MembersOf(manifest).Where(member => member.Id != manifest.Self.Id).Select(member => member.Address),
        };
        return [.. members.Distinct()];
    }
}
