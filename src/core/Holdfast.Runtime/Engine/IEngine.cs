using Holdfast.Access;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Runtime;

/// <summary>What a loop's thread runs: a node (<see cref="Engine"/>), or a proxy (<see cref="ProxyEngine"/>).</summary>
public interface IEngine : IDisposable
{
    /// <summary>The number of partitions; zero until the cluster is known. Any thread may ask.</summary>
    int PartitionCount { get; }

    /// <summary>The owners of the slots, by this engine's map; null until it has one. Thread-safe.</summary>
    SlotLayout? Layout { get; }

    /// <summary>The longest value, in bytes. Any thread may ask.</summary>
    int MaxValueBytes { get; }

    /// <summary>What is known of the cluster. Any thread may ask.</summary>
    ClusterViewSource View { get; }

    /// <summary>The users, as the node knows them. Any thread may ask.</summary>
    UserDirectory Users { get; }

    /// <summary>The libraries of functions for scripts, as the node knows them. Any thread may ask.</summary>
    FunctionLibraries Libraries { get; }

    /// <summary>The local copy of the settings that apply to the whole cluster. Thread-safe.</summary>
    SharedSettings Settings { get; }

    /// <summary>The feature level at which the cluster was created; 0 before 0.4.0, and until the map is known. Thread-safe.</summary>
    uint FoundingLevel { get; }

    /// <summary>Decodes the scripts that other nodes forward. Set before the engine runs; without it they are handed back.</summary>
    IProgramLoader? ScriptLoader { get; set; }

    /// <summary>Serves the broadcasts of other nodes. Set on the first engine, before it runs.</summary>
    INodeService? NodeService { get; set; }

    /// <summary>Tells of what the engine can't see. Set before the engine runs.</summary>
    IEventSource? EventSource { get; set; }

    /// <summary>How the backups stand that this process takes; null when it takes none. Any thread may set it.</summary>
    BackupView? Backup { get; set; }

    /// <summary>The status of the standby as this node knows it; null in a primary. Any thread may set it.</summary>
    StandbyView? Standby { get; set; }

    /// <summary>Is called on the engine's thread after <see cref="SharedSettings.Site"/> has changed. It must not block.</summary>
    Action? OnSiteChanged { get; set; }

    /// <summary>The problems that the host has found in its configuration. Any thread may set them.</summary>
    IReadOnlyList<HostProblem> HostProblems { get; set; }

    /// <summary>Who serves which keys, for those on the engine's thread; where keys lie, for all.</summary>
    IRouteMap Routes { get; }

    /// <summary>What it has answered so far. Any thread may ask.</summary>
    RequestCounts Requests { get; }

    /// <summary>Whether it hardly has anything to do, so that its thread may poll before it sleeps.</summary>
    bool IsLightlyLoaded { get; }

    /// <summary>Whether it serves many requests at a time, so that throughput matters more than the time to wake its threads.</summary>
    bool IsHeavilyLoaded { get; }

    /// <summary>Whether there is still something to do that waits for no input: call <see cref="Flush"/> again.</summary>
    bool HasWork { get; }

    /// <summary>Whether a stop was prepared and nothing is under way any more.</summary>
    bool IsQuiet { get; }

    /// <summary>When <see cref="Tick"/> and <see cref="Flush"/> must be called next, unless there is an input before.</summary>
    long NextTickMicros { get; }

    /// <summary>Opens a session, on any thread. Its requests, replies and disposal belong to the engine's thread.</summary>
    IRequestSession Open(IReplySink sink);

    /// <summary>Tells the time to the inputs that follow.</summary>
    void SetTime(long nowMicros);

    /// <summary>Tells what the wall clock says, in ms since the Unix epoch.</summary>
    void SetWallClock(long unixMs);

    /// <summary>A frame came from another node. Returns the node, where the frame was heard.</summary>
    PeerHandle? Receive(ReadOnlySpan<byte> frame);

    /// <summary>A connection to another node is up.</summary>
    void PeerConnected(PeerHandle handle, TransportLane lane);

    /// <summary>A connection to another node broke: what was on its way may be lost.</summary>
    void PeerDisconnected(PeerHandle handle, TransportLane lane);

    /// <summary>A connection from another node ended: what was on its way may be lost.</summary>
    void PeerEnded(PeerHandle handle, TransportLane lane);

    /// <summary>Time has passed, and what is due by it is done.</summary>
    void Tick(long nowMicros);

    /// <summary>
    /// Carries out what the inputs led to, at the time that was told last. That was read after all of them had come: how stale a replica is counts by it. <see cref="SubmitLog"/>
    /// follows.
    /// </summary>
    void Flush();

    /// <summary>To be called after <see cref="Flush"/>, when the messages have left: what is for the disk goes there.</summary>
    void SubmitLog();

    /// <summary>Leaves the buffers that it keeps for reuse to the garbage collector.</summary>
    void ReleaseBuffers();

    /// <summary>It is to stop: hands over what others can do.</summary>
    void PrepareStop();

    /// <summary>All engines of the node are quiet. Once they are quiet again, the stop disconnects no subscribers elsewhere.</summary>
    void FinishStop();
}
