using Holdfast.Api;

namespace Holdfast.Keyspace;

/// <summary>Takes the steps of <see cref="Moves"/> on the first two keys of a call.</summary>
internal ref struct LocalMoveSteps : IMoveSteps
{
    private readonly CallKey _sourceKey;
    private readonly CallKey _destinationKey;
    private CallContext _call;
    private CollectionEdit _source = null!;
    private CollectionEdit _destination = null!;
    private KeyEvent _popEvent;

    private LocalMoveSteps(CallContext call)
    {
        _sourceKey = call.NextKey();
        _destinationKey = call.NextKey();
        _call = call;
    }

    /// <summary>LMOVE source destination LEFT|RIGHT LEFT|RIGHT.</summary>
    public static ApplyStatus LMove(ref CallContext call)
    {
        var steps = new LocalMoveSteps(call);
        switch (Moves.MoveElement(ref steps, steps._call.Next(), steps._call.Next(), out byte[]? element))
        {
            case MoveOutcome.Moved:
                call.Result.Bytes(element);
                return ApplyStatus.Applied;
            case MoveOutcome.NothingToMove:
                call.Result.Null();
                return ApplyStatus.Applied;
            case MoveOutcome.SyntaxError:
                return call.RefuseSyntax();
            case MoveOutcome.Refused:
                return call.RefuseLength();
            default:
                return ApplyStatus.WrongType;
        }
    }

    /// <summary>SMOVE source destination member.</summary>
    public static ApplyStatus SMove(ref CallContext call)
    {
        var steps = new LocalMoveSteps(call);
        MoveOutcome outcome = Moves.MoveMember(ref steps, steps._call.Next());
        if (outcome == MoveOutcome.WrongType)
        {
            return ApplyStatus.WrongType;
        }

        call.Result.Integer(outcome == MoveOutcome.Moved ? 1 : 0);
        return ApplyStatus.Applied;
    }

    public bool TryOpenSource(KeyType type, out bool exists)
    {
        bool isOpen = TryOpen(_sourceKey, type, out _source);
        exists = isOpen && _source.Count > 0;
        return isOpen;
    }

    public bool TryOpenDestination(KeyType type) => TryOpen(_destinationKey, type, out _destination);

    public byte[]? Pop(bool atFirst)
    {
        var list = (ListEdit)_source;
        long index = atFirst ? 0 : list.Count - 1;
        ReadOnlySpan<byte> stored = list[index];
        if (_call.ExceedsResultLimit(stored))
        {
            return null;
        }

        byte[] element = stored.ToArray();
        list.RemoveRange(index, 1);
        _popEvent = atFirst ? KeyEvent.LPop : KeyEvent.RPop;
        return element;
    }

    public readonly void Push(bool atFirst, byte[] element)
    {
        ((ListEdit)_destination).Insert(atFirst ? 0 : _destination.Count, element);

        // Redis reports the push first, which shows if both keys are the same.
        _destination.Notify(atFirst ? KeyEvent.LPush : KeyEvent.RPush);
        _source.Notify(_popEvent);
    }

    // A move within one set changes nothing.
    public readonly bool Remove(scoped ReadOnlySpan<byte> member)
    {
        var set = (MapEdit)_source;
        bool isMember = set.Contains(member);
        if (isMember && _source != _destination)
        {
            set.Remove(member);
            set.Notify(KeyEvent.SRem);
        }

        return isMember;
    }

    public readonly void Add(scoped ReadOnlySpan<byte> member)
    {
        if (_source != _destination)
        {
            ((MapEdit)_destination).Put(member);
            _destination.Notify(KeyEvent.SAdd);
        }
    }

    private readonly bool TryOpen(in CallKey key, KeyType type, out CollectionEdit edit)
    {
        bool isOpen;
        if (type == KeyType.List)
        {
            isOpen = _call.TryOpenList(key, out ListEdit list);
            edit = list;
        }
        else
        {
            isOpen = _call.TryOpenSet(key, out MapEdit set);
            edit = set;
        }

        return isOpen;
    }
}
