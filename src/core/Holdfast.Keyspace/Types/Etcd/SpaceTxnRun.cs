using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <summary>
/// Runs the chosen operations of a transaction in order. Each sees the earlier ones, and fails before it changes anything.
/// </summary>
internal struct SpaceTxnRun
{
    private readonly SpaceEdit _space;
    private readonly SpaceOutput _output;
    private readonly List<bool>? _nested;
    private readonly long _timeMs;
    private VersionId _nextId;
    private int _nextNested;

    private SpaceTxnRun(SpaceEdit space, SpaceOutput output, List<bool>? nested, long timeMs) =>
        (_space, _output, _nested, _timeMs, _nextId) = (space, output, nested, timeMs, new VersionId(space.View.Revision + 1));

    private readonly long Revision => _nextId.Index > 0 ? _nextId.Revision : _nextId.Revision - 1;

    /// <summary>Runs a transaction and writes its result. After an error, nothing has changed.</summary>
    public static SpaceError Run(in CallContext call, SpaceEdit space, SpaceTxn txn, SpaceOutput output)
    {
        if (txn.Has<SpacePut>() && space.View.HasAlarm)
        {
            return SpaceError.NoSpace;
        }

        txn = call.Bugs.IgnoresCompares ? txn with { Compares = [] } : txn;
        var plan = new SpaceTxnPlan(space, txn, call.Rules.HasBoundedSpaces ? SpaceLimits.MaxVisitedKeys : long.MaxValue);
        SpaceError error = plan.Error;
        if (error == SpaceError.None && plan.MayFailLate)
        {
            // Changes can't be undone, so the transaction is tried on a copy-on-write copy first.
            SpaceEdit copy = call.NewUnkept<SpaceEdit>(KeyType.Space);
            copy.Share(space);
            error = new SpaceTxnRun(copy, output, plan.Nested, timeMs: 0).Run(txn, plan.Succeeded);
            copy.Items.Clear();
            output.Reset();
        }

        return error != SpaceError.None ? error : new SpaceTxnRun(space, output, plan.Nested, (long)call.NowMs).Run(txn, plan.Succeeded);
    }

    private SpaceError Run(SpaceTxn txn, bool succeeded)
    {
        IReadOnlyList<SpaceOperation> branch = succeeded ? txn.Success : txn.Failure;
        _output.Fields.Flag(succeeded);
        for (int i = 0; i < branch.Count; i++)
        {
            _output.Fields.Flag(true);
            SpaceError error = branch[i] switch
            {
                SpaceRange range => Read(range),
                SpacePut put => Put(put),
                SpaceDelete delete => Delete(delete),
                SpaceTxn nested => RunNested(nested),
                _ => throw Invariant.Unreachable("every operation can run"),
            };
            if (error != SpaceError.None)
            {
                return error;
            }
        }

        _output.Fields.Flag(false);
        _output.Fields.Number(Revision);
        return SpaceError.None;
    }

    private SpaceError RunNested(SpaceTxn txn)
    {
        _output.Fields.Number((long)SpaceTxnCodec.Kind.Txn);
        return Run(txn, _nested![_nextNested++]);
    }

    private readonly SpaceError Read(SpaceRange range)
    {
        _output.Fields.Number((long)SpaceTxnCodec.Kind.Range);
        SpaceRanges.Read(_space.View, range, _output);
        return _output.IsTooLarge ? SpaceError.ReplyTooLarge : SpaceError.None;
    }

    private SpaceError Put(SpacePut put)
    {
        SpaceView view = _space.View;
        SpaceEntry former = default;
        bool needsKey = put.KeepsValue || put.KeepsLease;
        bool exists = (needsKey || put.ReturnsPrevious) && view.TryGet(put.Key.Span, out former);
        if (needsKey && !exists)
        {
            return SpaceError.KeyNotFound;
        }

        _output.Fields.Number((long)SpaceTxnCodec.Kind.Put);
        _output.Fields.Number(_nextId.Revision);
        if (exists && put.ReturnsPrevious)
        {
            _output.Add(view, former);
            if (_output.IsTooLarge)
            {
                return SpaceError.ReplyTooLarge;
            }
        }
        else
        {
            _output.Fields.Flag(false);
        }

        var version = new SpaceVersion
        {
            Id = _nextId,
            TimeMs = _timeMs,
            Key = put.Key.Span,
            Value = put.KeepsValue ? view.VersionOf(former).Value : put.Value.Span,
            Lease = put.KeepsLease ? former.Lease : put.Lease,
        };
        _space.Put(version, put.KeepsValue);
        _nextId = _nextId.Next;
        return SpaceError.None;
    }

    private SpaceError Delete(SpaceDelete delete)
    {
        SpaceView view = _space.View;
        var walk = new SpaceWalk(view, delete.Keys, revision: null, isDescending: false, _output.Meter);
        VersionId first = _nextId;
        _nextId = first with { Index = first.Index + (int)walk.CurrentKeys };
        _output.Fields.Number((long)SpaceTxnCodec.Kind.Delete);
        _output.Fields.Number(Revision);
        _output.Fields.Number(walk.CurrentKeys);
        while (delete.ReturnsPrevious && walk.TryNext(out SpaceEntry entry))
        {
            _output.Add(view, entry);
            if (_output.IsTooLarge)
            {
                return SpaceError.ReplyTooLarge;
            }
        }

        _output.Fields.Flag(false);
        _space.Delete(delete.Keys, first, _timeMs);
        return SpaceError.None;
    }
}
