using Holdfast.Api;
using Holdfast.Buffers;
using Holdfast.Primitives;

namespace Holdfast.Resp;

/// <summary>The bounds of a session. The defaults suit a node that serves many connections.</summary>
public sealed record RespOptions
{
    /// <summary>The room that a key gets in a reply at least, so that the headers of short names can't multiply its size.</summary>
    private const int MinBytesPerKey = 16;

    /// <summary>The operator's limit for the keys in one reply; null if only the reply's size is limited.</summary>
    public int? MaxKeysReply { get; init; }

    /// <summary>The most keys that KEYS returns. Above that it fails, and recommends SCAN.</summary>
    public int MaxListedKeys => MaxKeysReply ?? int.CreateSaturating(MaxGatheredBytes / MinBytesPerKey);

    /// <summary>The highest count of SCAN and CLUSTER GETKEYSINSLOT. A higher one is lowered to it.</summary>
    public int MaxPageKeys => MaxKeysReply ?? 100_000;

    /// <summary>The most commands of one connection that wait for the engine before its input is paused.</summary>
    public int MaxPendingCommands { get; init; } = 1024;

    /// <summary>The most bytes of requests of one connection that wait for the engine before its input is paused; one command may exceed it.</summary>
    public long MaxPendingBytes { get; init; } = 32 * 1024 * 1024;

    /// <summary>The most unsent bytes of one connection's output before its input is paused; one reply may exceed it.</summary>
    public long MaxUnsentBytes { get; init; } = 16 * 1024 * 1024;

    /// <summary>
    /// The most bytes of output that may wait for a client that listens to channels, and is cut off with more; also with a quarter of it for a minute.
    /// The defaults of Redis.
    /// </summary>
    public long MaxWaitingMessageBytes { get; init; } = 32 * 1024 * 1024;

    /// <summary>Whether the client can be told what it did not ask for. Else it can't listen to channels.</summary>
    public bool TakesMessages { get; init; } = true;

    /// <summary>
    /// The most bytes of further commands that the host takes in meanwhile: a client that sends all before it reads any reply would else never get
    /// to read.
    /// </summary>
    public int MaxReadAheadBytes { get; init; } = 32 * 1024 * 1024;

    /// <summary>The most keys in the two databases of a SWAPDB. Each takes up to four operations of its commit.</summary>
    public int MaxSwappedKeys { get; init; } = 3_333;

    /// <summary>The longest command in bytes. A longer one is refused and skipped.</summary>
    public int MaxCommandBytes { get; init; } = Limits.MaxBatchBytes;

    /// <summary>The most bytes of the reply to one command that is gathered from several requests (MGET, KEYS). A longer one is refused.</summary>
    public long MaxGatheredBytes { get; init; } = 256 * 1024 * 1024;

    /// <summary>
    /// Whether the client knows where keys live: a key that another node leads is answered with a redirection to it, and commands
    /// over all keys cover those that this node leads.
    /// </summary>
    public bool Cluster { get; init; }

    /// <summary>Whether this is the Sentinel port, which serves only discovery and needs no login.</summary>
    public bool Sentinel { get; init; }

    /// <summary>Whether this is the port that SENTINEL REPLICAS lists. It differs from the main port only in its reported role.</summary>
    public bool Replica { get; init; }

    /// <summary>The deadline of each request in ms; zero is the gate's own.</summary>
    public uint RequestTimeoutMs { get; init; }

    /// <summary>The bounds of <see cref="RespCalls"/>, whose replies are in memory until the last one is there.</summary>
    public RespOptions ForCalls() => this with
    {
        MaxUnsentBytes = Math.Min(MaxGatheredBytes, Limits.MaxSmallReplyBytes),
        MaxGatheredBytes = Math.Min(MaxGatheredBytes, 2L * Limits.DefaultMaxValueBytes),
    };

    /// <summary>These limits, lowered to what fits into a node's budget.</summary>
    public RespOptions Within(BufferBudget budget) => this with { MaxGatheredBytes = Math.Min(MaxGatheredBytes, budget.MaxReplyBytes) };

#if SHIPPING
    internal PlantedBugs Bugs { get; } = PlantedBugs.None;
#else
    /// <summary>Bugs that the simulator plants.</summary>
    public PlantedBugs Bugs { get; init; } = PlantedBugs.None;
#endif
}
