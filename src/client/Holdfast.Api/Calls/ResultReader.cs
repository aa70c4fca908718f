using System.Buffers.Binary;

namespace Holdfast.Api;

/// <summary>One node of a result: its kind, and its number, bytes or count.</summary>
public readonly ref struct ResultNode
{
    /// <summary>What it is.</summary>
    public ResultKind Kind { get; init; }

    /// <summary>The integer, or how many results or pairs follow.</summary>
    public long Number { get; init; }

    /// <summary>The number with a fraction.</summary>
    public double Double => BitConverter.Int64BitsToDouble(Number);

    /// <summary>The bytes.</summary>
    public ReadOnlySpan<byte> Bytes { get; init; }
}

/// <summary>Reads what a <see cref="ResultWriter"/> wrote, in place, node by node.</summary>
public ref struct ResultReader(ReadOnlySpan<byte> source)
{
    private ReadOnlySpan<byte> _rest = source;

    /// <summary>Whether all was read.</summary>
    public readonly bool IsAtEnd => _rest.IsEmpty;

    /// <summary>How many bytes are not read yet.</summary>
    public readonly int Remaining => _rest.Length;

    /// <summary>The next node; false at the end, and when it is of a kind that this version doesn't know, or cut off.</summary>
    public bool TryRead(out ResultNode node)
    {
        node = default;
        if (_rest.IsEmpty)
        {
            return false;
        }

        var kind = (ResultKind)_rest[0];
        int size = 1 + (kind switch
        {
            ResultKind.Null or ResultKind.NullArray or ResultKind.Ok => 0,
            ResultKind.Integer or ResultKind.Double => sizeof(long),
            _ => sizeof(uint),
        });
        if (kind > ResultKind.Status || _rest.Length < size)
        {
            return false;
        }

        long number = kind switch
        {
            ResultKind.Null or ResultKind.NullArray or ResultKind.Ok => 0,
            ResultKind.Integer or ResultKind.Double => BinaryPrimitives.ReadInt64LittleEndian(_rest[1..]),
            _ => BinaryPrimitives.ReadUInt32LittleEndian(_rest[1..]),
        };
        bool hasBytes = kind is ResultKind.Bytes or ResultKind.Number or ResultKind.Status;
        if (hasBytes && number > _rest.Length - size)
        {
            return false;
        }

        ReadOnlySpan<byte> bytes = hasBytes ? _rest.Slice(size, (int)number) : default;
        _rest = _rest[(size + bytes.Length)..];
        node = new ResultNode { Kind = kind, Number = number, Bytes = bytes };
        return true;
    }
}
