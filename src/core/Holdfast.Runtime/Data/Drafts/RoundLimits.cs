using Holdfast.Api;
using Holdfast.Buffers;

namespace Holdfast.Runtime.Data.Drafts;

/// <summary>The memory limits of a round of scripts. A small budget lowers them.</summary>
internal sealed class RoundLimits(BufferBudget budget)
{
    /// <summary>A larger commit holds only one script. It waits for an election to end, because another run would be expensive.</summary>
    public const long MaxSharedCommitBytes = 4 << 20;

    private const long FixedFetchedBytes = 256 << 20;

    /// <summary>The largest commit on any node. Leaves room for the header of each partition's effects.</summary>
    private const int FixedCommitBytes = Limits.MaxBatchBytes - (128 << 10);

    /// <summary>The size of its commit, which takes the same way as a client's request.</summary>
    public int CommitBytes => (int)Math.Min(FixedCommitBytes, budget.MaxRequestBytes);

    /// <summary>The data that it fetches from other nodes. A larger node has enough headroom for one round to overdraw the share.</summary>
    public long FetchedBytes { get; } =
        Math.Min(FixedFetchedBytes, budget.Scripts.LimitBytes + (2 * Math.Max(0, budget.Bytes - (128 << 20))));

    /// <summary>No further script joins a run whose copies and results have this size.</summary>
    public long FullBytes { get; } = Math.Min(64 << 20, budget.Scripts.LimitBytes / 2);

    /// <summary>The error for a script that exceeds <see cref="CommitBytes"/>.</summary>
    public string CommitError => CommitBytes < FixedCommitBytes
        ? BufferBudget.DescribeTooLarge("the size of the script's keys and changes", CommitBytes)
        : $"the script's keys and changes exceed the limit of {Limits.MaxBatchBytes >> 20} MiB for one commit";

    /// <summary>The error for a script that exceeds <see cref="FetchedBytes"/>.</summary>
    public string FetchError => FetchedBytes < FixedFetchedBytes
        ? BufferBudget.DescribeTooLarge("the data that the script needs from other nodes", FetchedBytes)
        : "the script needs more data from other nodes than the limit of 256 MiB";
}
