using System.Globalization;
using System.Runtime.CompilerServices;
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
/// <remarks>Each method takes a position in the input and returns the next one, which keeps it in a register.</remarks>
internal ref struct JsonParser
{
    private const int MaxNumberBytes = 4096;
    private const int MeteredBytes = 2048;
    private const int BytesPerStep = 4;
    private const int EscapeSteps = 3;
    private const int DoubleSteps = 20;
    private const int HexDigits = 4;

    private readonly ReadOnlySpan<byte> _input;
    private readonly Budget _budget;
    private readonly bool _keepsNumbers;
    private MemberNames _names;
    private int _maxDepth;
    private int _metered;

    // Null while the input is canonical.
    private TextBuffer? _output;

    // The input from here on is canonical so far, and is copied in one piece.
    private int _uncopied;

    private JsonParser(ReadOnlySpan<byte> input, Budget budget, Span<ulong> hashes, bool keepsNumbers)
    {
        _input = input;
        _names = new MemberNames(budget, hashes);
        (_budget, _keepsNumbers) = (budget, keepsNumbers);
    }

    public static ParsedJson Parse(ReadOnlySpan<byte> input, Budget budget)
    {
        if (Rewrite(input, budget, keepsNumbers: false, out int depth) is not { } text)
        {
            text = budget.NewText(input.Length);
            text.Add(input);
        }

        return new ParsedJson(text.Finish(), depth);
    }

    /// <summary>As <see cref="Parse"/>, but canonical input is not copied.</summary>
    public static ReadOnlySpan<byte> Normalize(ReadOnlySpan<byte> input, Budget budget) =>
        Rewrite(input, budget, keepsNumbers: false, out _) is { } text ? text.Written : input;

    /// <summary>Whether a text is canonical apart from the digits of its numbers, on which no reader relies.</summary>
    public static bool IsReadable(ReadOnlySpan<byte> input)
    {
        try
        {
            return Rewrite(input, Budget.Unlimited, keepsNumbers: true, out _) is not { } text || input.SequenceEqual(text.Written);
        }
        catch (DocumentException)
        {
            return false;
        }
    }

    // Null if the input can stay as it is.
    private static TextBuffer? Rewrite(ReadOnlySpan<byte> input, Budget budget, bool keepsNumbers, out int depth)
    {
        budget.RequireDocument(input.Length);
        budget.AllowVisits(input.Length);
        var parser = new JsonParser(input, budget, stackalloc ulong[MemberNames.UsualCount], keepsNumbers);
        int end = Utf8.IsValid(input) ? parser.ReadValue(at: 0, depth: 0) : throw new DocumentException("invalid JSON: it is not UTF-8");
        parser.Require(end == input.Length, end, "trailing characters");
        parser.MeterUpTo(end);
        depth = parser._maxDepth;
        return parser._output is null ? null : parser.Omit(end, end);
    }

    private int ReadValue(int at, int depth)
    {
        if (at - _metered > MeteredBytes)
        {
            MeterUpTo(at);
        }

        at = SkipSpace(at);
        return SkipSpace(ByteAt(at) switch
        {
            '"' => ReadString(at),
            '-' or (>= '0' and <= '9') => ReadNumber(at),
            '[' or '{' => ReadChildren(at, depth + 1),
            _ when _input[at..].StartsWith("false"u8) => at + "false"u8.Length,
            _ when _input[at..].StartsWith("true"u8) || _input[at..].StartsWith("null"u8) => at + "true"u8.Length,
            _ => throw Invalid(_input[..at], "expected value"),
        });
    }

    private int ReadChildren(int at, int depth)
    {
        _maxDepth = depth <= JsonText.MaxDepth ? Math.Max(_maxDepth, depth) : throw DocumentException.TooDeep();
        bool isObject = _input[at] == '{';
        (int start, int firstName, char end) = (OutputLengthAt(at), _names.Count, isObject ? '}' : ']');
        at = SkipSpace(at + 1);
        for (bool hasNext = ByteAt(at) != end; hasNext; at += hasNext ? 1 : 0)
        {
            at = ReadValue(isObject ? ReadName(at) : at, depth);
            hasNext = ByteAt(at) == ',';
        }

        Require(ByteAt(at) == end, at, isObject ? "expected `,` or `}`" : "expected `,` or `]`");
        at++;
        if (isObject && _names.EndObject(firstName))
        {
            _names.RemoveDuplicates(Omit(at, at), start);
        }

        return at;
    }

    private int ReadName(int at)
    {
        int start = SkipSpace(at);
        Require(ByteAt(start) == '"', start, "key must be a string");
        int outputStart = OutputLengthAt(start);
        at = ReadString(start);
        _names.Add(_uncopied > start ? Omit(at, at).Written[outputStart..] : _input[start..at]);
        at = SkipSpace(at);
        Require(ByteAt(at) == ':', at, "expected `:`");
        return at + 1;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private int ReadString(int at)
    {
        at = JsonString.SkipPlain(_input, at + 1);
        while (ByteAt(at) != '"')
        {
            at = JsonString.SkipPlain(_input, ReadEscape(at));
        }

        return at + 1;
    }

    private int ReadEscape(int start)
    {
        Require(ByteAt(start) == '\\', start, start == _input.Length ? "the string has no end" : "control character in a string");
        _budget.Meter(EscapeSteps);
        (int letter, int at) = (ByteAt(start + 1), start + 2);
        if (JsonString.EscapeLetters.Contains((byte)letter))
        {
            return at;
        }

        Require(letter is '/' or 'u', start + 1, "invalid escape");
        char first = letter == '/' ? '/' : ReadHex(ref at);
        bool isValid = Rune.TryCreate(first, out Rune character);
        if (!isValid && _input[at..].StartsWith("\\u"u8))
        {
            at += 2;
            isValid = Rune.TryCreate(first, ReadHex(ref at), out character);
        }

        Require(isValid, at, "lone surrogate in a hex escape");
        JsonString.Escape(character, Omit(start, at));
        return at;
    }

    private readonly char ReadHex(ref int at)
    {
        for (int i = 0; i < HexDigits; i++, at++)
        {
            Require(char.IsAsciiHexDigit((char)ByteAt(at)), at, "invalid escape");
        }

        return (char)ushort.Parse(_input.Slice(at - HexDigits, HexDigits), NumberStyles.AllowHexSpecifier);
    }

    private int ReadNumber(int start)
    {
        int at = _input[start] == '-' ? start + 1 : start;
        int point = ByteAt(at) == '0' ? at + 1 : ReadDigits(at);
        int exponent = at = ByteAt(point) == '.' ? ReadDigits(point + 1) : point;
        if (ByteAt(at) is 'e' or 'E')
        {
            at = ReadDigits(ByteAt(at + 1) is '+' or '-' ? at + 2 : at + 1);
        }

        // A short number without a positive exponent is finite.
        bool isKept = _keepsNumbers ? at - start <= JsonNumber.MaxBytes && (at == exponent || _input[exponent + 1] == '-')
            : at == exponent && JsonNumber.IsSurelyCanonical(_input[start..at], isInteger: at == point);
        if (!isKept)
        {
            Require(at - start <= MaxNumberBytes, at, "the number has too many digits");
            double number = JsonNumber.ToDouble(_input[start..at]);
            Require(double.IsFinite(number), at, "number out of range");
            JsonNumber.Write(number, Omit(start, at));
            _budget.Meter(DoubleSteps + at - start);
        }

        return at;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private readonly int ReadDigits(int start)
    {
        int at = start;
        while (ByteAt(at) is >= '0' and <= '9')
        {
            at++;
        }

        Require(at > start, at, "invalid number");
        return at;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private int SkipSpace(int at) => (uint)ByteAt(at) > ' ' ? at : OmitSpace(at);

    private int OmitSpace(int start)
    {
        int at = start;
        while (ByteAt(at) is ' ' or '\n' or '\r' or '\t')
        {
            at++;
        }

        _ = Omit(start, at);
        return at;
    }

    // Copies the input before a range to the output, and leaves the range out.
    private TextBuffer Omit(int start, int end)
    {
        _output ??= _budget.NewText(_input.Length);
        _output.Add(_input[_uncopied..start]);
        _uncopied = end;
        return _output;
    }

    private void MeterUpTo(int at)
    {
        _budget.Meter(1 + ((at - _metered) / BytesPerStep));
        _metered = at;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private readonly int OutputLengthAt(int at) => (_output?.Length ?? 0) + at - _uncopied;

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private readonly int ByteAt(int at) => (uint)at < (uint)_input.Length ? _input[at] : -1;

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private readonly void Require(bool condition, int at, string problem)
    {
        if (!condition)
        {
            throw Invalid(_input[..at], problem);
        }
    }

    private static DocumentException Invalid(ReadOnlySpan<byte> read, string problem) =>
        new($"invalid JSON: {problem} at line {read.Count((byte)'\n') + 1} column {read.Length - read.LastIndexOf((byte)'\n')}");
}
