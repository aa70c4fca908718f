namespace Holdfast.Simulation;

/// <summary>
/// Checks each state that is read at either site against the writes. Both sites must show prefixes of one history, whichever of them
/// accepted a write. Only a forced promotion forks it.
/// </summary>
internal sealed class SiteHistory(World first, World second)
{
    public const string ConsistencyRule = "a site shows only states that a primary had, in order";
    public const string LossRule = "a switchover loses no write";
    public const string RefusalRule = "a refused write takes effect at neither site";
    public const string ExpiryRule = "a key doesn't expire early at either site";

    private readonly List<SiteWrite> _writes = [];
    private long _promotedAt = SiteWrite.Never;
    private int _formerPrimary = -1;
    private bool _isLossAccepted;

    /// <summary>The writes, by id.</summary>
    public IReadOnlyList<SiteWrite> Writes => _writes;

    /// <summary>The newest state that was read at each site.</summary>
    public SiteState?[] Latest { get; } = [null, null];

    public void Add(SiteWrite write)
    {
        write.MayBeLost = write.Site == _formerPrimary;
        _writes.Add(write);
    }

    public void OnAcknowledged(SiteWrite write, long leaseLength)
    {
        write.IsAcknowledged = true;
        Learn(write, write.Site);
        first.Expect(ConsistencyRule, CompareLease(write, leaseLength));
    }

    public void OnRefused(SiteWrite write)
    {
        write.IsRefused = true;
        first.Expect(RefusalRule, write.FirstKnownAt == SiteWrite.Never ? null : $"{write}");
    }

    /// <summary>From now on, the writes of the primary may be lost, unless its standby has shown them.</summary>
    public void BeginPromotion(int formerPrimary)
    {
        (_formerPrimary, _promotedAt) = (formerPrimary, first.Now);
        _writes.ForEach(write => write.MayBeLost = write.Site == formerPrimary && write.KnownAt[1 - formerPrimary] == SiteWrite.Never);
    }

    /// <summary>The promoted site has reported that it has the writes up to a time.</summary>
    public void RequireWritesBefore(long time) =>
        _writes.ForEach(write => write.MayBeLost &= write.FirstKnownAt >= Math.Min(time, _promotedAt));

    /// <summary>From now on, the former primary may discard the writes that only it has.</summary>
    public void AcceptLoss() => _isLossAccepted = true;

    public void Check(int site, SiteState state)
    {
        Latest[site] = Latest[site]?.ReadAt > state.ReadAt ? Latest[site] : state;
        SiteWrite[] shown = [.. state.Logs.SelectMany(static log => log).Select(id => _writes[id])];
        bool[] isShown = new bool[_writes.Count];
        foreach (SiteWrite write in shown)
        {
            Expect(ConsistencyRule, isShown[write.Id] ? $"it has {write} twice" : null);
            Expect(RefusalRule, write.IsRefused ? $"it has {write}" : null);
            isShown[write.Id] = true;
            Learn(write, site);
        }

        Expect(ConsistencyRule, FindWrongBalance(state, shown) ?? FindWrongLease(state));
        Expect(ExpiryRule, FindEarlyExpiry(state));
        (string rule, string? missing) = FindMissing(site, state.ReadAt, shown, isShown);
        Expect(rule, missing);

        void Expect(string rule, string? broken) =>
            first.Expect(rule, broken is null ? null : $"site {site + 1}, read at {SiteWrite.Format(state.ReadAt)}: {broken}");
    }

    private static string? FindWrongBalance(SiteState state, SiteWrite[] shown)
    {
        long[] balances = new long[state.Balances.Length];
        foreach (SiteWrite transfer in shown.Where(static write => write.Kind == SiteWriteKind.Transfer))
        {
            balances[transfer.From] -= transfer.Id;
            balances[transfer.To] += transfer.Id;
        }

        return balances.SequenceEqual(state.Balances)
            ? null
            : $"the balances are {string.Join(", ", state.Balances)}, but its transfers give {string.Join(", ", balances)}";
    }

    /// <summary>A standby that had removed the lease by its own clock would start it again with the next renewal.</summary>
    private static string? CompareLease(SiteWrite renewal, long length)
    {
        renewal.LeaseLength = renewal.LeaseLength == 0 ? length : renewal.LeaseLength;
        return renewal.LeaseLength == length ? null : $"the lease has both {renewal.LeaseLength} and {length} elements after {renewal}";
    }

    private void Learn(SiteWrite write, int site) => write.KnownAt[site] = Math.Min(write.KnownAt[site], first.Now);

    private string? FindWrongLease(SiteState state) =>
        state.Lease is not [.., var last] ? null
        : state.Logs[0].AsSpan().EndsWith(state.Lease) ? CompareLease(_writes[last], state.Lease.Length)
        : $"the lease has {string.Join(", ", state.Lease)}, but the last renewals are {string.Join(", ", state.Logs[0].TakeLast(5))}";

    private string? FindEarlyExpiry(SiteState state) =>
        state is { Lease: [], Logs: [[.., var last], ..] } && Math.Min(first.ClocksLostAt, second.ClocksLostAt) == long.MaxValue
        && first.Now + SimClock.SpreadMicros < _writes[last].BeganAt + (_writes[last].TtlMs * VirtualTime.Millisecond)
            ? $"the lease is gone, although {_writes[last]} gave it {_writes[last].TtlMs} ms"
            : null;

    /// <summary>A state has each write that its site had before the read, or that either site had before one of its writes began.</summary>
    private (string Rule, string? Broken) FindMissing(int site, long readAt, SiteWrite[] shown, bool[] isShown)
    {
        SiteWrite? flush = shown.LastOrDefault(static write => write.Kind == SiteWriteKind.Flush);
        if (flush is not null && shown.FirstOrDefault(write => write.FirstKnownAt < flush.BeganAt) is { } survivor)
        {
            return (ConsistencyRule, $"{survivor} has survived {flush}");
        }

        SiteWrite? last = shown.MaxBy(static write => write.BeganAt);
        SiteWrite? lastLosable = shown.Where(static write => write.MayBeLost).MaxBy(static write => write.BeganAt);
        SiteWrite? lastSafe = shown.Where(static write => !write.MayBeLost).MaxBy(static write => write.BeganAt);
        foreach (SiteWrite write in _writes.Where(write => !isShown[write.Id] && !(write.BeganAt <= flush?.FirstKnownAt)))
        {
            SiteWrite? later = write.MayBeLost ? lastLosable : write.FirstKnownAt > _promotedAt ? lastSafe : last;
            if (write.FirstKnownAt < later?.BeganAt)
            {
                return (write.Site == later.Site ? ConsistencyRule : LossRule, $"it has {later}, but not the earlier {write}");
            }

            if (write.KnownAt[site] < readAt && !(write.MayBeLost && site == _formerPrimary && _isLossAccepted))
            {
                return (ConsistencyRule, $"it no longer has {write}");
            }
        }

        return (LossRule, null);
    }
}
