using Holdfast.Primitives;
using Holdfast.Redis;

namespace Holdfast.Rest.Commands;

/// <summary>A position in the node's own RESP2 replies. Unlike a <see cref="RespReader"/>, it can be kept across an await.</summary>
internal sealed class ReplyCursor(ReadOnlyMemory<byte> replies)
{
    private int _position;

    /// <summary>Whether there are no more.</summary>
    public bool IsAtEnd => _position == replies.Length;

    /// <summary>The replies that are left.</summary>
    public ReadOnlySpan<byte> Rest => replies.Span[_position..];

    /// <summary>The next reply.</summary>
    public ReadOnlyMemory<byte> Take()
    {
        int start = _position;
        var reader = new RespReader(Rest);
        reader.Skip();
        _position = replies.Length - reader.Remaining.Length;
        return replies[start.._position];
    }

    /// <summary>Enters an array, whose elements are the next replies, and gives their number.</summary>
    public int Enter()
    {
        var reader = new RespReader(Rest);
        RespToken header = reader.Read();
        Invariant.Require(header.Type == RespType.Array, "a reply with elements is an array");
        _position = replies.Length - reader.Remaining.Length;
        return header.Length;
    }
}
