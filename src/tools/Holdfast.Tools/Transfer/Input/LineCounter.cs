using System.Buffers;

namespace Holdfast.Transfer.Input;

/// <summary>The lines of a text that comes in pieces. A line ends with <c>\n</c>, <c>\r\n</c> or <c>\r</c>. Not thread-safe.</summary>
internal struct LineCounter()
{
    private bool _afterReturn;

    /// <summary>The line that the next piece begins on, from 1.</summary>
    public long Line { get; private set; } = 1;

    public void Pass(in ReadOnlySequence<byte> piece)
    {
        foreach (ReadOnlyMemory<byte> segment in piece)
        {
            ReadOnlySpan<byte> bytes = segment.Span;
            if (bytes.IsEmpty)
            {
                continue;
            }

            int pairs = bytes.Count("\r\n"u8) + (_afterReturn && bytes[0] == '\n' ? 1 : 0);
            Line += bytes.Count((byte)'\n') + bytes.Count((byte)'\r') - pairs;
            _afterReturn = bytes[^1] == '\r';
        }
    }
}
