using System.Diagnostics.CodeAnalysis;
using System.Runtime.InteropServices;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <summary>
/// Which names are held, there or not, and by whom: several may hold one to read it, or one to write it. Few are held at a time, so it need not be small. One
/// thread.
/// </summary>
public sealed class NameLocks
{
    // Clearing this many buckets takes less time than removing one name.
    private const int BucketsPerRemoval = 64;

    private readonly Dictionary<byte[], Claims> _names = new(BytesComparer.Instance);
    private readonly Dictionary<byte[], Claims>.AlternateLookup<ReadOnlySpan<byte>> _byName;
    private readonly Dictionary<TransactionId, Holder> _holders = [];
    private readonly List<(byte[] Start, byte[] End, Claim Claim)> _ranges = [];
    private readonly List<TransactionId> _deferred = [];
    private readonly Action<TransactionId>? _holdDeferred;

    /// <summary>Nothing is held.</summary>
    public NameLocks() => _byName = _names.GetAlternateLookup<ReadOnlySpan<byte>>();

    /// <summary>Locks with a callback that holds the names of a transaction from <see cref="Defer"/>.</summary>
    public NameLocks(Action<TransactionId> holdDeferred)
        : this() => _holdDeferred = holdDeferred;

    /// <summary>Whether nobody holds anything.</summary>
    public bool IsEmpty => _holders.Count == 0;

    /// <summary>How many hold something.</summary>
    public int Count => _holders.Count;

    /// <summary>The age of each holder.</summary>
    public IEnumerable<TransactionAge> Ages => _holders.Values.Select(static holder => holder.Oldest);

    /// <summary>Whether somebody is among those who hold something.</summary>
    public bool IsHolder(TransactionId id) => _holders.ContainsKey(id);

    /// <summary>Whether there is a holder that a query with these exceptions could find. If not, no name has to be looked up.</summary>
    public bool HasHolderBesides(TransactionId except, IReadOnlySet<TransactionId>? gone)
    {
        foreach (TransactionId id in _holders.Keys)
        {
            if (id != except && gone?.Contains(id) != true)
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Whether a holder can't conflict with another: none has ever held one of its names too, and none holds a range.</summary>
    public bool IsAlone(TransactionId id) => !HoldsRange() && _holders.TryGetValue(id, out Holder? holder) && !holder.HasSharedName;

    /// <summary>Adds a name to what somebody holds.</summary>
    public void Hold(TransactionId id, TransactionAge age, ReadOnlySpan<byte> name, bool isWritten)
    {
        byte[] owned = name.ToArray();
        ref Claims claims = ref CollectionsMarshal.GetValueRefOrAddDefault(_names, owned, out _);
        int held = IndexOf(claims.All, id);
        if (held < 0)
        {
            Holder holder = HolderOf(id, age);
            holder.Names.Add(owned);
            holder.HasSharedName |= !claims.All.IsEmpty;
            if (claims.All is [var only])
            {
                _holders[only.Holder].HasSharedName = true;
            }

            claims.Add(new Claim(id, age, isWritten));
        }
        else if (isWritten)
        {
            claims.All[held] = claims.All[held] with { IsWritten = true };
        }
    }

    /// <summary>Adds the names from a start (empty: the first) to before an end (empty: none).</summary>
    public void HoldRange(TransactionId id, TransactionAge age, ReadOnlySpan<byte> start, ReadOnlySpan<byte> end, bool isWritten)
    {
        HolderOf(id, age);
        _ranges.Add((start.ToArray(), end.ToArray(), new Claim(id, age, isWritten)));
    }

    /// <summary>
    /// Adds a holder whose names are requested only when a query depends on them. It must not write a range. Most transactions end
    /// before any such query, above all at followers.
    /// </summary>
    public void Defer(TransactionId id, TransactionAge age)
    {
        HolderOf(id, age);
        _deferred.Add(id);
    }

    /// <summary>Somebody holds nothing any more.</summary>
    public void Release(TransactionId id)
    {
        if (!_holders.Remove(id, out Holder? holder))
        {
            return;
        }

        _deferred.Remove(id);
        if (_ranges.Count > 0)
        {
            ReleaseRanges(id);
        }

        if (IsEmpty && _names.Capacity / BucketsPerRemoval <= holder.Names.Count)
        {
            _names.Clear();
            return;
        }

        foreach (byte[] name in holder.Names)
        {
            // Most names have one holder, and then take one lookup.
            if (_names.Remove(name, out Claims claims) && claims.All.Length > 1)
            {
                claims.RemoveAt(IndexOf(claims.All, id));
                _names.Add(name, claims);
            }
        }
    }

    /// <summary>Nobody holds anything any more.</summary>
    public void Clear()
    {
        _names.Clear();
        _holders.Clear();
        _ranges.Clear();
        _deferred.Clear();
    }

    /// <summary>The names that somebody holds, each once; good also after they were released.</summary>
    public IReadOnlyList<byte[]> NamesOf(TransactionId id)
    {
        HoldDeferred();
        return _holders.TryGetValue(id, out Holder? holder) ? holder.Names : [];
    }

    /// <summary>Whether somebody holds a range of names.</summary>
    public bool HoldsRange()
    {
        HoldDeferred();
        return _ranges.Count > 0;
    }

    /// <summary>Whether a transaction holds a range of names in order to write it, as a flush does.</summary>
    public bool WritesRange(TransactionId id)
    {
        foreach ((_, _, Claim claim) in _ranges)
        {
            if (claim.Holder == id && claim.IsWritten)
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Whether somebody holds a name by itself, and one of them to write it.</summary>
    public bool IsHeld(ReadOnlySpan<byte> name, out bool isWritten)
    {
        HoldDeferred();
        bool isHeld = _byName.TryGetValue(name, out Claims claims);
        isWritten = false;
        foreach (Claim claim in claims.All)
        {
            isWritten |= claim.IsWritten;
        }

        return isHeld;
    }

    /// <summary>The age of the oldest who is in the way of reading or writing a name; null when nobody is.</summary>
    /// <param name="name">The name.</param>
    /// <param name="writes">Whether it is to be written.</param>
    /// <param name="except">Who is in nobody's way.</param>
    /// <param name="gone">Others who aren't any more.</param>
    public TransactionAge? OldestInTheWay(ReadOnlySpan<byte> name, bool writes, TransactionId except = default, IReadOnlySet<TransactionId>? gone = null)
    {
        TransactionAge? oldest = OldestHolderOf(name, writes, except, gone);
        foreach ((byte[] start, byte[] end, Claim claim) in _ranges)
        {
            if (IsWithin(name, start, end))
            {
                claim.Judge(writes, except, gone, ref oldest);
            }
        }

        return oldest;
    }

    /// <summary>The same, without those who hold only a range around the name.</summary>
    public TransactionAge? OldestHolderOf(
        ReadOnlySpan<byte> name, bool writes, TransactionId except = default, IReadOnlySet<TransactionId>? gone = null)
    {
        HoldDeferred(except, gone);
        TransactionAge? oldest = null;
        if (_byName.TryGetValue(name, out Claims claims))
        {
            foreach (Claim claim in claims.All)
            {
                claim.Judge(writes, except, gone, ref oldest);
            }
        }

        return oldest;
    }

    /// <summary>The same, of a range. Two ranges are taken to be in each other's way.</summary>
    public TransactionAge? OldestInTheWay(
        ReadOnlySpan<byte> start, ReadOnlySpan<byte> end, bool writes, TransactionId except = default, IReadOnlySet<TransactionId>? gone = null)
    {
        HoldDeferred(except, gone);
        TransactionAge? oldest = null;
        foreach ((byte[] name, Claims claims) in _names)
        {
            if (IsWithin(name, start, end))
            {
                foreach (Claim claim in claims.All)
                {
                    claim.Judge(writes, except, gone, ref oldest);
                }
            }
        }

        foreach ((_, _, Claim claim) in _ranges)
        {
            claim.Judge(writes, except, gone, ref oldest);
        }

        return oldest;
    }

    /// <summary>
    /// Whether a holder older than an age conflicts with reading or writing a name. Stops at the first one, unlike OldestInTheWay.
    /// The holders in <paramref name="except"/> hold no ranges, and don't count.
    /// </summary>
    public bool HasOlderConflict(ReadOnlySpan<byte> name, bool writes, TransactionAge age, HashSet<TransactionId>? except = null)
    {
        HoldDeferred();
        if (_byName.TryGetValue(name, out Claims claims))
        {
            foreach (Claim claim in claims.All)
            {
                if ((writes || claim.IsWritten) && claim.Age < age && except?.Contains(claim.Holder) != true)
                {
                    return true;
                }
            }
        }

        foreach ((byte[] start, byte[] end, Claim claim) in _ranges)
        {
            if ((writes || claim.IsWritten) && claim.Age < age && IsWithin(name, start, end))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>
    /// The same for a range. Only the names of older holders are examined, so a holder that asks for each of its ranges doesn't go through
    /// its own names each time. Two ranges are taken to conflict if one is written.
    /// </summary>
    public bool HasOlderConflict(ReadOnlySpan<byte> start, ReadOnlySpan<byte> end, bool writes, TransactionAge age)
    {
        HoldDeferred();
        foreach (Holder holder in _holders.Values)
        {
            foreach (byte[] name in holder.Oldest < age ? CollectionsMarshal.AsSpan(holder.Names) : default)
            {
                if (IsWithin(name, start, end) && OldestHolderOf(name, writes) < age)
                {
                    return true;
                }
            }
        }

        foreach ((_, _, Claim claim) in _ranges)
        {
            if ((writes || claim.IsWritten) && claim.Age < age)
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Whether anybody older than an age holds something.</summary>
    public bool HasOlderHolder(TransactionAge age)
    {
        foreach (Holder holder in _holders.Values)
        {
            if (holder.Oldest < age)
            {
                return true;
            }
        }

        return false;
    }

    private static int IndexOf(ReadOnlySpan<Claim> claims, TransactionId id)
    {
        for (int i = 0; i < claims.Length; i++)
        {
            if (claims[i].Holder == id)
            {
                return i;
            }
        }

        return -1;
    }

    private static bool IsWithin(ReadOnlySpan<byte> name, ReadOnlySpan<byte> start, ReadOnlySpan<byte> end) =>
        name.SequenceCompareTo(start) >= 0 && (end.IsEmpty || name.SequenceCompareTo(end) < 0);

    private void HoldDeferred(TransactionId except = default, IReadOnlySet<TransactionId>? gone = null)
    {
        for (int i = _deferred.Count - 1; i >= 0; i--)
        {
            TransactionId id = _deferred[i];
            if ((except.IsNone || id != except) && gone?.Contains(id) != true)
            {
                _holdDeferred!(id);
                _deferred.RemoveAt(i);
            }
        }
    }

    // A method of its own, because its closure is allocated on entry.
    private void ReleaseRanges(TransactionId id) => _ranges.RemoveAll(range => range.Claim.Holder == id);

    private Holder HolderOf(TransactionId id, TransactionAge age)
    {
        if (!_holders.TryGetValue(id, out Holder? holder))
        {
            _holders.Add(id, holder = new Holder { Oldest = age });
        }

        holder.Oldest = age < holder.Oldest ? age : holder.Oldest;
        return holder;
    }

    /// <summary>The claims on one name. Most names have one, which needs no allocation.</summary>
    private struct Claims
    {
        private Claim _only;
        private bool _hasOnly;
        private List<Claim>? _several;

        [UnscopedRef]
        public Span<Claim> All => _hasOnly ? new Span<Claim>(ref _only) : CollectionsMarshal.AsSpan(_several);

        public void Add(Claim claim)
        {
            if (!_hasOnly && _several is null)
            {
                (_only, _hasOnly) = (claim, true);
                return;
            }

            (_several ??= [_only]).Add(claim);
            _hasOnly = false;
        }

        /// <summary>Removes one of several.</summary>
        public readonly void RemoveAt(int index) => _several!.RemoveAt(index);
    }

    private sealed class Holder
    {
        public List<byte[]> Names { get; } = [];

        /// <summary>The age of its oldest claim.</summary>
        public TransactionAge Oldest { get; set; }

        public bool HasSharedName { get; set; }
    }

    private readonly record struct Claim(TransactionId Holder, TransactionAge Age, bool IsWritten)
    {
        public void Judge(bool writes, TransactionId except, IReadOnlySet<TransactionId>? gone, ref TransactionAge? oldest)
        {
            if ((writes || IsWritten) && Holder != except && gone?.Contains(Holder) != true && !(oldest <= Age))
            {
                oldest = Age;
            }
        }
    }
}
