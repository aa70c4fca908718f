namespace Holdfast.Etcd;

/// <summary>Walks the fields of an encoded protobuf message without allocating. It stops at malformed bytes.</summary>
internal ref struct FieldReader(ReadOnlySpan<byte> message)
{
    private const int Varint = 0;
    private const int Fixed64 = 1;
    private const int LengthDelimited = 2;
    private const int Fixed32 = 5;

    private ReadOnlySpan<byte> _rest = message;

    public int Number { get; private set; }

    /// <summary>The value of an integer field.</summary>
    public ulong Value { get; private set; }

    /// <summary>The content of a message, string or bytes field.</summary>
    public ReadOnlySpan<byte> Content { get; private set; }

    /// <summary>Whether <see cref="MoveNext"/> has stopped before the end of the message.</summary>
    public bool IsMalformed { get; private set; }

    /// <summary>The number of bytes after the current field.</summary>
    public readonly int Remaining => _rest.Length;

    public bool MoveNext()
    {
        IsMalformed = !_rest.IsEmpty;
        ulong value = 0;
        if (!TryReadVarint(out ulong tag) || ((tag & 7) is Varint or LengthDelimited && !TryReadVarint(out value)))
        {
            return false;
        }

        ulong length = (tag & 7) switch { LengthDelimited => value, Fixed64 => sizeof(long), Fixed32 => sizeof(int), _ => 0 };
        if (length > (ulong)_rest.Length || (tag & 7) > Fixed32)
        {
            return false;
        }

        (Number, Value, IsMalformed) = ((int)((uint)tag >> 3), value, false);
        Content = _rest[..(int)length];
        _rest = _rest[(int)length..];
        return true;
    }

    private bool TryReadVarint(out ulong value)
    {
        value = 0;
        for (int i = 0; i < Math.Min(_rest.Length, 10); i++)
        {
            value |= (ulong)(_rest[i] & 0x7F) << (7 * i);
            if (_rest[i] < 0x80)
            {
                _rest = _rest[(i + 1)..];
                return true;
            }
        }

        return false;
    }
}
