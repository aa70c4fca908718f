using System.Buffers;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Drafts;
using Holdfast.Runtime.Data.Drafts.Copies;

namespace Holdfast.Runtime.Data.Transactions.Merging;

/// <summary>
/// Runs the computed members of a merged round one after the other on one draft, and gives each its reply and its effects (docs/adr/0073).
/// It stops when the round is full, and in front of a member that can't share it: one that is long or large, or that fails after a write.
/// </summary>
internal sealed class SharedDraft : DraftJob
{
    /// <summary>With effects and replies of this size, the round is full. No member may have more.</summary>
    private const int MaxBytes = MergedRound.MaxPackResultBytes;

    private readonly ScriptServices _services;
    private readonly PartitionId _home;
    private readonly List<ComputedBatch> _members;
    private readonly ReplyHandler _onRefusal;
    private long _bytes;
    private int _operations;

    /// <summary>A job that has not run yet.</summary>
    /// <param name="services">The runner's services.</param>
    /// <param name="members">The transactions, which have the same home.</param>
    /// <param name="onRefusal">Takes the reason if the job ends without a commit.</param>
    public SharedDraft(ScriptServices services, List<Transaction> members, ReplyHandler onRefusal)
    {
        (_services, _home, _onRefusal) = (services, members[0].Home.Group.Partition, onRefusal);
        _members = members.ConvertAll(member => new ComputedBatch(services.Options, member.Request.Bytes, onRefusal));
        Keys = [.. _members.SelectMany(static member => member.Keys).Distinct(BytesComparer.Instance)];
    }

    /// <summary>The outcome of the last run for the first members. The others have had no effect.</summary>
    public List<(SpreadBatch Effects, ReadOnlyMemory<byte> Reply)> Results { get; } = [];

    /// <inheritdoc/>
    public override long ResultBytes => _bytes;

    /// <inheritdoc/>
    public override void End(in Reply outcome) => _onRefusal(outcome);

    /// <inheritdoc/>
    protected override void Run(Workspace workspace)
    {
        Results.Clear();
        (_bytes, _operations) = (0, 0);
        var commit = new RoundCommit(_services, workspace);

        // The steps of a round have no time of their own.
        for (int i = 0; i < _members.Count && workspace.StoppedMs == 0 && _bytes < MaxBytes; i++)
        {
            if (!TryRun(_members[i], workspace, commit))
            {
                break;
            }
        }

        if (!workspace.HasMisses)
        {
            workspace.Problem = null;
            workspace.DiscardInterruptedScript();
        }
    }

    private bool TryRun(ComputedBatch member, Workspace workspace, RoundCommit commit)
    {
        var effects = SpreadBatch.Empty(_home);
        (bool fits, ulong batches, int count) = (true, 0, 0);

        // The commit checks all keys, even if the member fails early. A retried pack thereby waits until its first attempt is applied.
        foreach (byte[] key in member.Keys)
        {
            workspace.Open(key);
        }

        member.RunInChanges(workspace, EndChange);
        if (workspace.HasMisses)
        {
            // This run is discarded. It continues only to find out what the other members need.
            return !workspace.LacksKey;
        }

        long bytes = effects.OperationBytes + member.ResultBytes;
        if (!fits || !member.CanShareDraft || bytes > MaxBytes || _operations + count > Limits.MaxSmallBatchOperations)
        {
            return false;
        }

        (_bytes, _operations) = (_bytes + bytes, _operations + count);
        Results.Add((effects, member.EncodedReply));
        return workspace.MayContinue(workspace.Cost);

        // The effects of a pack have the ids that PackMembers expects: zero for a single request, and rising numbers for batches.
        void EndChange(bool isBatch)
        {
            workspace.EndScript();
            fits = fits && !workspace.HasMisses && !workspace.LacksKey && commit.TryAddScript(replyBytes: 0, out _);
            ulong id = isBatch ? batches + 1 : 0;
            foreach ((PartitionId partition, ReadOnlyMemory<byte> operations) in fits ? commit.OperationsOfLastScript() : [])
            {
                SpreadBatch.Part part = effects.PartOf(partition);
                ReadOnlySpan<byte> rest = operations.Span;
                for (; Request.TryRead(rest, out Request operation, out int used) == OperationStatus.Done; rest = rest[used..])
                {
                    (operation with { Id = id }).Write(part.Operations);
                    part.Indexes.Add(count++);
                }

                batches = Math.Max(batches, id);
            }

            workspace.BeginScript();
        }
    }
}
