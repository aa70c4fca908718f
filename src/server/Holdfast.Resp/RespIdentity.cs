using Holdfast.Api;
using Holdfast.Resp.Commands;

namespace Holdfast.Resp;

/// <summary>The process, as the sessions of all its engines see it.</summary>
public sealed record RespIdentity
{
    /// <summary>Keeps client IDs exact as doubles, which is how JavaScript and Lua hold them.</summary>
    public const long MaxClientIdBase = 1L << 52;

    /// <summary>Client IDs count up from here. A random number keeps them apart from those of other nodes and earlier runs.</summary>
    public long ClientIdBase { get; init; }

    /// <summary>A random id of this run of the process, 40 hexadecimal digits.</summary>
    public required string RunId { get; init; }

    /// <summary>The port that clients connect to.</summary>
    public required int Port { get; init; }

    /// <summary>The announced host and port for ordinary clients.</summary>
    public string Address { get => field ?? $"localhost:{Port}"; init; }

    /// <summary>The memory of its keys; null for a proxy, which has none.</summary>
    public IMemoryControl? Memory { get; init; }

    /// <summary>The parts of the resident memory.</summary>
    public Func<IReadOnlyList<MemoryPart>> MemoryParts { get; init; } = static () => [];

    /// <summary>Whether a write is synced to disk before it is acknowledged.</summary>
    public bool SyncsWrites { get; init; } = true;

    /// <summary>The most connections; zero is unknown.</summary>
    public int MaxClients { get; init; } = 30_000;

    /// <summary>Whether keyspace notifications start with the event names of earlier versions.</summary>
    public bool LegacyEventNames { get; init; }

    /// <summary>The master names that SENTINEL MASTERS lists.</summary>
    public IReadOnlyList<string> MasterNames { get; init; } = ["mymaster"];

    /// <summary>The directives <c>rename-command</c>, in their order. An empty new name disables the command.</summary>
    public IReadOnlyList<(string Name, string NewName)> RenamedCommands
    {
        get;
        init => (field, Commands) = (value, CommandCatalog.Of(value));
    } = [];

    /// <summary>The commands after <see cref="RenamedCommands"/>.</summary>
    internal CommandCatalog Commands { get; private init; } = CommandCatalog.Standard;

    /// <summary>The value of the directive <c>min-replicas-to-write</c>.</summary>
    public int MinReplicasToWrite { get; init; }

    /// <summary>The value of the directive <c>aclfile</c>.</summary>
    public string AclFile { get; init; } = "";

    /// <summary>The names of the users in the file of the directive <c>aclfile</c>; null if there is no file.</summary>
    public IReadOnlyList<string>? AclFileUsers { get; init; }

    /// <summary>Starts a graceful stop of the process, and returns immediately. Thread-safe.</summary>
    public Action RequestStop { get; init; } = static () => { };

    /// <summary>The limit and policy of <see cref="Memory"/>.</summary>
    public MemorySettings MemorySettings => Memory?.MemorySettings ?? new(MaxBytes: 0, EvictionPolicy.NoEviction, MemorySettings.DefaultSamples);
}
