using System.Text.Json.Serialization;
using Holdfast.Api;
using Holdfast.Backup.Format;
using Holdfast.Primitives;

namespace Holdfast.Backup.Standby.Link;

/// <summary>How a site is reached.</summary>
/// <param name="Endpoints">Some of its nodes or proxies, each as <c>HOST:PORT</c>.</param>
/// <param name="Tls">Whether connections use TLS.</param>
/// <param name="Ca">The authorities of its certificates, in PEM; null for those that the system trusts.</param>
public sealed record SiteAddress(IReadOnlyList<string> Endpoints, bool Tls, string? Ca = null)
{
    /// <inheritdoc/>
    public override string ToString() => string.Join(',', Endpoints);
}

/// <summary>Another site, and how to log in there.</summary>
/// <param name="Address">Where it is.</param>
/// <param name="User">The user; null if the secret names it, or no login is needed.</param>
/// <param name="Secret">The secret; null if no login is needed.</param>
public sealed record SitePeer(SiteAddress Address, string? User = null, string? Secret = null)
{
    /// <summary>The endpoints, without the secret.</summary>
    public override string ToString() => Address.ToString();
}

/// <summary>Where the history of a primary begins that was a standby.</summary>
/// <param name="Epoch">The number of that takeover.</param>
/// <param name="Start">Its own positions, after which its changes begin.</param>
/// <param name="Time">When it took over.</param>
public sealed record SiteFork(ulong Epoch, IReadOnlyList<ulong> Start, DateTimeOffset Time)
{
    /// <summary>The id of the cluster that it had followed.</summary>
    public string? Former { get; init; }

    /// <summary>The positions in that cluster up to which it had all changes; null if it had no complete copy.</summary>
    public IReadOnlyList<ulong>? Positions { get; init; }

    /// <summary>The users, libraries, settings and indexes that it had received.</summary>
    public DefinitionDigests? Definitions { get; init; }

    /// <summary>It had all writes that the former primary acknowledged before this time.</summary>
    public DateTimeOffset? DataUntil { get; init; }

    /// <summary>Whether the former primary had stopped its writes, and had sent all of them.</summary>
    public bool IsFinal { get; init; }

    /// <summary>Whether it had kept its own users, as the destination of a migration does.</summary>
    public bool KeptUsers { get; init; }
}

/// <summary>What a site says about itself.</summary>
/// <param name="Id">The id of its cluster.</param>
/// <param name="Epoch">The number of takeovers that it knows of.</param>
/// <param name="Recoveries">Its <see cref="ClusterView.Epoch"/>.</param>
/// <param name="Revision">The highest revision of its partitions.</param>
/// <param name="Primary">The id of the cluster that it is a standby of; null if it is a primary.</param>
/// <param name="Fork">Its last takeover; null unless it is a primary that was a standby.</param>
public sealed record SiteInfo(string Id, ulong Epoch, ulong Recoveries, ulong Revision, string? Primary = null, SiteFork? Fork = null);

/// <summary>Digests that are equal if the definitions are, in whichever cluster.</summary>
public sealed record DefinitionDigests(string Users, string Libraries, string Settings, ulong Indexes);

/// <summary>A standby's request for changes.</summary>
/// <param name="Primary">The id of the cluster that must serve it.</param>
/// <param name="Standby">The id of the standby.</param>
/// <param name="From">The positions up to which the standby has all changes; null requests a full copy.</param>
/// <param name="Recoveries">The primary's <see cref="ClusterView.Epoch"/> as the standby knows it; null if it has no data of it.</param>
/// <param name="Known">The definitions that the standby has.</param>
/// <param name="WholeKeys">Whether it needs the values of changed keys instead of their edits, having applied some of those.</param>
public sealed record FeedRequest(
    string Primary, string Standby, IReadOnlyList<ulong>? From = null, ulong? Recoveries = null, DefinitionDigests? Known = null,
    bool WholeKeys = false)
{
    /// <summary>The request for the changes that follow a reply to this one.</summary>
    public FeedRequest After(FeedReply reply) =>
        new(Primary, Standby, reply.Parts is [.., var last] ? last.To : From, reply.Recoveries, reply.Digests);
}

/// <summary>The end of the reply to a <see cref="FeedRequest"/>. The files of its manifests come before it.</summary>
/// <param name="Parts">The full copy, if one was requested, and the changes. It is empty if nothing has changed.</param>
/// <param name="Digests">The primary's definitions. Those that differ from the request's are included.</param>
/// <param name="Epoch">See <see cref="SiteInfo.Epoch"/>.</param>
/// <param name="Recoveries">See <see cref="SiteInfo.Recoveries"/>.</param>
/// <param name="Time">The primary's clock.</param>
public sealed record FeedReply(
    IReadOnlyList<BackupManifest> Parts, DefinitionDigests Digests, ulong Epoch, ulong Recoveries, DateTimeOffset Time)
{
    /// <summary>Whether the primary has yielded to this standby, and has no further changes.</summary>
    public bool IsFinal { get; init; }

    /// <summary>The users; null if they are unchanged, or the primary has none.</summary>
    public BackupUsers? Users { get; init; }

    /// <summary>The function libraries; null if they are unchanged.</summary>
    public FunctionLibraries? Libraries { get; init; }

    /// <summary>The shared settings; null if they are unchanged.</summary>
    public IReadOnlyDictionary<string, string>? Settings { get; init; }

    /// <summary>The encoded catalog of indexes; null if it is unchanged.</summary>
    public byte[]? Indexes { get; init; }
}

/// <summary>Makes a primary the standby of its successor.</summary>
/// <param name="Primary">The id of the cluster that must serve it.</param>
/// <param name="Successor">The id of the cluster that takes over.</param>
/// <param name="Epoch">The number of the takeover. A primary refuses it unless it is higher than its own.</param>
/// <param name="Revision">The highest revision of the successor.</param>
/// <param name="Peer">How the primary reaches the successor.</param>
/// <param name="Self">How the successor reaches the primary.</param>
/// <param name="IsPlanned">Whether the successor takes over only after it has the primary's last changes.</param>
public sealed record YieldRequest(
    string Primary, string Successor, ulong Epoch, ulong Revision, SitePeer Peer, SiteAddress Self, bool IsPlanned);

/// <summary>How the messages between sites are written. Fields that a version doesn't know are skipped.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true,
    Converters = [typeof(KebabCase<BackupKind>), typeof(KebabCase<UserChangeKind>), typeof(KebabCase<PartitionBy>)])]
[JsonSerializable(typeof(SiteInfo))]
[JsonSerializable(typeof(FeedRequest))]
[JsonSerializable(typeof(FeedReply))]
[JsonSerializable(typeof(YieldRequest))]
[JsonSerializable(typeof(SiteRefusal))]
public sealed partial class SiteJson : JsonSerializerContext;

/// <summary>The fields of an HTTP problem that a link reads.</summary>
/// <param name="Code">The name of the fault.</param>
/// <param name="Detail">The cause.</param>
public sealed record SiteRefusal(string? Code = null, string? Detail = null);
