using System.Buffers;
using System.Globalization;
using System.IO.Pipelines;
using Holdfast.Transfer.Input;

namespace Holdfast.Transfer.Files.Commands;

/// <summary>Reads commands one after another as a Redis takes them: in its protocol, or as lines of words. Not thread-safe.</summary>
/// <param name="reader">The text.</param>
/// <param name="line">The line that it begins on.</param>
/// <param name="fromLine">The line from which on it matters whether quotes are closed.</param>
/// <param name="isLog">Whether it is an append-only file, which may have commands that are too large for a node.</param>
internal sealed class CommandReader(PipeReader reader, long line, long fromLine = 1, bool isLog = false)
{
    /// <summary>More than any command that a Redis, or else a node, takes.</summary>
    private readonly int _maxBytes = isLog ? 1 << 30 : 500 << 20;

    private readonly int _maxWords = isLog ? 32 << 20 : 1 << 20;

    private readonly TextWindow _text = new(reader);
    private long _line = line;

    /// <summary>The next command; null at the end.</summary>
    /// <exception cref="BadLineException">It is none, or not whole.</exception>
    public async ValueTask<FileCommand?> ReadAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            if (TryRead(out FileCommand? command))
            {
                return command;
            }

            if (_text.HasEnded)
            {
                throw new BadLineException(
                    _line, "the command is incomplete: the file is truncated, or a '$' length is wrong")
                {
                    IsAtEnd = true,
                };
            }

            if (_text.Rest.Length > _maxBytes)
            {
                throw new BadLineException(_line, $"the command is longer than the limit of {_maxBytes} bytes");
            }

            await _text.MoreAsync(cancellationToken);
        }
    }

    /// <summary>Reads a command, or the end, if it has come whole.</summary>
    private bool TryRead(out FileCommand? command)
    {
        command = null;
        while (true)
        {
            var ahead = new SequenceReader<byte>(_text.Rest);
            if (!ahead.TryPeek(out byte first))
            {
                return _text.HasEnded;
            }

            byte[][]? words;
            if (first == '*')
            {
                words = ReadProtocol(ref ahead);
            }
            else
            {
                // A comment: such a line in an append-only file says when it was written.
                words = !TryReadLine(ref ahead, out ReadOnlySequence<byte> text) ? null : first == '#' ? [] : WordsOf(text.ToArray());
            }

            if (words is null)
            {
                return false;
            }

            long begin = _line;
            _line += first == '*' ? LineEnds(_text.Rest.Slice(0, ahead.Consumed)) : 1;
            _text.Pass(ahead.Consumed);
            if (words.Length > 0)
            {
                command = new FileCommand(words, begin, _line);
                return true;
            }
        }
    }

    private byte[][] WordsOf(ReadOnlySpan<byte> text)
    {
        try
        {
            return InlineWords.Split(text, _line);
        }
        catch (BadLineException) when (_line < fromLine)
        {
            return [];
        }
    }

    /// <summary>The words of <c>*2 $3 GET $1 a</c>, each part on a line; null when there is more to come.</summary>
    private byte[][]? ReadProtocol(ref SequenceReader<byte> ahead)
    {
        if (ReadLength(ref ahead, '*', _maxWords) is not { } count)
        {
            return null;
        }

        byte[][] words = new byte[count][];
        for (int i = 0; i < count; i++)
        {
            if (ReadLength(ref ahead, '$', _maxBytes) is not { } length || !ahead.TryReadExact(length, out ReadOnlySequence<byte> word))
            {
                return null;
            }

            if (!TryReadLine(ref ahead, out ReadOnlySequence<byte> rest))
            {
                return null;
            }

            words[i] = rest.IsEmpty ? word.ToArray() : throw new BadLineException(
                _line, $"word {i + 1} of the command is longer than its declared length of {length}; an editor may have changed the file");
        }

        return words;
    }

    private int? ReadLength(ref SequenceReader<byte> ahead, char mark, int most)
    {
        if (ahead.End || !TryReadLine(ref ahead, out ReadOnlySequence<byte> text))
        {
            return null;
        }

        // A log that is cut off in this line has not been edited.
        if (isLog && ahead.End && text.Length == 1)
        {
            return null;
        }

        return text.Length is > 1 and < 12 && text.ToArray() is var number && number[0] == mark
            && int.TryParse(number.AsSpan(1), NumberStyles.None, CultureInfo.InvariantCulture, out int length) && length <= most
                ? length : throw new BadLineException(_line,
                    $"the command is damaged: expected a line with '{mark}' and a number; an editor may have changed the file");
    }

    /// <summary>Reads up to a line's end, which is passed over; false when that is still to come.</summary>
    private bool TryReadLine(ref SequenceReader<byte> ahead, out ReadOnlySequence<byte> text)
    {
        if (!ahead.TryReadToAny(out text, "\r\n"u8, advancePastDelimiter: false))
        {
            text = ahead.UnreadSequence;
            ahead.AdvanceToEnd();
            return _text.HasEnded;
        }

        ahead.TryRead(out byte end);
        if (end == '\r' && ahead.End && !_text.HasEnded)
        {
            return false;
        }

        if (end == '\r')
        {
            ahead.IsNext((byte)'\n', advancePast: true);
        }

        return true;
    }

    private static long LineEnds(in ReadOnlySequence<byte> text)
    {
        long count = 0;
        foreach (ReadOnlyMemory<byte> part in text)
        {
            count += part.Span.Count((byte)'\n');
        }

        return count;
    }
}
