using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using Holdfast.Primitives;
using Holdfast.Transfer.Files;

namespace Holdfast.Transfer.Tests.Files;

/// <summary>A file of random records in one of the forms that people have them in, laid out at random, and the records that it holds.</summary>
internal sealed class RecordFile
{
    // Every sign that means something in one of the forms, and characters of one to four bytes. No word is a field's name.
    private static readonly string[] Signs =
        ["x", "Z", "0", " ", "  ", "\"", "\"\"", "'", ",", ";", "\t", "|", "\n", "\r", "\r\n", "\\", "{", "}", "[", "]", ":", "//", "/*", "*/", "#", "=",
            "\0", "\u0001", "é", "€", "\u2028", "\uFEFF", "𝄞"];

    private static readonly string[] LineEnds = ["\n", "\r\n", "\r"];

    private static readonly Encoding[] Encodings =
    [
        new UTF8Encoding(encoderShouldEmitUTF8Identifier: false), new UTF8Encoding(encoderShouldEmitUTF8Identifier: true),
        Encoding.Unicode, Encoding.BigEndianUnicode, Encoding.UTF32,
    ];

    private readonly StringBuilder _text = new();
    private readonly SeededRandom _random;
    private readonly string _lineEnd;

    private RecordFile(SeededRandom random) => (_random, _lineEnd) = (random, LineEnds[random.Next(LineEnds.Length)]);

    /// <summary>What an import of the file gives.</summary>
    public List<KeyRecord> Records { get; } = [];

    public static RecordFile Random(SeededRandom random)
    {
        var file = new RecordFile(random);
        int count = random.Next(5);
        switch (random.Next(4))
        {
            case 0:
                file.WriteLines(count);
                break;
            case 1:
                file.WriteList('[', ']', count, file.WriteObject);
                break;
            case 2:
                file.WriteList('{', '}', count, file.WriteMember);
                break;
            default:
                file.WriteCsv(count);
                break;
        }

        return file;
    }

    /// <summary>A text of random signs, at least so many.</summary>
    public static string Text(SeededRandom random, int min) =>
        string.Concat(Enumerable.Range(0, random.Next(min, 8)).Select(_ => Signs[random.Next(Signs.Length)]));

    public byte[] ToBytes(SeededRandom random)
    {
        Encoding encoding = Encodings[random.Next(Encodings.Length)];
        return [.. encoding.GetPreamble(), .. encoding.GetBytes(_text.ToString())];
    }

    private void WriteLines(int count)
    {
        for (int i = 0; i < count; i++)
        {
            WriteGap();
            WriteObject();
            _text.Append(_random.Next(4) switch { 0 => ",", 1 => " // x", _ => string.Empty }).Append(_lineEnd);
        }
    }

    private void WriteList(char begin, char end, int count, Action writeItem)
    {
        WriteGap();
        _text.Append(begin);
        for (int i = 0; i < count; i++)
        {
            WriteGap();
            writeItem();
            WriteGap();
            _text.Append(i < count - 1 || _random.Chance(0.2) ? "," : string.Empty);
        }

        WriteGap();
        _text.Append(end);
        WriteGap();
    }

    private void WriteObject()
    {
        KeyRecord record = Next(_random.Chance(0.3) ? TimeSpan.FromMilliseconds(_random.Next(1, 100_000)) : null);
        string[] members =
        [
            $"\"{Cased("key")}\": {Quoted(record.Key)}", $"\"{Cased("value")}\" :{Quoted(record.Value)}",
            .. record.TimeToLive is { } time ? [$"\"{Cased("ttl")}\":{time.TotalMilliseconds}"] : Array.Empty<string>(),
        ];
        string blank = _random.Chance(0.3) ? _lineEnd : string.Empty;
        _text.Append('{').Append(blank).AppendJoin("," + blank, _random.Chance(0.5) ? members : members.Reverse()).Append('}');
    }

    private void WriteMember()
    {
        KeyRecord record = Next(timeToLive: null);
        _text.Append(Quoted(record.Key)).Append(_random.Chance(0.2) ? " :" : ":");
        WriteGap();
        _text.Append(Quoted(record.Value));
    }

    private void WriteCsv(int count)
    {
        char separator = ",;\t|"[_random.Next(4)];
        _text.Append(_random.Chance(0.2) ? _lineEnd : string.Empty).Append(Cased("key")).Append(separator).Append(Cased("value")).Append(_lineEnd);
        for (int i = 0; i < count; i++)
        {
            KeyRecord record = Next(timeToLive: null, start: "x"); // A row of blanks is an empty one.
            _text.Append(Field(record.Key)).Append(separator).Append(Field(record.Value)).Append(_lineEnd);
            _text.Append(_random.Chance(0.2) ? _lineEnd : string.Empty);
        }
    }

    /// <summary>A record that stands where the text ends now.</summary>
    private KeyRecord Next(TimeSpan? timeToLive, string start = "")
    {
        string before = _text.ToString();
        int line = 1 + before.Count(c => c is '\n' or '\r') - before.AsSpan().Count("\r\n");
        var record = new KeyRecord(Encoding.UTF8.GetBytes(start + Text(_random, 1)), Encoding.UTF8.GetBytes(Text(_random, 0)), timeToLive, line);
        Records.Add(record);
        return record;
    }

    /// <summary>What may stand between the parts of JSON.</summary>
    private void WriteGap() => _text.Append(_random.Next(12) switch
    {
        0 => " ",
        1 => "\t" + _lineEnd,
        2 => "/* \" */",
        3 => "// [" + _lineEnd,
        _ => string.Empty,
    });

    private string Cased(string name) => _random.Next(3) switch { 0 => name.ToUpperInvariant(), 1 => char.ToUpperInvariant(name[0]) + name[1..], _ => name };

    private string Quoted(byte[] text) =>
        $"\"{JsonEncodedText.Encode(text, _random.Chance(0.5) ? JavaScriptEncoder.UnsafeRelaxedJsonEscaping : JavaScriptEncoder.Default)}\"";

    private string Field(byte[] bytes)
    {
        string text = Encoding.UTF8.GetString(bytes);
        return text.All(char.IsAsciiLetterOrDigit) && _random.Chance(0.5) ? text : $"\"{text.Replace("\"", "\"\"", StringComparison.Ordinal)}\"";
    }
}
