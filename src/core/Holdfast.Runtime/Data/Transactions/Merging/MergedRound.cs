using System.Buffers;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Runtime.Data.Transactions.Merging;

/// <summary>
/// Transactions with one home that are committed as one (docs/adr/0057). Each partition runs their operations in the members' order, and
/// the round takes effect only if no member fails. This maps between the round's steps and its members. Computed members come first, and
/// their operations are the effects from a <see cref="SharedDraft"/>.
/// </summary>
internal sealed class MergedRound
{
    /// <summary>
    /// The results that a round with a pack may have. Its decision logs them, and a pack's reply must stay far below the limit.
    /// </summary>
    public const int MaxPackResultBytes = 1 << 20;

    /// <summary>After so many failed rounds a transaction runs alone, so that no neighbor can starve it.</summary>
    private const int MaxFailures = 3;

    /// <summary>The results that a decision may keep for retries. With its operations, it must fit into one request.</summary>
    private const int MaxKeptResultBytes = 8 << 20;

    private readonly Dictionary<SpreadBatch.Part, List<(int Member, SpreadBatch.Part Own)>> _shares = [];
    private readonly PlantedBugs _bugs;

    // Each member's number in the log. A pack takes a further one for each batch in it.
    private int[] _numbers = [];

    public MergedRound(List<Transaction> members, PlantedBugs bugs)
    {
        (Members, _bugs) = ([.. members.OrderBy(static member => !member.IsComputed)], bugs);
        Batch = SpreadBatch.Empty(members[0].Home.Group.Partition);
    }

    /// <summary>The transactions, in the order in which they take effect.</summary>
    public List<Transaction> Members { get; }

    /// <summary>Whether some members run on a draft. No other member can then fail a check (<see cref="NextRound"/>).</summary>
    public bool HasComputed => Members[0].IsComputed;

    /// <summary>The operations of all members, by partition, after <see cref="Combine"/>.</summary>
    public SpreadBatch Batch { get; }

    /// <summary>Joins the members' operations, once all have theirs.</summary>
    public void Combine()
    {
        _numbers = new int[Members.Count + 1];
        for (int i = 0; i < Members.Count; i++)
        {
            _numbers[i + 1] = _numbers[i] + 1 + (Members[i].IsPack ? Members[i].Batch.Parts.Sum(static part => part.Indexes.Count) : 0);
            foreach (SpreadBatch.Part own in Members[i].Batch.Parts)
            {
                SpreadBatch.Part part = Batch.PartOf(own.Partition);
                part.Append(own);
                if (!_shares.TryGetValue(part, out List<(int, SpreadBatch.Part)>? shares))
                {
                    _shares.Add(part, shares = []);
                }

                shares.Add((i, own));
            }
        }
    }

    /// <summary>Encodes <see cref="TransactionBody.Members"/> for a partition. For the home, all others must have their results.</summary>
    public ReadOnlySpan<byte> Describe(SpreadBatch.Part part)
    {
        var members = new ArrayBufferWriter<byte>();
        ArrayBufferWriter<byte>? answer = part == Batch.Parts[0] ? new() : null;
        foreach ((int index, SpreadBatch.Part own) in _shares[part])
        {
            Transaction transaction = Members[index];
            var member = new RoundMember
            {
                Index = (ushort)_numbers[index],
                Operations = (ushort)own.Indexes.Count,
                IsSequential = transaction.Batch.IsSequential || (_bugs.LeaksFailedMembers && !transaction.IsComputed),
            };
            if (answer is not null && !(_bugs.ForgetsMergedRetries && index > 0))
            {
                Request request = transaction.Request.Decode();
                answer.ResetWrittenCount();
                KeptAnswer.Write(transaction, answer);
                (member.Session, member.Fingerprint) = (request.Session, request.Fingerprint);
                member.Token = request.Token;
                member.TokenSlot = request.Token.IsEmpty ? default : transaction.Home.Machine.TokenSlotOf(request);
                member.Answer = answer.WrittenSpan;
            }

            if (transaction.IsPack)
            {
                PackMembers.Write(member, own.Operations.Join(), _numbers[index + 1] - _numbers[index] - 1, members);
            }
            else
            {
                member.Write(members);
            }
        }

        return members.WrittenSpan;
    }

    /// <summary>The members that must leave because the prepared results are too large; null if the round can be decided.</summary>
    public HashSet<Transaction>? FindOversized()
    {
        if (ResultBytes(Batch) <= MaxPackResultBytes)
        {
            return null;
        }

        bool keepsTooMuch = Members.Sum(static member => member.IsKept ? ResultBytes(member.Batch) : 0) > MaxKeptResultBytes;
        HashSet<Transaction> oversized = [.. Members.Where(member =>
            member.IsPack || (keepsTooMuch && member.IsKept && ResultBytes(member.Batch) > MaxKeptResultBytes / Members.Count))];
        return oversized.Count > 0 ? oversized : null;
    }

    /// <summary>Gives each member its own results of a partition.</summary>
    public void Distribute(SpreadBatch.Part part, ReadOnlyMemory<byte> items)
    {
        foreach ((int index, SpreadBatch.Part own) in _shares[part])
        {
            ReadOnlySpan<byte> rest = items.Span;
            for (int i = 0; i < own.Indexes.Count; i++)
            {
                Invariant.Require(BatchItem.TryRead(ref rest, out BatchItem item), "a partition answers each operation of a round");
                if (_bugs.LeaksFailedMembers && item.Fault != FaultCode.None && !Members[index].Batch.IsSequential)
                {
                    var failure = new Reply { Fault = item.Fault, Outcome = Outcome.NotApplied, Number = i };
                    Members[index].Failure = TransactionReplies.FailureOf(Members[index], own, failure, default);
                }
            }

            own.Items = items[..^rest.Length];
            items = items[^rest.Length..];
        }
    }

    /// <summary>Records that a partition has applied the commit, and returns the members that waited only for it.</summary>
    public IEnumerable<Transaction> Finished(SpreadBatch.Part part)
    {
        if (Members.TrueForAll(static member => member.IsAnswered))
        {
            return [];
        }

        _shares[part].ForEach(static share => share.Own.IsDone = true);
        return _shares[part].Select(share => Members[share.Member])
            .Where(static member => !member.IsAnswered && member.Others.All(static other => other.IsDone));
    }

    /// <summary>
    /// The sequential members that have the check at which a partition's step failed, each with the check's place. No earlier member
    /// writes a checked key, so the check has failed on committed data, and they need no attempt of their own.
    /// </summary>
    public List<(Transaction Member, SpreadBatch.Part Own, int Index)> FindFailedChecks(SpreadBatch.Part part, long failedAt)
    {
        List<(Transaction, SpreadBatch.Part, int)> failed = [];
        ReadOnlySpan<byte> rest = part.Operations.Join();
        Request check = default;
        for (int i = 0; i <= failedAt; i++)
        {
            _ = MergeRules.TryTake(ref rest, out check);
        }

        int start = 0;
        foreach ((int index, SpreadBatch.Part own) in _shares[part])
        {
            // The check of an all-or-nothing batch may have failed on that batch's own writes.
            if (start <= failedAt && failedAt < (start += own.Indexes.Count) && !Members[index].Batch.IsSequential)
            {
                return [];
            }

            if (Members[index].Batch.IsSequential && check.Operation == Operation.Check
                && IndexOf(check, own.Operations.Join()) is >= 0 and var at)
            {
                failed.Add((Members[index], own, at));
            }
        }

        return failed;
    }

    /// <summary>
    /// The round was aborted: regroups its members so that the cause doesn't hit the others again. Neither group takes newcomers.
    /// </summary>
    /// <param name="suspects">The members that may have caused it. If there are none, all may have.</param>
    /// <param name="retryMicros">When the suspects try again together, if the cause is temporary. Otherwise each runs alone.</param>
    /// <param name="isTooLarge">Whether its size or work caused it. A pack that runs alone is refused, so it first gets a round.</param>
    /// <param name="lastCohort">The highest cohort number in use.</param>
    public void Split(HashSet<Transaction> suspects, long? retryMicros, bool isTooLarge, ref long lastCohort)
    {
        long cohort = (lastCohort += 2) - 1;
        foreach (Transaction member in Members)
        {
            bool isSuspect = suspects.Count == 0 || suspects.Contains(member);
            bool runsAlone = ++member.FailedRounds >= MaxFailures || (isSuspect && retryMicros is null);
            member.Cohort = !runsAlone ? cohort + (isSuspect ? 1 : 0)
                : isTooLarge && member.IsPack && Members.Count > 1 ? ++lastCohort
                : null;
            member.NotBeforeMicros = isSuspect ? retryMicros ?? 0 : 0;
        }
    }

    /// <summary>The members that have a part in one of these partitions.</summary>
    public HashSet<Transaction> MembersIn(IEnumerable<SpreadBatch.Part> parts) =>
        [.. parts.SelectMany(part => _shares[part]).Select(share => Members[share.Member])];

    /// <summary>The members that may have caused a partition to refuse a step.</summary>
    public HashSet<Transaction> SuspectsOf(SpreadBatch.Part part, FaultCode fault) => fault switch
    {
        // Most likely it gave way to an older round, which is over by the next attempt.
        FaultCode.Overloaded when Members[0].FailedRounds == 0 => [.. Members],
        FaultCode.ConditionFailed when HasComputed => [],
        FaultCode.SessionExpired when Members.FindAll(static member => member.IsRetry) is { Count: > 0 } retries => [.. retries],
        FaultCode.SessionExpired => [.. Members.Where(static member => member.IsKept)],
        not FaultCode.ValueTooLarge when fault.Row().IsResult => [.. Members.Where(static m => MergeRules.MayFail(m.Request.Decode()))],
        _ => MembersIn([part]),
    };

    private static long ResultBytes(SpreadBatch batch) => batch.Parts.Sum(static part => (long)part.Items.Length);

    private static int IndexOf(in Request check, ReadOnlySpan<byte> operations)
    {
        for (int i = 0; MergeRules.TryTake(ref operations, out Request other) && other.Operation == Operation.Check; i++)
        {
            if ((other.Flags, other.Revision) == (check.Flags, check.Revision) && other.Key.SequenceEqual(check.Key))
            {
                return i;
            }
        }

        return -1;
    }
}
