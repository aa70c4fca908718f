using System.Buffers;

namespace Holdfast.Resp.Protocol;

/// <summary>Collects one part after the other of a reply that is encoded as its connection drains (docs/adr/0052).</summary>
internal sealed class ReplyParts(bool resp3)
{
    /// <summary>A part ends after about so many bytes. A longer string is a part of its own, and is not copied.</summary>
    public const int PartBytes = 256 * 1024;

    /// <summary>A reply from a smaller source is encoded at once, which takes some tens of milliseconds at most.</summary>
    public const int MinSourceBytes = 4 << 20;

    private readonly ArrayBufferWriter<byte> _part = new();

    /// <summary>Writes to the current part.</summary>
    public RespWriter Writer => new(_part, resp3);

    /// <summary>Whether the current part should end.</summary>
    public bool IsFull => _part.WrittenCount >= PartBytes;

    /// <summary>Ends the current part, and follows it with a long bulk string unless that is empty.</summary>
    public IEnumerable<ReadOnlyMemory<byte>> End(ReadOnlyMemory<byte> longString)
    {
        if (!longString.IsEmpty)
        {
            Writer.BeginBulk(longString.Length);
        }

        yield return _part.WrittenMemory;
        _part.ResetWrittenCount();
        if (!longString.IsEmpty)
        {
            yield return longString;
            _part.Write("\r\n"u8);
        }
    }
}
