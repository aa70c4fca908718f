using System.Buffers;
using System.Buffers.Binary;
using System.Text;
using Holdfast.Api;
using Holdfast.Keyspace;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Requests;

namespace Holdfast.Runtime.Data.Drafts;

/// <summary>
/// The first byte of the reply to an <see cref="Operation.Script"/>. It is kept in receipts, so the numbers never change.
/// </summary>
internal enum ScriptStatus : byte
{
    /// <summary>The first programs have run. A result follows for each: its length (u32) and its bytes.</summary>
    Done = 0,

    /// <summary>Nothing has run, because the leader could not load the programs.</summary>
    NotLoaded = 1,

    /// <summary>Nothing has taken effect, and the sender must run the first program. If that is long, its age (u64 ms) follows.</summary>
    Declined = 2,
}

/// <summary>
/// Consecutive scripts of one connection. A prefix of them takes effect in one commit, and the reply says how long it is.
/// </summary>
/// <param name="session">Gets the reply; null for a <see cref="DraftJob"/>, which takes it itself.</param>
/// <param name="id">The id of the reply.</param>
/// <param name="program">The first script; null if a forwarded call could not be loaded.</param>
/// <param name="keys">The keys that the scripts declare.</param>
/// <param name="deadlineMicros">When it must have its reply, in the engine's time.</param>
internal sealed class ScriptCall(EngineSession? session, ulong id, IKeyProgram? program, IReadOnlyList<byte[]> keys, long deadlineMicros)
{
    /// <summary>For fewer runs, starting again as a long script would cost more than it saves.</summary>
    private const int MaxRunsWithMisses = 32;

    private (IKeyProgram? Script, int Runs) _misses;
    private ArrayBufferWriter<byte>? _reply;
    private int _acceptedBytes;
    private int _completed;
    private bool _hasTriedSnapshot;
    private HashSet<PartitionId>? _neededPartitions;

    public IKeyProgram? Program => program;

    public DraftJob? Job => program as DraftJob;

    public IReadOnlyList<byte[]> Keys => keys;

    /// <summary>How many of <see cref="Keys"/> are prepared before a run needs them. A script may use the others only as data.</summary>
    public int PreparedKeys { get; set; } = program is DraftJob ? int.MaxValue : 4_096;

    public long DeadlineMicros => deadlineMicros;

    /// <summary>The partitions of <see cref="Keys"/>; null until its deadline has passed.</summary>
    public HashSet<PartitionId>? Partitions { get; set; }

    /// <summary>The request, if another node or engine forwarded the call.</summary>
    public PendingRequest? Forwarded { get; init; }

    /// <summary>The partition that it was forwarded to, which keeps its receipt.</summary>
    public PartitionId Home { get; init; }

    /// <summary>Its number in the session of the node that forwarded it, if any.</summary>
    public SessionNumber Origin { get; init; }

    /// <summary>Whether an earlier attempt may have taken effect, or may still do so.</summary>
    public bool IsRetry { get; init; }

    /// <summary>Whether only its first script runs, in a round of its own, to find out which script a commit was refused for.</summary>
    public bool RunsAlone { get; set; }

    /// <summary>
    /// Whether it waits only for the keys that its first script uses, because the declared keys were too large together. It then also
    /// <see cref="RunsAlone"/>.
    /// </summary>
    public bool FetchesOnDemand { get; set; }

    /// <summary>The age of the round in which it first was long. It keeps that age, so that it can't starve.</summary>
    public ulong? KeptAgeMs { get; set; }

    /// <summary>Whether its first script runs in slices. It then also <see cref="RunsAlone"/>.</summary>
    public bool IsLong { get; set; }

    /// <summary>Whether it has already run as a long script at a leader, which could not send the result.</summary>
    public bool WasHandedBack { get; private set; }

    /// <summary>How many attempts it had before its round. After the first, each attempt locks its keys.</summary>
    public int EarlierAttempts => Job?.EarlierAttempts ?? (WasHandedBack ? 1 : 0);

    /// <summary>Whether the last run has reached it, so that it has a reply once that run is committed.</summary>
    public bool HasRun { get; private set; }

    /// <summary>Whether its scripts changed a key or published a message in the last run.</summary>
    public bool HasWritten { get; private set; }

    /// <summary>Whether its program is known to search, or one of its runs has waited for a search.</summary>
    public bool Searches { get; set; } = program is { Searches: true };

    /// <summary>Whether its scripts searched in the last run, and did nothing else.</summary>
    public bool HasOnlySearched { get; set; }

    /// <summary>Whether its round searches a snapshot. It shares rounds only with other such calls.</summary>
    public bool SearchesSnapshot { get; private set; }

    /// <summary>Whether it needs a receipt even if it changes no key.</summary>
    public bool NeedsReceipt { get; set; }

    /// <summary>Whether a run of it was discarded because it lacked keys that it did not declare.</summary>
    public bool HasMissedKeys { get; set; }

    /// <summary>The partitions for which its discarded runs had to wait, even if an earlier script missed their keys first.</summary>
    public IEnumerable<PartitionId> NeededPartitions => _neededPartitions ?? [];

    /// <summary>What its last run stopped at, if anything.</summary>
    public Obstacle? Obstacle { get; set; }

    /// <summary>The id of the first move that has cost it an attempt. Later moves wait for it, or it could starve.</summary>
    public uint? LostToMove { get; set; }

    /// <summary>The size of the large keys that its first script lacked in the last run.</summary>
    public long WantedBytes { get; set; }

    /// <summary>If set, the next run hands the forwarded call back with this status. That reply may need a receipt.</summary>
    public ScriptStatus? Declined { get; private set; }

    /// <summary>Whether it has its final reply, or was handed back.</summary>
    public bool IsFinished { get; private set; }

    /// <summary>The payload of the reply to a forwarded call.</summary>
    public ReadOnlySpan<byte> Payload => _reply is null ? default : _reply.WrittenSpan[.._acceptedBytes];

    /// <summary>Adds to <see cref="NeededPartitions"/>, and may keep the set.</summary>
    public void AddNeededPartitions(HashSet<PartitionId>? partitions)
    {
        if (partitions is not null)
        {
            _neededPartitions?.UnionWith(partitions);
            _neededPartitions ??= partitions;
        }
    }

    /// <summary>A run of one of its scripts has lacked data that has to be fetched.</summary>
    public void CountMiss(IKeyProgram script) => _misses = (script, _misses.Script == script ? _misses.Runs + 1 : 1);

    /// <summary>Whether a script finds its data so slowly that it should run in slices, where it can wait for it.</summary>
    public bool KeepsMissingKeys(IKeyProgram script) => _misses.Script == script && _misses.Runs >= MaxRunsWithMisses && Job is null;

    /// <summary>
    /// Moves a call that only searches to a snapshot, or permanently takes it off its snapshot. Returns whether
    /// <see cref="SearchesSnapshot"/> has changed.
    /// </summary>
    public bool TrySwitchSnapshot()
    {
        bool switches = SearchesSnapshot || (HasOnlySearched && !_hasTriedSnapshot);
        (SearchesSnapshot, _hasTriedSnapshot) = (switches && !SearchesSnapshot, _hasTriedSnapshot || switches);
        return switches;
    }

    /// <summary>Forgets the last run.</summary>
    public void BeginRun() => Restart(ScriptStatus.Done);

    /// <summary>Ends a forwarded call without running any script.</summary>
    public void Decline(ScriptStatus status)
    {
        Restart(status);
        HasRun = true;
    }

    /// <summary>Continues a long script that a leader has declined, ahead of the scripts that waited for it there.</summary>
    public void ResumeAsLong(ulong ageMs) => (IsLong, RunsAlone, WasHandedBack, KeptAgeMs) = (true, true, true, ageMs);

    /// <summary>Sets <see cref="Declined"/>.</summary>
    public void DeclineLater(ScriptStatus status) => (Declined, WantedBytes) = (status, 0);

    /// <summary>Adds a script's result to the reply. False if the sender must run the script itself.</summary>
    public bool TryWriteResult(IKeyProgram script, ArrayBufferWriter<byte> buffer)
    {
        buffer.ResetWrittenCount();
        if (_reply is null)
        {
            return true;
        }

        if (!((IPortableProgram)script).TryWriteResult(buffer)
            || _acceptedBytes + sizeof(int) + buffer.WrittenCount > ScriptReceipt.MaxReplyBytes)
        {
            return false;
        }

        BinaryPrimitives.WriteInt32LittleEndian(_reply.GetSpan(sizeof(int)), buffer.WrittenCount);
        _reply.Advance(sizeof(int));
        _reply.Append(buffer.WrittenSpan);
        return true;
    }

    /// <summary>The script whose result was written last is part of the commit.</summary>
    public void Accept(bool hasWritten)
    {
        _completed++;
        _acceptedBytes = _reply?.WrittenCount ?? 0;
        HasRun = true;
        HasWritten |= hasWritten;
    }

    /// <summary>Replies with the results of the last run. A program that runs at its caller lacks only those of its listings.</summary>
    public void Complete(NodeId self, ReadOnlySpan<byte> listings) => Finish(new Reply
    {
        Number = _completed,
        ServedBy = self,
        Partition = Home,
        Payload = Forwarded is null ? listings : Payload,
    });

    /// <summary>Ends a forwarded call without a reply, and returns its request, which must be routed again.</summary>
    public PendingRequest HandBack()
    {
        IsFinished = true;
        return Forwarded!.Value;
    }

    /// <summary>Sends the final reply.</summary>
    public void Finish(Reply reply)
    {
        reply.Id = id;
        IsFinished = true;
        session?.Reply(reply);
        Job?.End(reply);
        Forwarded?.Release();
    }

    /// <summary>Fails the call.</summary>
    public void Refuse(NodeId self, FaultCode fault, Outcome outcome, string detail, ReplyFlags flags = ReplyFlags.None) => Finish(new Reply
    {
        // A forwarding node takes a result as proof that no earlier attempt was applied.
        Fault = IsRetry && fault.Row().IsResult ? FaultCode.Overloaded : fault,
        Outcome = outcome,
        Flags = ReplyFlags.AsWhole | flags,
        ServedBy = self,
        Payload = Encoding.UTF8.GetBytes(detail),
    });

    /// <summary>Fails the call because its deadline has passed before it was committed.</summary>
    public void RefuseLate(NodeId self)
    {
        if (Obstacle is { Partition: { } partition, IsLock: false })
        {
            // A forwarding node would take NoLeader to be about the home, and send the call again.
            FaultCode fault = Forwarded is null ? FaultCode.NoLeader : FaultCode.Timeout;
            Refuse(self, fault, Outcome.NotApplied, $"the script needs partition {partition.Value}, which has no leader");
            return;
        }

        Refuse(self, FaultCode.Timeout, Outcome.NotApplied, Obstacle is { Move: not null }
            ? "the script timed out while its keys were moving to another partition"
            : Obstacle is not null ? "the script timed out while one of its keys was locked by another request"
            : Searches ? "the transaction or script timed out during its queries; send fewer at once, or send them on their own"
            : HasMissedKeys ? "the script timed out while reading keys that it did not declare; pass them in KEYS"
            : IsLong ? "the long-running script timed out: either it had to wait for other long-running scripts, or its keys kept changing"
            : "the script timed out; possible causes: its keys were unavailable, its keys kept changing, or it used too many keys");
    }

    private void Restart(ScriptStatus status)
    {
        (HasRun, HasWritten, WantedBytes, Obstacle, _completed) = (false, false, 0, null, 0);
        if (Forwarded is not null)
        {
            _reply ??= new ArrayBufferWriter<byte>(64);
            _reply.ResetWrittenCount();
            _reply.Write([(byte)status]);
            if (status == ScriptStatus.Declined && IsLong && KeptAgeMs is { } ageMs)
            {
                BinaryPrimitives.WriteUInt64LittleEndian(_reply.GetSpan(sizeof(ulong)), ageMs);
                _reply.Advance(sizeof(ulong));
            }

            _acceptedBytes = _reply.WrittenCount;
        }
    }
}
