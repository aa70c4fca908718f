using Holdfast.Api;
using Holdfast.Keyspace;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Drafts.Copies;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Data.Locks;

namespace Holdfast.Runtime.Data.Drafts;

/// <summary>
/// The keys that a round is known to need, and getting them ready for its next run: they are locked if the attempt takes locks, and then
/// fetched, or awaited at this engine's replicas. An attempt without locks starts to take them when it finds one of its keys in use.
/// </summary>
internal sealed class RoundKeys(ScriptServices services, ulong round, TransactionAge age, List<ScriptCall> calls, RoundMemory memory)
    : IDisposable
{
    /// <summary>From this attempt on, followers on this engine are taken to be behind.</summary>
    private const int LeaderAttempt = 3;

    /// <summary>A run on guessed values may never stop finding keys.</summary>
    private const int MaxDeferrals = 32;

    // With whether the value is needed, and not only the revision.
    private readonly Dictionary<byte[], bool> _known = new(BytesComparer.Instance);

    // The keys that are to be read once the locks are granted.
    private readonly List<(byte[] Key, FetchDetail Detail)> _unread = [];

    // The prefixes that its runs have searched, in all partitions. Whenever it locks its keys, it locks these too.
    private readonly HashSet<byte[]> _searched = new(BytesComparer.Instance);
    private readonly DraftJob? _job = calls.Count > 0 ? calls[0].Job : null;
    private KeySearch? _search;
    private CommitSchedule? _schedule;
    private KeySources? _sources;
    private KeyReadiness? _readiness;
    private HeldLocks? _locks;
    private long _beginMicros;
    private bool _isScheduled;
    private bool _hasWaitedForLocks;
    private bool _wereReplicasReady;
    private uint _epoch;
    private int _deferrals;

    // A run on missing keys may never end, so it is cut short. The allowance grows, which keeps the sum of all runs linear.
    private long _requestsAfterMiss = 1_024;

    /// <summary>Whether the attempt could not read a key.</summary>
    public bool HasFailed => _sources!.HasFailed;

    /// <summary>The layout of the last attempt; null before the first.</summary>
    public SlotLayout? Layout => _sources?.Layout;

    /// <inheritdoc cref="KeySources.HasConflict"/>
    public bool HasConflict => _sources!.HasConflict;

    /// <summary>Whether the attempt's snapshot was refused, as it is behind a long transaction.</summary>
    public bool LacksSnapshot => _sources!.Snapshot is { IsRefused: true };

    /// <inheritdoc cref="KeySources.LacksMemory"/>
    public bool LacksMemory => _sources!.LacksMemory;

    /// <summary>When the attempt last received data, or waited for its turn.</summary>
    public long LastProgressMicros =>
        _sources is { AwaitsLongWork: true } || IsQueued ? services.NowMicros : _sources?.LastReplyMicros ?? 0;

    /// <inheritdoc cref="HeldLocks.IsQueued"/>
    public bool IsQueued => _locks is { IsQueued: true };

    /// <summary>Whether a run has used KEYS or SCAN.</summary>
    public bool HasListed { get; private set; }

    /// <inheritdoc cref="KeySources.AwaitsSearch"/>
    public bool AwaitsSearch => _sources!.AwaitsSearch;

    /// <summary>Whether a run has searched an index without a prefix.</summary>
    public bool HasSearchedAllKeys => _searched.Contains([]);

    /// <summary>Whether stopping time for a whole attempt would make all clients wait for a query.</summary>
    public bool HasSlowSearch => _schedule is { HasSlowSearch: true } && services.FeatureLevel() >= FeatureLevels.StoppedTime;

    /// <summary>Null unless the attempt runs as of a future time.</summary>
    public CommitSchedule? Schedule => _isScheduled ? _schedule : null;

    /// <summary>Whether the time of the attempt's runs has come, so that they may take effect.</summary>
    /// <remarks>The writes that have passed a loose lock would fail the commit, until the stop is granted.</remarks>
    public bool HasReachedTime => !_isScheduled
        || (services.Clock.UnixMs >= _sources!.StoppedMs && !(HasSearchedAllKeys && _locks is { StopsTime: true, IsWaiting: true }));

    /// <inheritdoc cref="KeySources.HasFetchedData"/>
    public bool HasFetchedData => _sources!.HasFetchedData;

    /// <inheritdoc cref="KeySearch.IsStuck"/>
    public bool IsSearchStuck => _search is { IsStuck: true };

    /// <summary>The partitions that the attempt may be waiting for.</summary>
    public IEnumerable<PartitionId> AwaitedPartitions =>
        _readiness!.Partitions.Concat(_sources!.AwaitedPartitions).Concat(_locks?.Awaited ?? []);

    private bool MayLock =>
        _job is not { TakesNoLocks: true } && _sources!.Snapshot is null && !services.Options.Bugs.ScriptsIgnorePendingWrites;

    /// <summary>Starts to lock the known keys, or to read them.</summary>
    public void BeginAttempt(int attempt, LockScope scope, long deadlineMicros)
    {
        _epoch++;
        _sources = new KeySources(services, memory, deadlineMicros, prefersLeaders: attempt >= LeaderAttempt)
        {
            AvoidsLeaderless = _job is null,
            IsShared = _job is null && !calls[0].IsLong,
            Snapshot = calls[0].SearchesSnapshot ? new SearchSnapshot(services, deadlineMicros) : null,
        };
        (_readiness, _locks) = (new KeyReadiness(services, deadlineMicros), null);
        (_hasWaitedForLocks, _wereReplicasReady) = (false, false);
        (_beginMicros, _isScheduled) = (services.NowMicros, scope == LockScope.Scheduled);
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

        _unread.Clear();
        foreach ((byte[] key, bool needsContent) in _known)
        {
            _unread.Add((key, DetailOf(needsContent)));
        }

        if (MayLock && (scope != LockScope.None || IsAnyInUse()))
        {
            BeginLocking(scope == LockScope.None ? LockScope.Keys : scope);
        }

        _ = TryRead();
    }

    /// <summary>Drops what the attempt has fetched and locked.</summary>
    public void EndAttempt()
    {
        ReleaseFetched();
        ReleaseLocks();
    }

    /// <summary>Drops what the attempt has fetched. No further run may use it.</summary>
    public void ReleaseFetched()
    {
        Dispose();
        memory.ReleaseFetched();
    }

    /// <inheritdoc cref="HeldLocks.Release"/>
    public bool ReleaseLocks() => _locks?.Release() == true;

    /// <inheritdoc cref="HeldLocks.Send()"/>
    public void RenewLocks() => _locks?.Send();

    /// <summary>Stops time if the <see cref="Schedule"/> says so. True once for each attempt at most.</summary>
    public bool TryBeginStop()
    {
        if (Schedule?.TryBeginStop() != true)
        {
            return false;
        }

        ReplaceLocks(LockScope.Partitions);
        return true;
    }

    /// <summary>Makes the next run list the keys as they are once the locks are granted. It keeps the results of the searches.</summary>
    public void ForgetListings()
    {
        _sources!.ForgetListings();
        _hasWaitedForLocks = true;
    }

    /// <summary>Whether the scripts can run now.</summary>
    public bool IsReady()
    {
        _sources!.StoreNextPart();

        // Checking all local keys again in each turn of a long fetch would take quadratic time.
        if (!TryRead() || (_wereReplicasReady && _sources.IsFetching))
        {
            return false;
        }

        _wereReplicasReady = _readiness!.IsReady();
        if (_readiness.HasMetLock && MayLock && _locks is null or { IsReleased: true })
        {
            _locks = null;
            BeginLocking(LockScope.Keys);
        }

        return _wereReplicasReady && !_sources.IsFetching;
    }

    /// <summary>A partition without a leader that keeps one of these keys locked; null if there is none.</summary>
    public PartitionId? FindLostHome(IEnumerable<byte[]> keys) => _locks is { HasStuckKeys: true }
        ? keys.Select(key => _locks.FindLostHome(key, writes: true)).FirstOrDefault(static home => home is not null)
        : null;

    /// <summary>Whether the attempt waits for a partition in which a call has declared or needed a key.</summary>
    public bool WaitsForPartitionOf(ScriptCall call) => call.Keys
        .Select(key => services.PartitionOf(services.SlotOf(key))).Concat(call.NeededPartitions)
        .Any(partition => partition == _readiness!.Obstacle || _sources!.WaitsFor(partition)
            || _locks?.Awaited.Contains(partition) == true);

    /// <inheritdoc cref="KeySources.AreOverLimit"/>
    public bool AreOverLimit(List<ScriptKey> keys) => _sources!.AreOverLimit(keys);

    public Workspace NewWorkspace()
    {
        ulong version = (round << 40) + ((ulong)_epoch << 24) + (ulong)_sources!.FoundCount;
        ulong timeMs = _job?.TimeMs ?? (_sources.StoppedMs != 0 ? _sources.StoppedMs : services.Clock.UnixMs);
        var workspace = new Workspace(services, _sources, version, _requestsAfterMiss, timeMs) { StoppedMs = _sources.StoppedMs };
        workspace.Waits = _search is { MaxWaits: > 0 } ? new KeyWaits(services, _sources, workspace, _search.MaxWaits) : null;
        return workspace;
    }

    /// <summary>
    /// Whether a run is to be discarded, because it lacked keys or has changed one that an older draft has locked. The next run then
    /// waits for those keys.
    /// </summary>
    public bool MustRunAgain(Workspace workspace)
    {
        foreach (ListedRange range in workspace.Listings.Ranges)
        {
            HasListed |= !range.IsSearch;
            _ = range.IsSearch && _searched.Add(range.Start);
        }

        bool isContended = MayLock && workspace.Keys.Exists(IsContended);
        if (!workspace.HasMisses && !isContended)
        {
            if (_searched.Count > 0 && !(_isScheduled && _locks is { StopsTime: true }))
            {
                (_schedule ??= new(services)).OnSearched(services.NowMicros - _beginMicros);
            }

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
            Learn(workspace.Keys.FindAll(static key => key.Fetched is not null));
        }

        // Runs on large values are expensive. They come last, when it is known how much each script wants.
        bool defersWhole = _deferrals < MaxDeferrals && workspace.WantedBytes <= services.Limits.FetchedBytes
            && workspace.Keys.Exists(static key => key is { IsMissed: true, NeedsWhole: false });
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

            if (key.IsMissed)
            {
                _epoch += key.Replica is null ? 0U : 1;
                _unread.Add((key.Name, key.NeedsWhole ? FetchDetail.Whole : DetailOf(key.NeedsContent)));
            }
            else if (key.Fetched is { Remote.IsMissed: true } fetched && key.Revision != Revision.None)
            {
                _known[key.Name] = true;
                _sources!.FetchReplies(fetched);
            }
        }

        if (isContended)
        {
            // Rounds that wait for the same undeclared key can then be merged.
            Learn(workspace.Keys);
            _epoch++;
            BeginLocking(LockScope.Keys);
        }

        if (_locks is not null)
        {
            workspace.Keys.ForEach(key => _locks.Add(key.Name));
            _unread.ForEach(unread => _locks.Add(unread.Key));
        }

        _ = TryRead();
        _deferrals += defersWhole && workspace.Keys.Exists(static key => key.NeedsWhole) ? 1 : 0;
        _requestsAfterMiss *= workspace.LacksKey && _requestsAfterMiss < int.MaxValue ? 8 : 1;
        return true;
    }

    /// <summary>Makes the next attempt lock and read the keys that a run has used.</summary>
    public void Learn(List<ScriptKey> keys) =>
        keys.ForEach(key => _known[key.Name] = key.NeedsContent || _known.GetValueOrDefault(key.Name));

    /// <summary>Keeps the round from locking the keys of calls that have left it, unless a run turns out to use them.</summary>
    public void Forget(List<ScriptCall> left)
    {
        int known = _known.Count;
        IEnumerable<byte[]> kept = calls.SelectMany(static call => call.Keys);
        foreach (byte[] key in left.SelectMany(static call => call.Keys).Except(kept, BytesComparer.Instance))
        {
            _known.Remove(key);
        }

        // Other locks end when the attempt makes no progress, but a query counts as progress.
        if (_known.Count < known && AwaitsSearch && _locks is { IsReleased: false, Scope: not LockScope.Partitions })
        {
            ReplaceLocks(_locks.Scope);
        }
    }

    public bool IncludesChanged(List<ScriptKey> keys) => keys.Exists(key => key.IsWritten && _known.ContainsKey(key.Name));

    public bool IncludesAny(IReadOnlyList<byte[]> keys)
    {
        for (int i = 0; i < keys.Count; i++)
        {
            if (_known.ContainsKey(keys[i]))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Whether a first attempt has used only declared keys. One with locks may have learned others.</summary>
    public bool AreDeclared(List<ScriptKey> keys) =>
        _locks is null && !HasListed && _searched.Count == 0 && keys.TrueForAll(key => _known.ContainsKey(key.Name));

    public bool Overlaps(RoundKeys other) =>
        _known.Count > other._known.Count ? other.Overlaps(this) : _known.Keys.Any(other._known.ContainsKey);

    /// <summary>Makes the next attempt also lock and read the keys of another round.</summary>
    public void Absorb(RoundKeys other)
    {
        foreach ((byte[] key, bool needsContent) in other._known)
        {
            _known[key] = needsContent || _known.GetValueOrDefault(key);
        }

        HasListed |= other.HasListed;
        _searched.UnionWith(other._searched);
        _schedule = other.HasSlowSearch && !HasSlowSearch ? other._schedule : _schedule;
    }

    /// <inheritdoc/>
    public void Dispose() => _sources?.Dispose();

    private static FetchDetail DetailOf(bool needsContent) => needsContent ? FetchDetail.Content : FetchDetail.Measure;

    private PartitionReplica? ReplicaOf(byte[] key) => _sources!.ReplicaOf(key, services.SlotOf(key));

    private bool MayPrepare(ScriptCall call, byte[] key) =>
        call.Declined is null && (!call.FetchesOnDemand || ReplicaOf(key) is { Serves: true });

    /// <summary>Whether this engine's replicas show a lock on a known key, or a write to one that is not applied yet.</summary>
    private bool IsAnyInUse()
    {
        HashSet<PartitionReplica> leaders = [];
        foreach (byte[] key in _known.Keys)
        {
            if (ReplicaOf(key) is not { } replica)
            {
                continue;
            }

            if (!replica.Machine.State.IsReadable(key) || replica.Locks.Drafts.HasOlder(age, key) || replica.Blocked.IsServing(key))
            {
                return true;
            }

            var search = new WriteSearch(_known.GetAlternateLookup<ReadOnlySpan<byte>>());
            if (replica.Serves && leaders.Add(replica) && (!PendingNames.TryVisit(replica, ref search) || search.IsFound))
            {
                return true;
            }
        }

        return false;
    }

    // A local key is missed only if a transaction has locked it.
    private bool IsContended(ScriptKey key) => key.Replica is { } replica
        && (key.IsMissed || (key.MayBeChanged && replica.Locks.Drafts.HasOlder(age, key.Name))) && _locks?.Has(key.Name) != true;

    private void BeginLocking(LockScope scope)
    {
        // All writes would wait for the empty prefix, so it is locked strictly only if that takes no longer than a stop.
        _locks ??= new HeldLocks(services, age, scope, [.. _searched])
        {
            IsLoose = HasSearchedAllKeys && _schedule is not { HasSlowSearch: false },
        };
        _sources!.Locks = _job is null ? _locks : null;
        foreach (byte[] key in _known.Keys)
        {
            _locks.Add(key);
        }

        bool needsAll = _searched.Count > 0 || (scope == LockScope.Partitions && HasListed);
        for (uint i = 0; needsAll && i < _sources.Layout.Partitions; i++)
        {
            _locks.Add(new PartitionId(i));
        }
    }

    // In this order, no waiting writer gets between the two locks.
    private void ReplaceLocks(LockScope scope)
    {
        (HeldLocks? old, _locks) = (_locks, null);
        BeginLocking(scope);
        RenewLocks();
        old?.Release();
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
                    _unread.Add((call.Keys[i], FetchDetail.Content));
                }
            }
        }
    }

    /// <summary>Starts to read the keys, unless it waits for locks. A key that is read earlier could still change.</summary>
    private bool TryRead()
    {
        if (_locks is { IsWaiting: true })
        {
            _hasWaitedForLocks = true;
            return false;
        }

        if (_hasWaitedForLocks)
        {
            OnGranted();
        }

        foreach ((byte[] key, FetchDetail detail) in _unread)
        {
            if (ReplicaOf(key) is not { } replica)
            {
                _sources!.Fetch(key, detail);
            }
            else if (_sources!.Locks?.FindLostHome(key, writes: false) is null)
            {
                _readiness!.Add(key, replica);
            }
        }

        _unread.Clear();
        _sources!.SendQueued();
        return true;
    }

    private void OnGranted()
    {
        (_hasWaitedForLocks, _wereReplicasReady) = (false, false);
        _readiness!.CatchUpAgain();
        for (uint i = 0; HasListed && i < _sources!.Layout.Partitions; i++)
        {
            if (_sources.ReplicaOf(new PartitionId(i)) is { } replica)
            {
                _readiness.Add(replica);
            }
        }

        // The results of searches are valid only at the time that was sent with them, so further locks must not change that.
        if (_sources!.StoppedMs == 0 || !(_isScheduled || _sources.HasSearched))
        {
            _beginMicros = _sources.HasSearched ? _beginMicros : services.NowMicros;
            _sources.StoppedMs = _isScheduled ? _schedule!.Plan() : _locks!.StopsTime ? services.Clock.UnixMs : 0;
        }
    }

    private struct WriteSearch(Dictionary<byte[], bool>.AlternateLookup<ReadOnlySpan<byte>> keys) : INameVisitor
    {
        public bool IsFound { get; private set; }

        public void Visit(ReadOnlySpan<byte> name, bool isWritten) => IsFound |= isWritten && keys.ContainsKey(name);

        public void VisitRange(ReadOnlySpan<byte> start, ReadOnlySpan<byte> end, bool isWritten) => IsFound |= isWritten;
    }
}
