using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Data.Scripting.Copies;
using Holdfast.Runtime.Data.Scripting.Remote;
using Holdfast.Runtime.Data.Transactions;

namespace Holdfast.Runtime.Data.Scripting;

/// <summary>The keys that a round is known to need, and getting them ready for its next run.</summary>
internal sealed class RoundKeys(
    ScriptServices services, ulong round, TransactionAge age, List<ScriptCall> calls, RoundMemory memory, CommitSchedule schedule)
    : IDisposable
{
    /// <summary>From this attempt on, followers on this engine are taken to be behind.</summary>
    private const int LeaderAttempt = 3;

    private const long MaxLockWaitMicros = 20_000;

    /// <summary>A run on guessed values may never stop finding keys.</summary>
    private const int MaxDeferrals = 32;

    // With whether the value is needed, and not only the revision.
    private readonly Dictionary<byte[], bool> _known = new(BytesComparer.Instance);
    private readonly DraftJob? _job = calls.Count > 0 ? calls[0].Job : null;
    private List<ListedRange> _ranges = [];
    private List<byte[]>? _reserved;
    private long _probedMicros = services.NowMicros;
    private ulong _checkedVersion;

    // The keys that the attempt has reserved besides the known ones; null if it reserves no more.
    private HashSet<byte[]>? _found;
    private KeySearch? _search;
    private KeySources? _sources;
    private KeyReadiness? _readiness;
    private LeaderReservations? _remote;
    private bool _isRepeated;
    private bool _hasRun;
    private bool _isPrepared;
    private bool _wereReplicasReady;
    private uint _epoch;
    private int _deferrals;

    // A run on missing keys may never end, so it is cut short. The allowance grows, which keeps the sum of all runs linear.
    private long _requestsAfterMiss = 1_024;

    /// <summary>The age of the round's reservations and commits.</summary>
    public TransactionAge Age { get; private set; } = age;

    /// <summary>How many keys are known.</summary>
    public int Count => _known.Count;

    /// <summary>Whether the attempt could not read a key.</summary>
    public bool HasFailed => _sources!.HasFailed;

    /// <summary>The layout of the last attempt; null before the first.</summary>
    public SlotLayout? Layout => _sources?.Layout;

    /// <inheritdoc cref="KeySources.HasConflict"/>
    public bool HasConflict => _sources!.HasConflict;

    /// <inheritdoc cref="KeySources.LacksMemory"/>
    public bool LacksMemory => _sources!.LacksMemory;

    /// <summary>When the attempt last came closer to a run, or waited for its turn. The search for further keys doesn't count.</summary>
    public long LastProgressMicros => _sources is { AwaitsDraft: true } ? services.NowMicros
        : _hasRun ? 0
        : Math.Max(_sources?.LastReplyMicros ?? 0, _remote?.LastQueuedMicros ?? 0);

    /// <summary>Whether the attempt waits for an older round that has reserved its keys.</summary>
    public bool IsQueued => _readiness!.IsBehindOlder || _remote is { IsWaiting: true, LastQueuedMicros: > 0 };

    /// <summary>Whether the attempt waits for the lock of a slow holder.</summary>
    public bool IsLockStuck => _readiness!.Locked is var (key, _) && services.Blocked.Blocks(key, writes: false, Age);

    /// <summary>The home of the last commit over several partitions, whose coordinator may have made it wait.</summary>
    public PartitionId? LastHome { get; set; }

    /// <summary>Whether the last attempt has run its scripts.</summary>
    public bool HasRun => _hasRun;

    /// <inheritdoc cref="KeySources.HasFetchedData"/>
    public bool HasFetchedData => _sources!.HasFetchedData;

    /// <inheritdoc cref="KeySearch.IsStuck"/>
    public bool IsSearchStuck => _search is { IsStuck: true };

    /// <summary>The partitions that the attempt may be waiting for.</summary>
    public IEnumerable<PartitionId> AwaitedPartitions => _readiness!.Partitions.Concat(_sources!.AwaitedPartitions);

    // A job or a large script has its round to itself, and would lose its work. So it waits for a blocked key in that round.
    private TransactionAge YieldingAge => _job is null && !RequestAges.IsLarge(Age) ? Age : KeyReservations.Oldest;

    private TransactionAge WaitingAge => _job is { IgnoresReservations: true } ? KeyReservations.Oldest : Age;

    // An attempt that has not run, or was locked out, may be stuck. If those took turns, their other keys would never be free.
    private ReservationFlags RemoteFlags => (schedule.IsActive ? ReservationFlags.KeepsFields : ReservationFlags.None)
        | (_hasRun && _job is not { IgnoresReservations: true } ? ReservationFlags.WaitsForOlder : ReservationFlags.None);

    /// <summary>Starts to wait for the known keys, or to fetch them. A repeated attempt reserves them first.</summary>
    public void BeginAttempt(int attempt, long deadlineMicros)
    {
        _epoch++;
        _sources = new KeySources(services, memory, deadlineMicros, prefersLeaders: attempt >= LeaderAttempt)
        {
            AvoidsLeaderless = _job is null,
            IsShared = _job is null && !calls[0].IsLong,
            YieldingAge = YieldingAge,
        };
        _readiness = new KeyReadiness(services, WaitingAge, deadlineMicros) { YieldingAge = YieldingAge };
        foreach (ScriptCall call in calls)
        {
            for (int i = 0; i < Math.Min(call.Keys.Count, call.PreparedKeys); i++)
            {
                if (MayPrepare(call, call.Keys[i]))
                {
                    _known[call.Keys[i]] = true;
                }
            }

            if (call.Forwarded is not null && services.Table.LocalReplica(call.Home) is { } home)
            {
                _readiness.Add(home);
            }
        }

        // A transaction knows all its keys, and mostly comes for contended ones, so it starts with its reservations.
        (_isRepeated, _isPrepared, _wereReplicasReady) = (attempt > 1 || _job is { TakeCommit: not null }, false, false);
        _remote = _isRepeated ? new LeaderReservations(services, Age, RemoteFlags) : null;
        _remote?.Reserve(_reserved = [.. _known.Keys.Where(key => !IsBlocked(key, writes: true))], _ranges);
        _found = _isRepeated && _job is null ? new(BytesComparer.Instance) : null;
        _hasRun = false;
        TryPrepare();
    }

    /// <summary>Drops what the attempt has fetched and reserved.</summary>
    public void EndAttempt()
    {
        ReleaseFetched();
        ReleaseReservations();
    }

    /// <summary>Drops what the attempt has fetched. No further run may use it.</summary>
    public void ReleaseFetched()
    {
        Dispose();
        memory.ReleaseFetched();
    }

    /// <summary>Lets the writes go ahead that wait for this attempt, here and at other leaders.</summary>
    public void ReleaseReservations()
    {
        services.Reservations.Release(round);
        _remote?.Release();
        _found = null;
    }

    /// <inheritdoc cref="LeaderReservations.Renew"/>
    public void RenewReservations() => _remote?.Renew();

    /// <summary>Whether the scripts can run now.</summary>
    public bool IsReady()
    {
        _sources!.StoreNextPart();
        _sources.SendQueued();

        // Checking all local keys again in each turn of a long fetch would take quadratic time.
        if (!TryPrepare() || (_wereReplicasReady && _sources.IsFetching))
        {
            return false;
        }

        _wereReplicasReady = _readiness!.IsReady();
        return _wereReplicasReady && !_sources.IsFetching;
    }

    /// <summary>
    /// Whether the attempt should start again and reserve its keys, because a stream of transactions could keep one locked for good.
    /// That can't help against a stuck lock, and would only delay the writers of the other keys.
    /// </summary>
    /// <param name="reservedMicros">How long to wait for a key that this attempt did reserve.</param>
    public bool IsLockedOut(long reservedMicros) => _readiness!.Locked is var (key, sinceMicros) && !_sources!.IsFetching
        && services.NowMicros - sinceMicros >= (_isRepeated && _known.ContainsKey(key) ? reservedMicros : MaxLockWaitMicros)
        && !IsLockStuck;

    /// <summary>Probes the keys that the round may be waiting for, if it has waited long enough since the last time.</summary>
    /// <param name="committed">The keys of the commit that it waits for, if any.</param>
    public void ProbeIfDue(List<ScriptKey>? committed)
    {
        int keys = _known.Count + (committed?.Count ?? 0);
        if (_sources is null || services.NowMicros - _probedMicros < BlockedKeys.IntervalMicros(keys + _sources.Keys.Count))
        {
            return;
        }

        _probedMicros = services.NowMicros;
        if (YieldingAge != KeyReservations.Oldest)
        {
            services.Blocked.Probe(
                committed?.Select(static key => key.Name) ?? _known.Keys.Concat(_readiness!.Keys).Concat(_sources.Keys), LastHome);
        }
        else if (_readiness!.Locked is var (key, _))
        {
            services.Blocked.Probe([key], home: null);
        }
    }

    /// <summary>Whether a key has become blocked that the attempt fetches, reserves at another leader, or checks in its commit.</summary>
    public bool AwaitsBlockedKey(List<ScriptKey>? committed)
    {
        if (services.Blocked.IsEmpty || _checkedVersion == services.Blocked.Version || YieldingAge == KeyReservations.Oldest)
        {
            return false;
        }

        _checkedVersion = services.Blocked.Version;
        return committed is not null ? committed.Exists(key => IsBlocked(key.Name, writes: false))
            : _remote is { IsWaiting: true } ? _reserved!.Exists(key => IsBlocked(key, writes: true))
            : _sources!.Keys.Any(key => IsBlocked(key, writes: false));
    }

    /// <summary>A short script has turned out to have a large commit.</summary>
    public void MarkLarge() => Age = RequestAges.AsLarge(Age);

    /// <summary>The scripts that list keys have left the round.</summary>
    public void ForgetRanges() => _ranges = [];

    /// <summary>Makes the next attempt reserve the undeclared keys that this one waits for.</summary>
    public void LearnAwaited()
    {
        _hasRun = false;
        foreach (byte[] key in _readiness!.Keys)
        {
            _known.TryAdd(key, true);
        }
    }

    /// <summary>Whether the attempt waits for a partition in which a call has declared or needed a key.</summary>
    public bool WaitsForPartitionOf(ScriptCall call) => call.Keys
        .Select(key => services.PartitionOf(services.SlotOf(key))).Concat(call.NeededPartitions)
        .Any(partition => partition == _readiness!.Obstacle || _sources!.WaitsFor(partition) || _remote?.WaitsFor(partition) == true);

    /// <inheritdoc cref="KeySources.AreOverLimit"/>
    public bool AreOverLimit(List<ScriptKey> keys) => _sources!.AreOverLimit(keys);

    public Workspace NewWorkspace()
    {
        _hasRun = true;
        ulong version = (round << 40) + ((ulong)_epoch << 24) + (ulong)_sources!.FoundCount;
        var workspace = new Workspace(services, _sources, version, _requestsAfterMiss, _job?.TimeMs ?? schedule.BeginRun())
        {
            ScheduledMs = schedule.TimeMs,
        };
        workspace.Waits = _search is { MaxWaits: > 0 } ? new KeyWaits(services, _sources, workspace, _search.MaxWaits) : null;
        return workspace;
    }

    /// <summary>
    /// Whether a run is to be discarded, because it lacked keys or has changed one that an older round has reserved. The next run then
    /// waits for those keys.
    /// </summary>
    public bool MustRunAgain(Workspace workspace)
    {
        ReserveFound(workspace);
        bool mustRunAgain = workspace.HasMisses;
        if (!mustRunAgain && services.Reservations.IsEmpty)
        {
            return false;
        }

        PrepareMoreDeclared(workspace);
        if (workspace.Slices is not null && _job is null)
        {
            (_search ??= new()).AddDiscardedRun(workspace);
        }

        if (workspace.Waits is { HasWaited: true })
        {
            // After a conflict, the next attempt fetches these keys together.
            Learn(workspace.Keys.FindAll(static key => key.Fetched is not null), _ranges);
        }

        // Runs on large values are expensive. They come last, when it is known how much each script wants.
        bool defersWhole = _deferrals < MaxDeferrals && workspace.WantedBytes <= services.Limits.FetchedBytes
            && workspace.Keys.Exists(static key => key is { IsMissed: true, NeedsWhole: false });
        bool isQueued = false;
        foreach (ScriptKey key in workspace.Keys)
        {
            if (key.NeedsWhole)
            {
                _known[key.Name] = true;
                if (defersWhole)
                {
                    continue;
                }
            }

            bool isReserved = key is { MayBeChanged: true, Replica: not null }
                && services.Reservations.IsReservedByOlder(WaitingAge, key.Name) && !IsBlocked(key.Name, writes: true);
            if (key.IsMissed || isReserved)
            {
                mustRunAgain = true;
                isQueued |= isReserved;
                _epoch += key.Replica is null ? 0U : 1;
                Prepare(key.Name, key.NeedsWhole ? FetchDetail.Whole : DetailOf(key.NeedsContent));
            }
            else if (key.Fetched is { Remote.IsMissed: true } fetched && key.Revision != Revision.None)
            {
                _known[key.Name] = true;
                _sources!.FetchReplies(fetched);
            }
        }

        if (isQueued && !_isRepeated)
        {
            // Rounds that wait for the same undeclared key can then be merged.
            Learn(workspace.Keys, _ranges);
        }

        _sources!.SendQueued();
        _deferrals += defersWhole && workspace.Keys.Exists(static key => key.NeedsWhole) ? 1 : 0;
        // An attempt can fail before its commit, if listed keys change while they are fetched. The next one then reserves their range.
        _ranges = workspace.Listings.Ranges.Count > _ranges.Count ? workspace.Listings.Ranges : _ranges;
        _requestsAfterMiss *= workspace.LacksKey && _requestsAfterMiss < int.MaxValue ? 8 : 1;
        return mustRunAgain;
    }

    /// <summary>A commit has failed its checks: the next attempt waits for all that its run used.</summary>
    public void Learn(List<ScriptKey> keys, List<ListedRange> ranges)
    {
        keys.ForEach(key => _known[key.Name] = key.NeedsContent || _known.GetValueOrDefault(key.Name));
        _ranges = ranges;
    }

    public bool IncludesChanged(List<ScriptKey> keys) => keys.Exists(key => key.IsWritten && _known.ContainsKey(key.Name));

    public bool Overlaps(RoundKeys other) =>
        _known.Count > other._known.Count ? other.Overlaps(this) : _known.Keys.Any(other._known.ContainsKey);

    /// <summary>Makes the next attempt also reserve the keys of another round, and wait for its turn.</summary>
    public void Absorb(RoundKeys other)
    {
        foreach ((byte[] key, bool needsContent) in other._known)
        {
            _known[key] = needsContent || _known.GetValueOrDefault(key);
        }

        (_ranges, _hasRun) = ([.. _ranges, .. other._ranges], true);
    }

    /// <inheritdoc/>
    public void Dispose() => _sources?.Dispose();

    private static FetchDetail DetailOf(bool needsContent) => needsContent ? FetchDetail.Content : FetchDetail.Measure;

    private bool IsBlocked(byte[] key, bool writes) => services.Blocked.Blocks(key, writes, YieldingAge);

    private bool MayPrepare(ScriptCall call, byte[] key) =>
        call.Declined is null && (!call.FetchesOnDemand || _sources!.ReplicaOf(key, services.SlotOf(key)) is { Serves: true });

    // If a script derives names from TIME, each attempt uses other keys. Younger writers of those could starve it.
    private void ReserveFound(Workspace workspace)
    {
        if (_found is null)
        {
            return;
        }

        List<ScriptKey> keys = workspace.Keys.FindAll(key => !_known.ContainsKey(key.Name) && _found.Add(key.Name));
        foreach (ScriptKey key in keys.Where(static key => key.Replica is { Serves: true }))
        {
            services.Reservations.Reserve(round, Age, key.Name);
        }

        _remote?.Extend(keys);
    }

    // Their number grows whenever a run lacks a later one. So a script that does use all its declared keys needs only a few more runs.
    private void PrepareMoreDeclared(Workspace workspace)
    {
        foreach (ScriptCall call in calls)
        {
            int first = call.PreparedKeys;
            if (call.Keys.Count <= first || !call.Keys.Skip(first).Any(workspace.HasMissed))
            {
                continue;
            }

            (call.PreparedKeys, call.HasMissedKeys) = (4 * first, false);
            for (int i = first; i < Math.Min(call.Keys.Count, call.PreparedKeys); i++)
            {
                if (MayPrepare(call, call.Keys[i]))
                {
                    _known[call.Keys[i]] = true;
                    Prepare(call.Keys[i], FetchDetail.Content);
                }
            }
        }
    }

    // A key that is read before its leader has reserved it could change in between.
    private bool TryPrepare()
    {
        if (_isPrepared || _remote is { IsWaiting: true })
        {
            return _isPrepared;
        }

        _isPrepared = true;
        foreach ((byte[] key, bool needsContent) in _known)
        {
            Prepare(key, DetailOf(needsContent));
        }

        _sources!.SendQueued();
        _ranges.ForEach(PrepareRange);
        if (!services.Options.Bugs.ScriptsIgnorePendingWrites && (_isRepeated || _readiness!.HasPendingWrite(_known)))
        {
            _readiness!.Reserve(round, Age);
        }

        if (schedule.IsActive)
        {
            _readiness!.KeepFields(round);
        }

        return true;
    }

    private void Prepare(byte[] key, FetchDetail detail)
    {
        if (_sources!.ReplicaOf(key, services.SlotOf(key)) is { } replica)
        {
            _readiness!.Add(key, replica);
        }
        else
        {
            _sources.Fetch(key, detail);
        }
    }

    private void PrepareRange(ListedRange range)
    {
        PartitionReplica? replica = _sources!.ReplicaOf(range.Partition);
        if (replica is { Serves: true })
        {
            _readiness!.Add(range.Start, range.End, replica);
            services.Reservations.Reserve(round, Age, range.Start, range.End);
        }
        else if (replica is not null)
        {
            _readiness!.Add(replica);
        }
    }
}
