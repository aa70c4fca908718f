using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <summary>
/// Evaluates the compares of a transaction, nested ones too, and checks the chosen operations, all on the state before it.
/// </summary>
internal struct SpaceTxnPlan
{
    private readonly SpaceView _view;
    private readonly WorkMeter _meter;
    private readonly long _maxVisitedKeys;
    private SpaceTxnCost _cost;
    private SpaceError _putError;
    private SpaceError _rangeError;
    private bool _hasWrites;
    private SpacePut? _firstPut;
    private HashSet<byte[]>? _putKeys;

    public SpaceTxnPlan(SpaceEdit space, SpaceTxn txn, long maxVisitedKeys)
    {
        (_view, _meter, _maxVisitedKeys) = (space.View, space.Meter, maxVisitedKeys);
        _cost = new SpaceTxnCost(_view, space.Head.Bytes);
        Succeeded = AllHold(txn);
        Check(Succeeded ? txn.Success : txn.Failure);
    }

    /// <summary>Whether the compares of the outermost transaction hold.</summary>
    public bool Succeeded { get; }

    /// <summary>The same for the nested transactions that run, in the order in which they start; null if there are none.</summary>
    public List<bool>? Nested { get; private set; }

    /// <summary>The first error. As in etcd 3.5, those of puts come before those of ranges.</summary>
    public readonly SpaceError Error => IsTooCostly ? SpaceError.TooMuchWork : _putError != SpaceError.None ? _putError : _rangeError;

    /// <summary>Whether an operation that follows a write may still fail, by the size of its result or for lack of its key.</summary>
    public bool MayFailLate { get; private set; }

    private readonly bool IsTooCostly => _cost.VisitedKeys > _maxVisitedKeys;

    private void Check(IReadOnlyList<SpaceOperation> branch)
    {
        for (int i = 0; i < branch.Count && !IsTooCostly; i++)
        {
            _cost.Add(branch[i]);
            switch (branch[i])
            {
                case SpaceRange range:
                    MayFailLate |= _hasWrites;
                    _rangeError = _rangeError != SpaceError.None || range.Revision <= 0 ? _rangeError
                        : range.Revision > _view.Revision ? SpaceError.FutureRevision
                        : range.Revision < _view.Head.Compacted ? SpaceError.Compacted
                        : SpaceError.None;
                    break;
                case SpacePut put:
                    MayFailLate |= _hasWrites && (put.ReturnsPrevious || put.KeepsValue || put.KeepsLease);
                    _hasWrites = true;
                    _putError = _putError != SpaceError.None ? _putError : Check(put);
                    break;
                case SpaceDelete delete:
                    MayFailLate |= _hasWrites && delete.ReturnsPrevious;
                    _hasWrites = true;
                    break;
                case SpaceTxn txn:
                    bool holds = AllHold(txn);
                    (Nested ??= []).Add(holds);
                    Check(holds ? txn.Success : txn.Failure);
                    break;
                default:
                    throw Invariant.Unreachable("every operation is checked");
            }
        }
    }

    private SpaceError Check(SpacePut put)
    {
        _meter.Add(WorkMeter.TreeSteps);
        if (_firstPut is not null && !(_putKeys ??= new(BytesComparer.Instance) { _firstPut.Key.ToArray() }).Add(put.Key.ToArray()))
        {
            return SpaceError.DuplicateKey;
        }

        _firstPut ??= put;
        bool lacksKey = (put.KeepsValue || put.KeepsLease) && !_view.TryGet(put.Key.Span, out _);
        bool lacksLease = put is { Lease: not 0, KeepsLease: false } && !_view.TryGetLease(put.Lease, out _);
        return lacksLease && (put.ChecksLeaseFirst || !lacksKey) ? SpaceError.LeaseNotFound
            : lacksKey ? SpaceError.KeyNotFound
            : SpaceError.None;
    }

    private bool AllHold(SpaceTxn txn)
    {
        for (int i = 0; i < txn.Compares.Count; i++)
        {
            _cost.Add(txn.Compares[i]);
            if (IsTooCostly || !Holds(txn.Compares[i]))
            {
                return false;
            }
        }

        return true;
    }

    private readonly bool Holds(SpaceCompare compare)
    {
        bool holdsForNone = compare.Field != SpaceCompareField.Value && IsMet(compare.Relation, 0L.CompareTo(compare.Number));
        if (compare.Keys.IsSingle)
        {
            _meter.Add(2 * WorkMeter.TreeSteps);
            return _view.TryGet(compare.Keys.Key.Span, out SpaceEntry only) ? Holds(compare, only) : holdsForNone;
        }

        var walk = new SpaceWalk(_view, compare.Keys, revision: null, isDescending: false, _meter);
        while (walk.TryNext(out SpaceEntry entry))
        {
            if (!Holds(compare, entry))
            {
                return false;
            }
        }

        return walk.CurrentKeys > 0 || holdsForNone;
    }

    private readonly bool Holds(SpaceCompare compare, SpaceEntry entry)
    {
        _meter.Add(compare.Field == SpaceCompareField.Value ? (2 * WorkMeter.TreeSteps) + (compare.Value.Length / 256) : 0);
        return IsMet(compare.Relation, compare.Field switch
        {
            SpaceCompareField.Version => entry.Puts.CompareTo(compare.Number),
            SpaceCompareField.CreateRevision => entry.CreateRevision.CompareTo(compare.Number),
            SpaceCompareField.ModRevision => entry.ModRevision.CompareTo(compare.Number),
            SpaceCompareField.Lease => entry.Lease.CompareTo(compare.Number),
            _ => _view.VersionOf(entry).Value.SequenceCompareTo(compare.Value.Span),
        });
    }

    private static bool IsMet(SpaceRelation relation, int order) => relation switch
    {
        SpaceRelation.Equal => order == 0,
        SpaceRelation.Greater => order > 0,
        SpaceRelation.Less => order < 0,
        _ => order != 0,
    };
}
