using System.Globalization;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Data.Transactions;
using Holdfast.Runtime.Durability.Space;

namespace Holdfast.Runtime.Data.Writes;

/// <summary>
/// Whether writes are taken at all. They are refused before they are proposed, so a refused write is not applied; what removes is taken as
/// long as consensus works, since it is the way out.
/// </summary>
internal sealed class Admission(NodeId self, MemoryBudget memory, Evictor evictor)
{
    /// <summary>While partitions are loaded nobody knows how much memory they will take. Until then, writes may bring this part of the limit.</summary>
    private const int PartsWhileLoading = 16;

    private long _takenWhileLoading;

    /// <summary>Returns how many engines share the node's memory for keys.</summary>
    public Func<int> CountEngines { get; init; } = static () => 1;

    /// <summary>The nodes' budgets for data in flight.</summary>
    public ReplicaBudgets Buffers { get; init; } = new(self, ownBytes: 0);

    /// <summary>The limit for the results of idempotency keys; null on a proxy, which stores none.</summary>
    public TokenLimit? Tokens { get; init; }

    /// <summary>Whether the node is still loading partitions.</summary>
    public bool IsLoading { get; set; }

    /// <summary>Whether the disk's free space is below the reserve that deletes, votes and snapshots need.</summary>
    public bool IsDiskFull { get; set; }

    /// <summary>Whether so much waits for room in the log that nothing more may be added.</summary>
    public bool IsLogHeld { get; set; }

    /// <summary>Why a write to a partition that is led here is not taken; null when it is.</summary>
    /// <param name="replica">The partition.</param>
    /// <param name="request">The write.</param>
    /// <param name="mayWait">Whether evictions or compactions are about to make room for it.</param>
    /// <param name="wasAdmitted">Whether it was admitted before, and the memory in use includes its own result or pieces.</param>
    public Fault? Refuse(PartitionReplica replica, in Request request, out bool mayWait, bool wasAdmitted = false)
    {
        mayWait = false;
        if (request.Row().IsHandOver && !IsLogHeld)
        {
            // It adds no data to the cluster, and its slots are unavailable until it ends.
            return null;
        }

        if (Buffers.Refuse(replica, request) is { } tooLarge && !EndsTransaction(request))
        {
            return tooLarge;
        }

        if (IsLoading && memory.MaxBytes > 0 && _takenWhileLoading >= memory.MaxBytes / PartsWhileLoading / CountEngines()
            && WriteNeeds.Of(request) == WriteNeed.Value)
        {
            return new Fault(FaultCode.Overloaded, Outcome.NotApplied,
                "partitions are still loading from disk and may need all the remaining memory; retry later", default, 200);
        }

        bool growsSpace = SpaceName.IsReserved(request.Key) && request.IsOnSpace() && WriteNeeds.Of(request) == WriteNeed.Value;
        if (growsSpace && SpaceQuota.Refuse(replica, request.Key, out mayWait) is { } overQuota)
        {
            return overQuota;
        }

        bool hasMemory = wasAdmitted || memory.TryTake(replica, BytesOf(request));
        Fault? fault = hasMemory && !IsDiskFull && !IsLogHeld ? null : RefuseByNeed(replica, request, hasMemory, ref mayWait);
        if (growsSpace && fault is null)
        {
            replica.SpaceMemory.Admitted(replica.Raft, BytesOf(request));
        }

        return fault;
    }

    /// <summary>A write was proposed.</summary>
    public void Proposed(in Request request) => _takenWhileLoading += IsLoading ? BytesOf(request) : 0;

    private static int BytesOf(in Request request) => request.Key.Length + request.Value.Length;

    // A decision to commit may still be refused: its transaction then aborts.
    private static bool EndsTransaction(in Request request) => request.Operation is Operation.Finish or Operation.Resolve
        || (request.Operation == Operation.Decide && StepRequest.BodyOf(request).Is(TransactionFlags.Fails));

    private Fault? RefuseByNeed(PartitionReplica replica, in Request request, bool hasMemory, ref bool mayWait)
    {
        if (IsLogHeld)
        {
            return Full(FaultCode.DiskFull,
                "the disk has no space for the log; add disk space, or wait until the node writes a snapshot and trims the log");
        }

        var claim = MemoryClaim.Of(request);
        WriteNeed need = WriteNeeds.Of(request);
        need = claim.Need < need ? claim.Need : need;
        if (IsDiskFull && need != WriteNeed.Nothing)
        {
            return Full(FaultCode.DiskFull, "the disk is nearly full; writes resume automatically after you delete keys or add disk space");
        }

        // A standby can't evict, and the keys of a primary at the same limit may take slightly more memory here.
        if (hasMemory || need != WriteNeed.Value
            || (request.Writer != 0 && memory.FindFullest(replica) is { } node && node.ExcessBytes < node.MaxBytes / 8))
        {
            return null;
        }

        if (!evictor.MakeRoom(replica))
        {
            return claim.ReserveBytes is { } growth && memory.TryTakeReserve(replica, growth, CountEngines())
                ? null
                : Full(FaultCode.MemoryFull, DescribeMemory(replica));
        }

        mayWait = !memory.TryTake(replica, BytesOf(request));
        return mayWait ? new Fault(FaultCode.Overloaded, Outcome.NotApplied, "memory is being freed; retry later",
            default, 50) : null;
    }

    private string DescribeMemory(PartitionReplica replica)
    {
        string full = memory.FindFullest(replica) is { } node && node.Id != self
            ? string.Create(CultureInfo.InvariantCulture,
                $"node {node.Id.Value}, which holds a replica, has reached its --max-memory limit")
            : "this node has reached its --max-memory limit";
        string kept = evictor.Objector is { } objector ? string.Create(CultureInfo.InvariantCulture,
            $", and no key is evicted because node {objector} has the eviction policy noeviction")
            : evictor.Policy != EvictionPolicy.NoEviction ? ", and no key can be evicted"
            : "";
        return $"{full}{kept}; delete keys or raise --max-memory";
    }

    private static Fault Full(FaultCode code, string detail) => new(code, Outcome.NotApplied, detail, default, 1000);
}
