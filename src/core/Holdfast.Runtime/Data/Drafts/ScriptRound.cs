using System.Text;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Drafts.Copies;
using Holdfast.Runtime.Data.Locks;
using Holdfast.Runtime.Data.LongWork;
using Holdfast.Runtime.Data.PubSub;

namespace Holdfast.Runtime.Data.Drafts;

/// <summary>
/// Calls that run together on one draft, and commit as one batch (docs/adr/0073). The life of a round is a series of attempts:
/// <list type="number">
/// <item>Waiting: <see cref="RoundKeys"/> locks the known keys if <see cref="NextScope"/> says so, and gets them ready.</item>
/// <item>The calls run. A run that lacked keys is discarded, and the attempt waits for those too. A long script runs in slices.</item>
/// <item>Committing: one batch checks that no key has changed, and writes the effects. A run that only read at leaders on this engine
/// needs just a confirmation of their quorum. The commit of a transaction is handed over to its coordinator.</item>
/// <item>If a key has changed, nothing takes effect. The round rests, and its next attempt locks more.</item>
/// </list>
/// Invariants: a call gets a result only from a run that was committed or confirmed. Locks only make that commit pass, and no round holds
/// them for long without making progress.
/// </summary>
/// <param name="services">The runner's services.</param>
/// <param name="calls">The calls, in the order of their arrival.</param>
/// <param name="number">Rises from one round to the next.</param>
/// <param name="age">The age of its locks and commits.</param>
/// <param name="putBack">Takes calls that have had no effect, for the next round of their line.</param>
/// <param name="merger">Knows the other rounds of the engine.</param>
internal sealed class ScriptRound(
    ScriptServices services, List<ScriptCall> calls, ulong number, TransactionAge age, Action<List<ScriptCall>> putBack, RoundMerger merger)
    : IDisposable
{
    /// <summary>After this time, a round no longer holds up the next one of its line.</summary>
    private const long SlowMicros = 250_000;

    /// <summary>The same for an attempt that waits for a query.</summary>
    private const long SlowSearchMicros = 10_000;

    /// <summary>An attempt that makes no progress for this long releases its locks, because it may wait for one of their waiters.</summary>
    private const long FirstHoldMicros = 500_000;

    /// <summary>After this many conflicts, locks on keys have proved not to help.</summary>
    private const int MaxKeyConflicts = 4;

    private const int MaxRestMicros = 20_000;
    private const int MaxScripts = 1_024;
    private const int PromptAttempts = 3;

    /// <summary>A round that rests loses its turn, so it does that only after this many commits have failed.</summary>
    private const int PromptCommits = 2 * PromptAttempts;

    /// <summary>Finding undeclared keys and fetching the large ones takes two discarded runs, and as many again after a wait.</summary>
    private const int MaxSharedDiscards = 4;
    private const int MaxAdvancingDiscards = 4 * MaxSharedDiscards;

    /// <summary>A run that stalls is repeated without that call, so that the later calls share its commit. This limits the cost.</summary>
    private const int MaxRepeatedScripts = 256;

    /// <summary>In estimated nanoseconds. A script that costs more starts again in slices (docs/adr/0052).</summary>
    private const long MaxShortScriptCost = 20_000_000;

    private readonly RoundMemory _memory = new(services);
    private readonly LongScript? _long = calls[0].IsLong ? new(services) : null;
    private readonly DraftJob? _job = calls[0].Job;
    private long _slowMicros = services.NowMicros + SlowMicros;
    private long _stuckMicros = services.NowMicros + SlowMicros;
    private Phase _phase;
    private long _deadlineMicros = calls.Min(static call => call.DeadlineMicros);
    private long _attemptMicros;
    private long _progressMicros;
    private long _holdMicros = FirstHoldMicros;
    private ulong _firstDeadlineMs = ulong.MaxValue;
    private int _attempts = calls[0].EarlierAttempts;
    private int _conflicts = calls[0].EarlierAttempts;
    private int _discards;
    private int _spanning;
    private int _repeatedScripts;
    private int _maxScripts = calls[0].RunsAlone ? 1 : MaxScripts;
    private bool _hasSplit;

    // Whether the attempt began while a partition had no leader, and so knows which of its keys are stuck.
    private bool _knowsStuckKeys;

    // Whether the commit is one entry at a leader on this engine, and the declared keys are all that it depends on.
    private bool _isPredictable;

    // Whether a commit has outlasted its locks. It may have been queued behind a request that waited for them.
    private bool _wasDelayed;
    private KeyReadiness? _settling;

    // The last commit, if it has no effects or is not sent yet. The round need not wait for its outcome.
    private RoundCommit? _abandonable;

    // The commit in flight, until its keys are needed. Most commits pass before that.
    private SentCommit? _unlearned;

    // Commits or confirms the run that waits for its time.
    private Action? _concludeScheduled;

    // Sends the commit whose home has just confirmed its quorum.
    private Action? _sendConfirmed;

    private enum Phase : byte
    {
        Resting,
        Waiting,
        Running,
        Scheduled,
        Confirming,
        Committing,
        HandedOver,
        Settling,
        Done,
    }

    /// <summary>How many calls have no reply yet.</summary>
    public int Count => calls.Count;

    public bool IsDone => _phase == Phase.Done;

    /// <summary>Whether the next round of its line should wait, unless its calls <see cref="MayOverlap"/> this one.</summary>
    public bool HoldsLine => _phase is not (Phase.Confirming or Phase.Done) && !IsSlow && !_memory.IsWaiting
        && (_long is null || _phase == Phase.Settling);

    /// <summary>Whether it is about to retry after a conflict, or waits for its turn, and could share its next attempt.</summary>
    public bool IsContending => _phase switch
    {
        Phase.Waiting => Keys.IsQueued && MayShare,
        Phase.Resting => _conflicts > 0 && MayShare,
        _ => false,
    };

    /// <summary>The calls that have no reply yet.</summary>
    public IReadOnlyList<ScriptCall> Calls => calls;

    private RoundKeys Keys => field ??= new RoundKeys(services, number, age, calls, _memory);

    private bool MayShare =>
        _job is null && _maxScripts > 1 && !_memory.NeedsClaim && !calls.Exists(static call => call.RunsAlone || call.SearchesSnapshot);

    private bool HasForwardedCall => calls.Exists(static call => !call.Origin.IsNone);

    /// <summary>Whether another node's queue may be stuck behind this round, which must then not wait for queued commits.</summary>
    private bool MayBlockQueue => HasForwardedCall || _job is { TakeCommit: not null };

    private bool IsSlow => services.NowMicros >= _slowMicros;

    /// <summary>
    /// Most scripts meet no conflict, and save the round trip for locks. A transaction on a draft is mostly a move between busy queues.
    /// Locks on keys and prefixes can't keep a listing from changing or a key from expiring, and a long script may use other keys in each
    /// run.
    /// </summary>
    private LockScope NextScope =>
        _conflicts >= ConflictsToStopTime ? Keys.HasSlowSearch ? LockScope.Scheduled : LockScope.Partitions
        : _attempts > 1 || _job is { TakeCommit: not null } || services.Availability.HasDoubts ? LockScope.Keys
        : LockScope.None;

    // With a loose lock on all keys, only a stop keeps other writes out of the way of the commit.
    private int ConflictsToStopTime => Keys.HasListed || (Keys.HasSlowSearch && (HasExpiredKey || Keys.HasSearchedAllKeys)) ? 1
        : _long is not null || HasExpiredKey ? 2
        : MaxKeyConflicts;

    private bool HasExpiredKey => _firstDeadlineMs <= services.Clock.UnixMs;

    /// <summary>Takes the next steps that are possible. Returns whether it has run scripts or ended.</summary>
    public bool Advance()
    {
        // Ending a job that is running would finish its work without pauses.
        if (_phase is Phase.Resting or Phase.Waiting or Phase.Scheduled || (_phase == Phase.Running && _job is null))
        {
            RemoveEnded();
        }

        if (_phase == Phase.HandedOver && !_job!.IsWanted())
        {
            End();
        }

        if (_phase == Phase.Scheduled)
        {
            ConcludeWhenDue();
        }

        if (_sendConfirmed is { } send)
        {
            _sendConfirmed = null;
            send();
        }

        if (MayWaitForUnavailable())
        {
            // The next run finds out which scripts have to wait.
            Rest();
        }
        else if (_phase == Phase.Waiting && Keys.LacksMemory)
        {
            AwaitMemory();
        }
        else if (_phase == Phase.Waiting && Keys.HasFailed)
        {
            _conflicts += Keys.HasConflict ? 1 : 0;
            Rest(isAfterConflict: Keys.HasConflict);
            if (_conflicts >= MaxKeyConflicts || Keys.LacksSnapshot)
            {
                // Without a snapshot that can be searched, the writers have to wait.
                SwitchSnapshot(static call => call.SearchesSnapshot);
            }
        }

        // Memory comes first, so that the admitted long script never waits for a round that waits for admission.
        if (_phase == Phase.Resting && services.NowMicros >= _attemptMicros && services.Clock.IsSettled && TryReserve()
            && _long?.TryClaim() != false)
        {
            (_phase, _attemptMicros, _progressMicros) = (Phase.Waiting, services.NowMicros, services.NowMicros);
            _knowsStuckKeys = services.Availability.HasDoubts;
            _attempts++;
            Keys.BeginAttempt(_attempts, NextScope, _deadlineMicros);
        }

        if (_memory.IsWaiting && !TryFailOversized())
        {
            _long?.Dispose();
        }

        if (_phase == Phase.Settling && (IsSlow || _settling!.IsReady()))
        {
            _phase = Phase.Done;
        }

        if (_phase == Phase.Waiting && Keys.AwaitsSearch && services.NowMicros - _attemptMicros >= SlowSearchMicros)
        {
            // Neither the next round nor this one's other calls wait for the query.
            _slowMicros = _stuckMicros = services.NowMicros;
        }

        bool hasRun = _phase == Phase.Waiting && TryRun();
        hasRun |= _phase == Phase.Running && TryFinishSlices();
        bool advances = _discards <= MaxAdvancingDiscards;
        if ((hasRun && advances) || (_phase == Phase.Waiting && Keys.IsQueued) || _phase == Phase.Committing)
        {
            _stuckMicros = services.NowMicros + SlowMicros;
        }

        if (advances)
        {
            _progressMicros = Math.Max(_progressMicros, hasRun || _phase == Phase.Running ? services.NowMicros : Keys.LastProgressMicros);
        }

        KeepOrReleaseLocks();
        return hasRun || IsDone;
    }

    /// <summary>
    /// Whether a call can run during this round's commit without being likely to conflict with it. It reads only committed data, and its
    /// own commit checks that. Scripts that use undeclared keys mostly share some, so they don't overlap.
    /// </summary>
    public bool MayOverlap(ScriptCall call) =>
        _phase == Phase.Committing && _isPredictable && call.Keys.Count <= call.PreparedKeys && !Keys.IncludesAny(call.Keys);

    /// <summary>Whether a move should wait for it. A run that is still finding its keys loses nothing by a move.</summary>
    public bool DelaysMove(uint id) => _long is not { IsSearching: true } && calls.Exists(call => call.LostToMove < id);

    /// <summary>Whether both rounds are known to use the same key.</summary>
    public bool SharesKeyWith(ScriptRound other) => Keys.Overlaps(other.Keys);

    /// <summary>Whether it is retried, or its commit is slow, and it uses one of the keys that another run has changed.</summary>
    public bool WaitsForChangedKey(List<ScriptKey> keys)
    {
        bool isDelayed = _phase == Phase.Committing ? IsSlow : _phase is Phase.Resting or Phase.Waiting && _conflicts > 0;
        if (!isDelayed || !MayShare)
        {
            return false;
        }

        if (_unlearned is { } sent)
        {
            _unlearned = null;
            Keys.Learn(sent.Keys);
        }

        return Keys.IncludesChanged(keys);
    }

    /// <summary>Takes over the calls of a younger round, which ends. The next attempt locks the keys of both.</summary>
    public void Absorb(ScriptRound younger)
    {
        // If the round gets full, the calls that have waited longest are in it.
        List<ScriptCall> all = [.. calls.Concat(younger.Calls).OrderBy(static call => call.DeadlineMicros)];
        calls.Clear();
        calls.AddRange(all);
        UpdateDeadline();
        Rest();
        Keys.Absorb(younger.Keys);
        _firstDeadlineMs = Math.Min(_firstDeadlineMs, younger._firstDeadlineMs);
        (_attemptMicros, _stuckMicros) = (services.NowMicros, services.NowMicros + SlowMicros);
        younger.End();
    }

    /// <summary>Fails all calls after an exception in <see cref="Advance"/>.</summary>
    public void Abort()
    {
        Outcome outcome = _phase == Phase.Committing ? Outcome.Unknown : Outcome.NotApplied;
        calls.ForEach(call => call.Refuse(services.Self, FaultCode.InvalidArgument, outcome, ScriptRunner.InternalError));
        End();
    }

    /// <summary>Frees what the round holds when its engine stops.</summary>
    public void Dispose()
    {
        _long?.Dispose();
        Keys.Dispose();
        _memory.Dispose();
    }

    private void KeepOrReleaseLocks()
    {
        if (services.NowMicros - _attemptMicros >= _holdMicros)
        {
            _long?.YieldUnlessRunning();
        }

        if (services.NowMicros - _progressMicros < _holdMicros)
        {
            Keys.RenewLocks();
        }
        else if (Keys.ReleaseLocks())
        {
            // The cluster may only be slow.
            _holdMicros *= 2;
            _wasDelayed |= _phase == Phase.Committing;
        }
    }

    // A commit with effects can't be abandoned. Its leader or coordinator refuses it instead.
    private bool MayWaitForUnavailable() => services.Availability.HasDoubts && _phase switch
    {
        Phase.Waiting when _job is null => !_knowsStuckKeys || Keys.AwaitedPartitions.Any(services.Availability.IsUnavailable),
        Phase.Committing when _job is null && _abandonable is { } commit =>
            !_knowsStuckKeys || commit.Partitions.Any(services.Availability.IsUnavailable),
        _ => false,
    };

    // The output may be that of rounds which wait for the locks of a job's owner.
    private bool HasRoomForOutput(bool ignoresQueued) => _job is { TakesNoLocks: true } || _memory.HasRoomForOutput(ignoresQueued);

    // Forwarded scripts may wait for a claim. So a round waits for queued commits before it claims memory, and not afterwards.
    private bool TryReserve()
    {
        if (_memory.NeedsClaim && !HasRoomForOutput(ignoresQueued: MayBlockQueue))
        {
            _memory.ReleaseFetched();
            return false;
        }

        return _memory.TryReserve();
    }

    private bool TryRun()
    {
        if (_job is { TakeCommit: not null } && Keys.FindLostHome(_job.Keys) is { } lostHome)
        {
            calls[0].Finish(LockRefusal.Create(isByDraft: false, lostHome));
            End();
            return true;
        }

        if (!Keys.IsReady())
        {
            ReleaseBystanders();
            return false;
        }

        calls.RemoveAll(call => CallScreening.TryAnswer(services, call));
        if (calls.Count == 0)
        {
            End();
            return true;
        }

        bool lacksRoom = !HasRoomForOutput(ignoresQueued: MayBlockQueue || _memory.NeedsClaim);
        if (!services.Scheduler.HasRoomForScripts || lacksRoom || _job is { HasRoomForResult: false })
        {
            return false;
        }

        if (_long?.TryClaim() == false)
        {
            // It lost its turn during a slow fetch. If it started again, two such scripts could displace each other forever.
            if (Keys.HasFetchedData)
            {
                return false;
            }

            Rest();
        }
        else if (_long is not null)
        {
            _long.Start(Keys.NewWorkspace(), calls);
            _phase = Phase.Running;
        }
        else
        {
            Run();
        }

        return true;
    }

    private bool TryFinishSlices()
    {
        // Otherwise a program whose keys keep changing would keep itself from timing out.
        if (_conflicts <= MaxKeyConflicts && !Keys.IsSearchStuck)
        {
            services.Table.Deadlines.Progress.Note();
        }

        if (_long!.Step() is not { } ended)
        {
            return false;
        }

        (_phase, _attemptMicros) = (Phase.Waiting, services.NowMicros);
        if (ended.MustRestart)
        {
            _conflicts += ended.HasConflict ? 1 : 0;
            Keys.Learn(ended.Workspace.Keys);
            Rest();
        }
        else
        {
            Finish(ended.Run, ended.Workspace);
        }

        return true;
    }

    private void Run()
    {
        Workspace workspace = Keys.NewWorkspace();
        workspace.MaxScriptCost = MaxShortScriptCost;
        var run = new RoundRun(services, workspace, _maxScripts) { EndsSlowSearch = calls.Count == 1 || IsSlow };

        // The copies refer to fetched contents, which end with the attempt. The steps below use only the lists of keys.
        using (workspace)
        {
            run.Execute(calls);
        }

        Finish(run, workspace);
    }

    private void Finish(RoundRun run, Workspace workspace)
    {
        _memory.ReleaseRun();
        _firstDeadlineMs = workspace.FirstDeadlineMs;
        if (Keys.LacksMemory)
        {
            AwaitMemory();
            return;
        }

        if (workspace.HasMisses && TryFailOversized())
        {
            return;
        }

        if (Keys.MustRunAgain(workspace))
        {
            // A script that keeps finding new keys may never settle, so it goes on alone.
            if (++_discards > MaxSharedDiscards && IsSlow && calls.Exists(static call => call.HasMissedKeys))
            {
                PutBack(static call => !call.HasMissedKeys);
            }

            return;
        }

        _discards = 0;
        if (run.Failure is var (failed, fault, detail) && TryRemoveFailed(failed, fault, detail, workspace))
        {
            return;
        }

        if (run.Stalled is var (stalled, obstacle) && TryRemoveStalled(stalled, obstacle, run.Scripts))
        {
            return;
        }

        PutBack(static call => !call.HasRun);
        _spanning = run.Spanning;
        _memory.AddOutput(run.Commit.Bytes + run.ResultBytes);
        if (calls.Count == 0 || workspace.Listings.IsOutdated || Keys.HasReachedTime)
        {
            Conclude(run, workspace);
        }
        else if (Keys.Schedule!.IsTooFarAhead)
        {
            Rest(isAfterConflict: true);
        }
        else
        {
            Schedule(run, workspace);
        }
    }

    // A method of its own, because its closure is allocated on entry.
    private void Schedule(RoundRun run, Workspace workspace) =>
        (_phase, _concludeScheduled) = (Phase.Scheduled, () => Conclude(run, workspace));

    private void ConcludeWhenDue()
    {
        if (Keys.TryBeginStop() && Keys.HasListed)
        {
            // Only the stop keeps a listing from changing, so the calls run again. Their searches already have results.
            Keys.ForgetListings();
            _memory.ReleaseOutput();
            (_phase, _concludeScheduled) = (Phase.Waiting, null);
        }
        else if (Keys.HasReachedTime)
        {
            (Action conclude, _concludeScheduled) = (_concludeScheduled!, null);
            conclude();
        }
        else if (Keys.Schedule!.IsAhead)
        {
            // The wait is as much a part of the query as its work, so neither the calls nor the locks time out.
            _progressMicros = services.NowMicros;
            services.Table.Deadlines.Progress.Note();
        }
    }

    private void Conclude(RoundRun run, Workspace workspace)
    {
        if (calls is [{ Job.TakeCommit: { } takeCommit }])
        {
            _phase = Phase.HandedOver;
            HoldDuringTransfer(run.Commit);
            _long?.Dispose();
            services.Callbacks.Enqueue(() => takeCommit(run.Commit));
        }
        else if (run.Commit.IsEmpty)
        {
            CompleteWithoutKeys(run.Commit.Messages);
        }
        else if (run.Commit is { HasEffects: false, OnDatabases: null, TimeMs: 0 }
            && workspace is { Keys: [], Listings.AreOfOneInstant: true })
        {
            // Each search was a linearizable read, and all saw the same state. Later writes don't matter.
            Complete();
        }
        else if (run.Commit is { HasEffects: false, TimeMs: 0 }
            && ReadConfirmation.TryStart(services, workspace, _deadlineMicros, OnConfirmed))
        {
            _phase = Phase.Confirming;
            Keys.EndAttempt();
        }
        else
        {
            Commit(run, workspace);
        }
    }

    // Returns whether the run is discarded. The other calls then run on the data that is here, instead of fetching it again.
    private bool TryRemoveFailed(ScriptCall failed, FaultCode fault, string detail, Workspace workspace)
    {
        bool isOverLimit = detail == services.Limits.FetchError;
        bool isOversized = isOverLimit && (failed.FetchesOnDemand || Keys.AreOverLimit(workspace.Keys));
        if (isOversized)
        {
            services.Oversized.Add(failed);
        }

        if (isOverLimit && !isOversized)
        {
            // A script must fail only for the data that it needs itself.
            (failed.FetchesOnDemand, failed.RunsAlone) = (true, true);
            PutBack(call => call == failed);
        }
        else if (isOverLimit || failed.Forwarded is null)
        {
            Fail(failed, fault, detail);
        }
        else
        {
            return false;
        }

        if (calls.Count == 0)
        {
            End();
        }

        return isOverLimit || calls.Count == 0;
    }

    // Returns whether the run is discarded.
    private bool TryRemoveStalled(ScriptCall stalled, Obstacle obstacle, int scripts)
    {
        calls.Remove(stalled);
        stalled.LostToMove ??= obstacle.Move;
        services.Stalled.Add(stalled, obstacle);
        UpdateDeadline();
        if (calls.Count == 0)
        {
            End();
        }

        _repeatedScripts += scripts - 1;
        return !calls.Exists(static call => call.HasRun) || (_repeatedScripts <= MaxRepeatedScripts && !calls[^1].HasRun);
    }

    // The node that forwarded a call may have the replicas or the memory to run it.
    private void Fail(ScriptCall call, FaultCode fault, string detail)
    {
        if (call.Forwarded is not null)
        {
            call.DeclineLater(ScriptStatus.Declined);
            return;
        }

        calls.Remove(call);
        call.Refuse(services.Self, fault, Outcome.NotApplied, detail);
    }

    // No key orders these messages, but the next commands of their connections must not overtake them.
    private void CompleteWithoutKeys(RoundMessages messages)
    {
        if (messages.Requests.IsEmpty)
        {
            Complete();
            return;
        }

        _phase = Phase.Confirming;
        Keys.EndAttempt();
        services.Publisher.Publish(messages.Requests, (receivers, isDelivered) =>
        {
            if (isDelivered)
            {
                messages.ReportReceivers(receivers);
                OnConfirmed(isConfirmed: true);
            }
            else if (_phase == Phase.Confirming)
            {
                Refuse(new Reply { Fault = FaultCode.Timeout, Outcome = Outcome.Unknown, Payload = OpenQuestion.Unconfirmed });
            }
        });
    }

    private void OnConfirmed(bool isConfirmed)
    {
        if (_phase != Phase.Confirming)
        {
            return;
        }

        if (isConfirmed)
        {
            Complete();
        }
        else
        {
            Rest();
        }
    }

    private void Commit(RoundRun run, Workspace workspace)
    {
        RoundCommit commit = run.Commit;
        commit.NeedsAge = _wasDelayed && commit.IsSpread;
        commit.Close();
        var sent = new SentCommit(
            commit.IsSpread ? [.. commit.WrittenKeys] : [], run.Scripts, commit.DependsOnDeadlines, workspace.Keys,
            commit.Messages, commit.OnDatabases, commit.Layout);
        if (workspace.Listings.IsOutdated || (_attempts == 1 && merger.IsBehindOlder(this, workspace.Keys) && MayShare))
        {
            OnConflict(sent);
            return;
        }

        (_phase, _abandonable, _unlearned) = (Phase.Committing, commit, sent);
        _isPredictable = _attempts == 1 && commit is { IsSpread: false, IsHomeLedHere: true } && Keys.AreDeclared(workspace.Keys);
        if (!commit.NeedsQuorumFirst)
        {
            Send(commit, sent);
            return;
        }

        int attempt = _attempts;
        services.ConfirmQuorum(commit.Home, _deadlineMicros, (in Reply reply) =>
        {
            if (IsCommitting(attempt) && reply.Fault == FaultCode.None)
            {
                _sendConfirmed = () => Send(commit, sent);
            }
            else if (IsCommitting(attempt))
            {
                Rest();
            }
        });
    }

    private bool IsCommitting(int attempt) => _phase == Phase.Committing && attempt == _attempts;

    private void Send(RoundCommit commit, SentCommit sent)
    {
        _abandonable = commit.HasEffects ? null : commit;

        // Only the queue retries a commit exactly once at another node. A forwarded call must not queue behind its sender's requests.
        bool isQueued = commit.HasEffects ? !commit.IsHomeLedHere : !HasForwardedCall;
        isQueued &= !_wasDelayed || commit.Bytes >= RoundLimits.MaxSharedCommitBytes;
        if (isQueued && !commit.IsHomeLedHere)
        {
            _memory.QueueOutput();
        }

        HoldDuringTransfer(commit);
        services.Send(
            commit.ToRequest(), _deadlineMicros, HandlerOf(_attempts, sent), isQueued, value => commit.WriteOperations(age, value));
        if (isQueued)
        {
            // The commit is encoded now, and may end up behind a forwarded script that waits for this memory.
            Keys.ReleaseFetched();
        }
    }

    // The locks must last until the commit is in the logs.
    private void HoldDuringTransfer(RoundCommit commit) => _progressMicros = services.NowMicros + commit.TransferMicros;

    // A closure in Send would keep the commit's memory until the reply.
    private ReplyHandler HandlerOf(int attempt, SentCommit sent) => (in Reply reply) => OnCommitReply(attempt, sent, reply);

    private void OnCommitReply(int attempt, SentCommit sent, in Reply reply)
    {
        if (!IsCommitting(attempt))
        {
            return;
        }

        services.Given.Observe(reply, sent.Layout);
        if (reply is { Outcome: Outcome.Done, Fault: FaultCode.ValueTooLarge } && sent.OnDatabases is not null)
        {
            // The listings left no room for the receivers of the messages, so the payload is an error instead of items.
            Refuse(reply);
        }
        else if (reply.Outcome == Outcome.Done)
        {
            sent.Messages.ReportReceivers(reply.Payload);
            Complete(sent.OnDatabases is null ? default : sent.OnDatabases.ReadResults(reply.Payload));
            Settle(sent.WrittenKeys);
        }
        else if (reply.Outcome == Outcome.Unknown)
        {
            PutBack(static call => !call.HasWritten);
            Refuse(reply);
        }
        else if (reply.Fault == FaultCode.ConditionFailed)
        {
            OnConflict(sent);
        }
        else if (LockRefusal.Is(reply))
        {
            Keys.Learn(sent.Keys);
            Rest();
        }
        else if (reply.Fault.Row().IsPassing && reply.Fault != FaultCode.Stopping)
        {
            Rest();
        }
        else if (sent.Scripts > 1)
        {
            calls.ForEach(static call => call.RunsAlone = true);
            PutBack(static _ => true);
            End();
        }
        else
        {
            Refuse(reply);
        }
    }

    private void OnConflict(SentCommit sent)
    {
        _conflicts++;
        Keys.Learn(sent.Keys);
        _maxScripts = sent.DependsOnDeadlines && _conflicts >= PromptCommits ? 1 : _maxScripts;
        Rest(isAfterConflict: true);

        // Calls that only search stay on their snapshot. Their conflict came from another call, or from a change of the catalog.
        SwitchSnapshot(call => !(call.SearchesSnapshot && call.HasOnlySearched) || _conflicts >= MaxKeyConflicts);
    }

    private void SwitchSnapshot(Predicate<ScriptCall> match)
    {
        HashSet<ScriptCall> switched = [.. calls.FindAll(call => match(call) && call.TrySwitchSnapshot())];
        PutBack(switched.Contains);
        if (calls.Count == 0)
        {
            End();
        }
    }

    // A transaction is answered before all partitions have applied it. The next round would find its keys locked or old.
    // The wait starts here, because a wasted run costs most after a round that was large, and so slow.
    private void Settle(byte[][] writtenKeys)
    {
        foreach (byte[] key in writtenKeys)
        {
            if (services.Table.LocalReplica(services.PartitionOf(services.SlotOf(key))) is { } replica)
            {
                (_phase, _slowMicros) = (Phase.Settling, services.NowMicros + SlowMicros);
                (_settling ??= new KeyReadiness(services, _slowMicros)).Add(key, replica);
            }
        }
    }

    private void Rest(bool isAfterConflict = false)
    {
        if (Keys.Layout is { } layout && (layout.Move is not null || layout != services.Table.Layout))
        {
            calls.ForEach(call => call.LostToMove ??= layout.Version + 1);
        }

        Keys.EndAttempt();
        _unlearned = null;
        _memory.ReleaseOutput();
        bool isPrompt = isAfterConflict && (_attempts < PromptAttempts || (_phase == Phase.Committing && _conflicts < PromptCommits));
        (_phase, _attemptMicros) = (Phase.Resting, services.NowMicros + (isPrompt ? 0 : services.Random.Next(MaxRestMicros)));
    }

    private void AwaitMemory()
    {
        // This is no conflict, so it doesn't count as an attempt.
        Rest(isAfterConflict: true);
        _attempts--;
        bool hasLargeKeys = calls.Exists(static call => call.WantedBytes > 0);

        // Such a call starts its node's session, and that node forwards no other write until it has the reply. It sends the call again.
        calls.FindAll(static call => call is { NeedsReceipt: true, IsRetry: false, Declined: null })
            .ForEach(static call => call.DeclineLater(ScriptStatus.NotLoaded));
        PutBack(call => call.Declined is not null || (hasLargeKeys && call.WantedBytes == 0));
        if (calls.Count == 0)
        {
            End();
        }
    }

    // The others start again, so that they don't wait for the keys or the memory of those that fail.
    private bool TryFailOversized()
    {
        List<ScriptCall> oversized = calls.FindAll(services.Oversized.Contains);
        if (oversized.Count == 0)
        {
            return false;
        }

        oversized.ForEach(call => Fail(call, FaultCode.ValueTooLarge, services.Limits.FetchError));
        PutBack(static _ => true);
        End();
        return true;
    }

    // A partition or a query that is slow must not stall the scripts that don't use it.
    private void ReleaseBystanders()
    {
        if (services.NowMicros < _stuckMicros || _hasSplit)
        {
            return;
        }

        _hasSplit = true;
        Predicate<ScriptCall> isBystander = call => !call.HasMissedKeys && !call.Searches && !Keys.WaitsForPartitionOf(call);
        if (!calls.TrueForAll(isBystander))
        {
            List<ScriptCall> bystanders = calls.FindAll(isBystander);
            PutBack(isBystander);
            Keys.Forget(bystanders);
        }
    }

    private void RemoveEnded()
    {
        if (calls.RemoveAll(call => CallScreening.TryEnd(services, call)) > 0)
        {
            // The others must not wait for keys that only the ended calls needed.
            PutBack(static _ => true);
            End();
        }
    }

    private void PutBack(Predicate<ScriptCall> match)
    {
        if (calls.Exists(match))
        {
            putBack(calls.FindAll(match));
            calls.RemoveAll(match);
            UpdateDeadline();
        }
    }

    private void UpdateDeadline() => _deadlineMicros = calls.Count > 0 ? calls.Min(static call => call.DeadlineMicros) : _deadlineMicros;

    private void Complete(ReadOnlySpan<byte> listings = default)
    {
        services.Counts.AddSpanning(_spanning);
        foreach (ScriptCall call in calls)
        {
            call.Complete(services.Self, listings);
        }

        End();
    }

    private void Refuse(in Reply reply)
    {
        string detail = Encoding.UTF8.GetString(reply.Payload);
        foreach (ScriptCall call in calls)
        {
            call.Refuse(services.Self, reply.Fault, reply.Outcome, detail);
        }

        End();
    }

    private void End()
    {
        calls.Clear();
        (_phase, _unlearned, _concludeScheduled) = (Phase.Done, null, null);
        _long?.Dispose();
        Keys.EndAttempt();
        _memory.ReleaseOutput();
    }
}
