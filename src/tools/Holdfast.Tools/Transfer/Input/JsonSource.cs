using System.Buffers;
using System.IO.Pipelines;
using System.Text.Json;

namespace Holdfast.Transfer.Input;

/// <summary>JSON values one after another, out of a text of any length: one value at a time is in memory. Not thread-safe.</summary>
internal sealed class JsonSource(PipeReader reader, int maxValueBytes)
{
    // Above the 128 levels of a document and the record around it, so that a document that is too deep gets its own error.
    private const int MaxDepth = 256;

    private readonly TextWindow _text = new(reader);
    private LineCounter _lines = new();

    /// <summary>What people write and JSON itself has not: commas after the last item, and comments.</summary>
    public static JsonReaderOptions Options { get; } =
        new() { AllowTrailingCommas = true, CommentHandling = JsonCommentHandling.Skip, MaxDepth = MaxDepth };

    /// <summary>The line that the next value, or what else comes next, stands on.</summary>
    public long Line => _lines.Line;

    /// <summary>The line that the last value begins on.</summary>
    public long ValueLine { get; private set; }

    /// <summary>The next byte that a value or a sign between values begins with; null at the end.</summary>
    /// <exception cref="BadLineException">A comment is not closed.</exception>
    public async ValueTask<byte?> PeekAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            var ahead = new SequenceReader<byte>(_text.Rest);
            bool isThere = JsonTrivia.TryPass(ref ahead, _text.HasEnded);
            Pass(ahead.Consumed);
            if (isThere)
            {
                return ahead.TryPeek(out byte next) ? next : null;
            }

            if (_text.Rest.Length > maxValueBytes)
            {
                throw new BadLineException(Line, "a comment is not closed");
            }

            await _text.MoreAsync(cancellationToken);
        }
    }

    /// <summary>Passes over the next byte if it is this one.</summary>
    public async ValueTask<bool> TakeAsync(char wanted, CancellationToken cancellationToken)
    {
        bool there = await PeekAsync(cancellationToken) == wanted;
        Pass(there ? 1 : 0);
        return there;
    }

    /// <summary>Whether nothing but a comma, which is passed over, or a comment follows on this line.</summary>
    public async ValueTask<bool> TakeLineEndAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            var ahead = new SequenceReader<byte>(_text.Rest);
            ahead.AdvancePastAny((byte)' ', (byte)'\t');
            if (ahead.TryPeek(out byte next))
            {
                Pass(next == ',' ? ahead.Consumed + 1 : 0);
                return next is (byte)',' or (byte)'/' or (byte)'\r' or (byte)'\n';
            }

            if (_text.HasEnded)
            {
                return true;
            }

            await _text.MoreAsync(cancellationToken);
        }
    }

    /// <summary>The next value, as it is written. It is there until the next call.</summary>
    /// <exception cref="BadLineException">It is no JSON, or too long.</exception>
    public async ValueTask<ReadOnlySequence<byte>> ReadAsync(CancellationToken cancellationToken)
    {
        await PeekAsync(cancellationToken);
        ValueLine = Line;
        var state = new JsonReaderState(Options);
        long length = 0;
        while (!TryFindEnd(ref state, ref length))
        {
            if (_text.Rest.Length > maxValueBytes)
            {
                throw new BadLineException(Line, $"the record is longer than the limit of {maxValueBytes} bytes");
            }

            await _text.MoreAsync(cancellationToken);
        }

        ReadOnlySequence<byte> value = _text.Rest.Slice(0, length);
        Pass(length);
        return value;
    }

    /// <summary>
    /// The names of the members of the object that comes next, as far as it takes to tell what it is; none is passed over.
    /// </summary>
    /// <param name="isEnough">Whether these names tell.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <returns>The names, and whether the object is the last value.</returns>
    public async ValueTask<(List<string> Names, bool IsLast)> LookAsync(
        Func<List<string>, bool> isEnough, CancellationToken cancellationToken)
    {
        while (true)
        {
            (List<string> names, bool? isLast) = Look();
            if (isLast is not null || isEnough(names) || _text.Rest.Length > maxValueBytes)
            {
                return (names, isLast ?? true);
            }

            await _text.MoreAsync(cancellationToken);
        }
    }

    private (List<string> Names, bool? IsLast) Look()
    {
        var names = new List<string>();
        var ahead = new Utf8JsonReader(_text.Rest, _text.HasEnded, new JsonReaderState(Options));
        try
        {
            while (ahead.Read())
            {
                if (ahead.TokenType == JsonTokenType.PropertyName && ahead.CurrentDepth == 1)
                {
                    names.Add(ahead.GetString()!);
                }
                else if (ahead.CurrentDepth == 0 && ahead.TokenType == JsonTokenType.EndObject)
                {
                    var after = new SequenceReader<byte>(_text.Rest.Slice(ahead.BytesConsumed));
                    return (names, JsonTrivia.TryPass(ref after, _text.HasEnded) ? after.End : null);
                }
            }

            return (names, null);
        }
        catch (Exception exception) when (exception is JsonException or InvalidOperationException)
        {
            // Whoever reads it is told, with its line.
            return (names, false);
        }
    }

    private bool TryFindEnd(ref JsonReaderState state, ref long length)
    {
        var ahead = new Utf8JsonReader(_text.Rest.Slice(length), _text.HasEnded, state);
        try
        {
            while (ahead.Read())
            {
                if (ahead.CurrentDepth == 0 && ahead.TokenType is not (JsonTokenType.StartObject or JsonTokenType.StartArray))
                {
                    length += ahead.BytesConsumed;
                    return true;
                }
            }
        }
        catch (JsonException exception)
        {
            string where = exception.LineNumber is > 0 and var further ? $" of line {Line + further}" : string.Empty;
            throw new BadLineException(Line, $"invalid JSON at byte {exception.BytePositionInLine + 1}{where}");
        }

        state = ahead.CurrentState;
        length += ahead.BytesConsumed;
        return false;
    }

    private void Pass(long bytes)
    {
        _lines.Pass(_text.Rest.Slice(0, bytes));
        _text.Pass(bytes);
    }
}
