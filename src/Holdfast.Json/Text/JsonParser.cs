using System.Buffers;
using System.Globalization;
using System.Text;
using System.Text.Unicode;

namespace Holdfast.Json;

/// <summary>Canonical text, and its number of nested arrays and objects.</summary>
internal readonly record struct ParsedJson(byte[] Text, int Depth)
{
    /// <summary>The text, if it may be stored within so many arrays and objects.</summary>
    public byte[] At(int depth) => depth + Depth <= JsonText.MaxDepth ? Text : throw DocumentException.TooDeep();
}

/// <summary>
/// Validates JSON and makes it canonical. Replicas store its errors, and those of <c>Utf8JsonReader</c> change with the version of .NET.
/// </summary>
internal ref struct JsonParser
{
    private const int MaxNumberBytes = 4096;
    private const int ValueSteps = 3;
    private const int DoubleSteps = 20;

    private static readonly SearchValues<byte> StringStops =
        SearchValues.Create([.. "\"\\"u8, .. Enumerable.Range(0, ' ').Select(static control => (byte)control)]);

    private readonly ReadOnlySpan<byte> _input;
    private readonly Budget _budget;
    private readonly TextBuffer _output;
    private MemberNames? _names;
    private int _at;
    private int _maxDepth;

    // The input from here on is canonical so far, and is copied in one piece.
    private int _uncopied;

    private JsonParser(ReadOnlySpan<byte> input, Budget budget)
    {
        _input = input;
        (_budget, _output) = (budget, budget.NewText(input.Length));
    }

    private readonly int Next => _at < _input.Length ? _input[_at] : -1;

    private readonly int OutputLength => _output.Length + _at - _uncopied;

    public static ParsedJson Parse(ReadOnlySpan<byte> input, Budget budget)
    {
        budget.RequireDocument(input.Length);
        budget.AllowVisits(input.Length);
        JsonParser parser = Utf8.IsValid(input) ? new(input, budget) : throw new DocumentException("invalid JSON: it is not UTF-8");
        parser.ReadValue(depth: 0);
        parser.Require(parser.Next < 0, "trailing characters");
        parser.CopyUpTo(input.Length);
        return new ParsedJson(parser._output.Finish(), parser._maxDepth);
    }

    private void ReadValue(int depth)
    {
        _budget.Meter(ValueSteps);
        SkipSpace();
        switch (Next)
        {
            case '"':
                ReadString();
                break;
            case '[' or '{':
                _maxDepth = depth < JsonText.MaxDepth ? Math.Max(_maxDepth, depth + 1) : throw DocumentException.TooDeep();
                ReadChildren(depth + 1, isObject: Next == '{');
                break;
            case '-' or (>= '0' and <= '9'):
                ReadNumber();
                break;
            default:
                Require(TryTake("null"u8) || TryTake("true"u8) || TryTake("false"u8), "expected value");
                break;
        }

        SkipSpace();
    }

    private void ReadChildren(int depth, bool isObject)
    {
        MemberNames? names = isObject ? _names ??= new MemberNames(_budget) : null;
        (int start, int firstName, char end) = (OutputLength, names?.Count ?? 0, isObject ? '}' : ']');
        _at++;
        SkipSpace();
        for (bool hasNext = Next != end; hasNext; hasNext = TryTake(','))
        {
            if (names is not null)
            {
                ReadName(names);
            }

            ReadValue(depth);
        }

        Require(TryTake(end), isObject ? "expected `,` or `}`" : "expected `,` or `]`");
        if (names?.EndObject(firstName) == true)
        {
            CopyUpTo(_at);
            names.RemoveDuplicates(_output, start);
        }
    }

    private void ReadName(MemberNames names)
    {
        SkipSpace();
        Require(Next == '"', "key must be a string");
        (int inputStart, int outputStart) = (_at, OutputLength);
        ReadString();
        bool hasEscapes = _uncopied > inputStart;
        if (hasEscapes)
        {
            CopyUpTo(_at);
        }

        names.Add(hasEscapes ? _output.Written[outputStart..] : _input[inputStart.._at]);
        SkipSpace();
        Require(TryTake(':'), "expected `:`");
    }

    private void ReadString()
    {
        for (_at++; ;)
        {
            int plain = _input[_at..].IndexOfAny(StringStops);
            int start = _at = plain < 0 ? _input.Length : _at + plain;
            if (TryTake('"'))
            {
                return;
            }

            Require(TryTake('\\'), plain < 0 ? "the string has no end" : "control character in a string");
            Rune character = ReadEscape();
            CopyUpTo(start);
            JsonString.Escape(character, _output);
            _budget.Meter(ValueSteps);
        }
    }

    private Rune ReadEscape()
    {
        if (!TryTake('u'))
        {
            int letter = JsonString.EscapeLetters.IndexOf((byte)Next);
            Require(letter >= 0 || Next == '/', "invalid escape");
            _at++;
            return new Rune(letter >= 0 ? (char)JsonString.EscapedBytes[letter] : '/');
        }

        char first = ReadHex();
        bool isValid = Rune.TryCreate(first, out Rune character) || (TryTake("\\u"u8) && Rune.TryCreate(first, ReadHex(), out character));
        Require(isValid, "lone surrogate in a hex escape");
        return character;
    }

    private char ReadHex()
    {
        const int Digits = 4;
        for (int i = 0; i < Digits; i++, _at++)
        {
            Require(char.IsAsciiHexDigit((char)Next), "invalid escape");
        }

        return (char)ushort.Parse(_input.Slice(_at - Digits, Digits), NumberStyles.AllowHexSpecifier);
    }

    private void ReadNumber()
    {
        int start = _at;
        _ = TryTake('-');
        Require((TryTake('0') || TakeDigits()) && (!TryTake('.') || TakeDigits()), "invalid number");
        if (TryTake('e') || TryTake('E'))
        {
            _ = TryTake('+') || TryTake('-');
            Require(TakeDigits(), "invalid number");
        }

        Require(_at - start <= MaxNumberBytes, "the number has too many digits");
        if (!JsonNumber.IsSurelyCanonical(_input[start.._at]))
        {
            double number = JsonNumber.ToDouble(_input[start.._at]);
            Require(double.IsFinite(number), "number out of range");
            CopyUpTo(start);
            JsonNumber.Write(number, _output);
            _budget.Meter(DoubleSteps + _at - start);
        }
    }

    private bool TakeDigits()
    {
        int start = _at;
        while (Next is >= '0' and <= '9')
        {
            _at++;
        }

        return _at > start;
    }

    private void SkipSpace()
    {
        if (Next is ' ' or '\n' or '\r' or '\t')
        {
            int start = _at;
            _at = _input[_at..].IndexOfAnyExcept(" \n\r\t"u8) is >= 0 and var length ? _at + length : _input.Length;
            CopyUpTo(start);
        }
    }

    // Omits the input between the end and the current position.
    private void CopyUpTo(int end)
    {
        _output.Add(_input[_uncopied..end]);
        _uncopied = _at;
    }

    private bool TryTake(char expected)
    {
        bool isNext = Next == expected;
        _at += isNext ? 1 : 0;
        return isNext;
    }

    private bool TryTake(scoped ReadOnlySpan<byte> expected)
    {
        bool isNext = _input[_at..].StartsWith(expected);
        _at += isNext ? expected.Length : 0;
        return isNext;
    }

    private readonly void Require(bool condition, string problem)
    {
        if (!condition)
        {
            throw Invalid(_input[.._at], problem);
        }
    }

    private static DocumentException Invalid(ReadOnlySpan<byte> read, string problem) =>
        new($"invalid JSON: {problem} at line {read.Count((byte)'\n') + 1} column {read.Length - read.LastIndexOf((byte)'\n')}");
}
