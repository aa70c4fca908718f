namespace Holdfast.Api;

/// <summary>Enumerates the keys of an operation that differ from its <see cref="Request.Key"/>. A malformed call has none.</summary>
public ref struct OtherKeys
{
    private readonly ReadOnlySpan<byte> _first;
    private readonly bool _isCall;
    private ArgumentReader _arguments;
    private int _left;

    /// <summary>Starts before the first of them.</summary>
    public OtherKeys(scoped in Request operation)
    {
        _first = operation.Key;
        _isCall = operation.Operation is Operation.Call or Operation.Query;
        if (!_isCall)
        {
            Current = operation.Value;
            _left = operation.Row().Keys == KeyUse.Two ? 1 : 0;
        }
        else if (CallBody.TryRead(operation.Value, out CallBody call))
        {
            _arguments = call.Arguments;
            _left = call.KeyCount;
        }
    }

    /// <summary>The key that <see cref="MoveNext"/> found.</summary>
    public ReadOnlySpan<byte> Current { get; private set; }

    /// <summary>Allows <c>foreach</c>.</summary>
    public readonly OtherKeys GetEnumerator() => this;

    /// <summary>Finds the next key, if there is one.</summary>
    public bool MoveNext()
    {
        while (_left > 0)
        {
            _left--;
            Current = _isCall ? _arguments.Next() : Current;
            if (!Current.SequenceEqual(_first))
            {
                return true;
            }
        }

        return false;
    }
}
