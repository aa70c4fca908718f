using System.Runtime.InteropServices;
using Holdfast.Api;
using Holdfast.Runtime.Data.Routing;
using Holdfast.Runtime.Data.Writes;

namespace Holdfast.Runtime.Data.Drafts.Copies;

/// <summary>Follows the writes of a run, to decide what its commit may claim when memory is full.</summary>
[StructLayout(LayoutKind.Auto)]
internal struct MemoryDemand
{
    /// <summary>Covers the new keys, such as a lease, that a queue writes for a job however small it is.</summary>
    private const int MoveOverheadBytes = 1024;

    private WriteNeed _need;
    private bool _movesData;
    private bool _breaksRule;

    /// <summary>The rule for the running script's next write.</summary>
    public FullMemoryRule Rule { get; set; }

    /// <summary>The bytes that the writes have added.</summary>
    public long AddedBytes { get; set; }

    /// <summary>The bytes that they have removed.</summary>
    public long RemovedBytes { get; set; }

    /// <summary>Queues add a little to the jobs that they move. That still counts as a move, or a full queue could not drain.</summary>
    private readonly bool IsMove => (RemovedBytes > 0 || _movesData) && AddedBytes <= (2 * RemovedBytes) + MoveOverheadBytes;

    /// <summary>Counts a request that was executed on the copies, and the bytes that it added. They are negative for a removal.</summary>
    public void Add(in Request request, long addedBytes)
    {
        if (request.Operation == Operation.Batch ? BatchCheck.OnlyReads(request) : !request.Operation.IsWrite())
        {
            return;
        }

        WriteNeed need = WriteNeeds.Of(request);
        bool movesData = WriteNeeds.MovesData(request);

        // Unlike in Redis, a script may start with LMOVE: that is how job queues take a job.
        _breaksRule |= need == WriteNeed.Value
            && (Rule == FullMemoryRule.RefusesGrowth || (Rule == FullMemoryRule.JudgesFirstWrite && !movesData));
        Rule = Rule == FullMemoryRule.JudgesFirstWrite ? FullMemoryRule.AllowsGrowth : Rule;
        _need = need > _need ? need : _need;
        _movesData |= movesData;
        AddedBytes += Math.Max(0, addedBytes);
        RemovedBytes += Math.Max(0, -addedBytes);
    }

    /// <summary>The claim for a commit of all writes so far. Across partitions, one node can grow although the total doesn't.</summary>
    public readonly MemoryClaim ToClaim(bool isSpread) =>
        _breaksRule ? default
        : _need != WriteNeed.Value && !_movesData ? MemoryClaim.For(_need)
        : AddedBytes <= RemovedBytes && !isSpread ? MemoryClaim.For(WriteNeed.NoValue)
        : MemoryClaim.OnReserve(IsMove ? 0 : AddedBytes - RemovedBytes);
}
