using Holdfast.Keyspace;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Drafts.Remote;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Data.Writes;

namespace Holdfast.Runtime.Data.Drafts.Copies;

/// <summary>How much of a key is in a <see cref="Workspace"/>.</summary>
internal enum CopyKind : byte
{
    /// <summary>Nothing.</summary>
    None,

    /// <summary>An empty string with the key's deadline, which is enough to delete or overwrite it.</summary>
    Placeholder,

    /// <summary>Its value.</summary>
    Content,

    /// <summary>The part of a remote key that the current operation needs.</summary>
    Projection,
}

/// <summary>A key that a run has used.</summary>
internal sealed class ScriptKey(byte[] name, Slot slot, PartitionId partition)
{
    public byte[] Name => name;

    public Slot Slot => slot;

    public PartitionId Partition => partition;

    /// <summary>The replica that it is read from, if it is read on this engine.</summary>
    public PartitionReplica? Replica { get; set; }

    /// <summary>What its leader showed, if it is not.</summary>
    public FetchedKey? Fetched { get; set; }

    /// <summary>The requests for its leader, if it is too large to fetch.</summary>
    public RemoteKey? Remote { get; set; }

    /// <summary>How many elements it had when the run started; zero for a string.</summary>
    public long Elements { get; set; }

    /// <summary>The size of its value when the run started, if it was read from a replica.</summary>
    public long Bytes { get; private set; }

    /// <summary>Its revision in its partition; none if it is absent or has expired.</summary>
    public Revision Revision { get; set; }

    /// <summary>Its deadline in its partition, in ms since the Unix epoch; zero for none.</summary>
    public ulong DeadlineMs { get; set; }

    /// <summary>The earliest deadline that it or one of its fields had when it was read; the maximum if there was none.</summary>
    public ulong FirstDeadlineMs { get; private set; } = ulong.MaxValue;

    /// <summary>Its partition's time.</summary>
    public ulong PartitionMs { get; set; }

    /// <summary>Whether it is a hash with fields that have expired by the run's time, which its replica may not have reached.</summary>
    public bool HasDueFields { get; private set; }

    public CopyKind Copy { get; set; }

    /// <summary>The revision that its copy got in the workspace; none without a copy.</summary>
    public Revision CopyRevision { get; set; }

    /// <summary>The revision in the workspace up to which its changes are in the commit; none if it was absent there.</summary>
    public Revision Committed { get; set; }

    /// <summary>Whether the commit leaves it with a deadline so far.</summary>
    public bool MayExpire { get; set; }

    /// <summary>Whether the commit has a condition on <see cref="Revision"/>.</summary>
    public bool IsChecked { get; set; }

    /// <summary>The time of that condition, if it is an <see cref="AbsentSince"/>.</summary>
    public ulong? AbsentSinceMs { get; set; }

    /// <summary>Whether the commit changes it, or at least ends its mark.</summary>
    public bool IsWritten { get; set; }

    /// <summary>Whether a script of the run has sent a write for it.</summary>
    public bool MayBeChanged { get; set; }

    /// <summary>Whether the run has done more than inspect it, as EXISTS and TTL do.</summary>
    public bool IsUsed { get; set; }

    /// <summary>Whether the running script has.</summary>
    public bool IsPending { get; set; }

    /// <summary>Whether the run lacked it, or found it locked.</summary>
    public bool IsMissed { get; set; }

    /// <summary>Whether the run needed its value.</summary>
    public bool NeedsContent { get; set; }

    /// <summary>Whether the run needed all of its value, however large that is.</summary>
    public bool NeedsWhole { get; set; }

    /// <summary>The number of the last script that lacked its whole value.</summary>
    public ulong? WantedBy { get; set; }

    /// <summary>Whether the run has flushed its database. The commit does that after its checks, and before its changes.</summary>
    public bool IsFlushed { get; set; }

    /// <summary>Whether it is known to have lost a mark, in its partition or through an earlier script of the run.</summary>
    public bool HasLost(Revision mark) =>
        IsWritten || (Replica?.Machine.State.Marks.HasLost(name, mark) ?? (Fetched is not null && Fetched.Mark != mark));

    /// <summary>Notes what its replica holds.</summary>
    public void Take(in ValueView value, ulong partitionMs, ulong nowMs)
    {
        (Revision, PartitionMs, Elements, Bytes) = (value.Revision, partitionMs, value.Elements, value.Bytes);
        HasDueFields = value.FirstFieldDeadlineMs is > 0 and var firstMs && firstMs <= nowMs;
        TakeDeadlines(value.DeadlineMs, value.FirstFieldDeadlineMs, value.EndMs, nowMs);
    }

    /// <summary>Notes what its leader has shown.</summary>
    public void Take(FetchedKey fetched, ulong nowMs)
    {
        (Fetched, Revision, PartitionMs, Elements) = (fetched, fetched.Revision!.Value, fetched.PartitionMs, fetched.Elements);
        TakeDeadlines(fetched.DeadlineMs, fetched.FirstFieldDeadlineMs, fetched.EndMs, nowMs);
    }

    // A hash whose last field has expired by the run's time counts as an expired key.
    private void TakeDeadlines(ulong deadlineMs, ulong firstFieldMs, ulong endMs, ulong nowMs)
    {
        DeadlineMs = endMs != 0 && endMs <= nowMs ? endMs : deadlineMs;
        FirstDeadlineMs = Math.Min(deadlineMs == 0 ? ulong.MaxValue : deadlineMs, firstFieldMs == 0 ? ulong.MaxValue : firstFieldMs);
    }
}
