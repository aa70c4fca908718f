using System.Buffers;
using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;
using System.Text.Unicode;
using Holdfast.Api;
using Holdfast.Client;
using Holdfast.Transfer.Formatting;

namespace Holdfast.Transfer.Files;

/// <summary>
/// Writes CSV with a header. Keys and values that are not text, or that a spreadsheet would run as a formula, are in base64.
/// </summary>
internal sealed partial class CsvRecordWriter(TimeProvider clock) : IRecordWriter
{
    private static readonly SearchValues<byte> Special = SearchValues.Create("\",;\t|\r\n"u8);

    /// <summary>The character that <see cref="CsvRecordReader"/> takes for damage.</summary>
    private static ReadOnlySpan<byte> NoCharacter => [0xEF, 0xBF, 0xBF];

    public void Begin(IBufferWriter<byte> output) => output.Write("key,value,ttl,encoding,key_encoding,expires_at_ms\n"u8);

    public void Write(IBufferWriter<byte> output, ListItem item)
    {
        if (item.Type != KeyType.String)
        {
            throw new TransferException(
                $"the key {PlainText.Quoted(Encoding.UTF8.GetString(item.Key))} holds a {item.Type.Name()}, which CSV cannot represent: "
                + $"export to .jsonl or .resp, or select other keys with --prefix");
        }

        // A row of blanks would pass for an empty one.
        bool isKeyText = IsText(item.Key) && !string.IsNullOrWhiteSpace(Encoding.UTF8.GetString(item.Key));
        bool isValueText = IsText(item.Value);
        WriteField(output, item.Key, isKeyText);
        output.Write(","u8);
        WriteField(output, item.Value, isValueText);
        long? leftMs = (long?)item.TimeToLive?.TotalMilliseconds;
        long? deadlineMs = (item.Received ?? clock.GetUtcNow()).ToUnixTimeMilliseconds() + leftMs;
        Encoding.UTF8.GetBytes(
            string.Create(
                CultureInfo.InvariantCulture, $",{leftMs},{(isValueText ? "" : "base64")},{(isKeyText ? "" : "base64")},{deadlineMs}\n"),
            output);
    }

    public void End(IBufferWriter<byte> output)
    {
    }

    public void Dispose()
    {
    }

    private static bool IsText(ReadOnlySpan<byte> bytes) => Utf8.IsValid(bytes) && bytes.IndexOf(NoCharacter) < 0 && !IsFormula(bytes);

    private static bool IsFormula(ReadOnlySpan<byte> bytes) =>
        !bytes.IsEmpty && !char.IsAsciiLetterOrDigit((char)bytes[0]) && Encoding.UTF8.GetString(bytes) is var text
        && FormulaStart().IsMatch(text) && !PlainNumber().IsMatch(text);

    /// <summary>OWASP's list for CSV injection, with the full-width signs. Spreadsheets may trim blanks first.</summary>
    [GeneratedRegex(@"\A([\t\r\n]|[\s\p{C}]*[-=+@\uFF0D\uFF1D\uFF0B\uFF20])", RegexOptions.NonBacktracking | RegexOptions.ExplicitCapture)]
    private static partial Regex FormulaStart();

    [GeneratedRegex(@"\A *[-+]([0-9]+\.?[0-9]*|\.[0-9]+)([eE][-+]?[0-9]+)?\z", RegexOptions.NonBacktracking | RegexOptions.ExplicitCapture)]
    private static partial Regex PlainNumber();

    private static void WriteField(IBufferWriter<byte> output, ReadOnlySpan<byte> bytes, bool isText)
    {
        if (!isText)
        {
            // Base64 can begin with a plus sign, too. A blank before it makes the cell text, and decoders skip blanks.
            string base64 = Convert.ToBase64String(bytes);
            Encoding.UTF8.GetBytes(base64.StartsWith('+') ? $"\" {base64}\"" : base64, output);
            return;
        }

        // Some programs drop blanks that stand outside of quotes.
        if (bytes.IsEmpty || (bytes[0] != ' ' && bytes[^1] != ' ' && bytes.IndexOfAny(Special) < 0))
        {
            output.Write(bytes);
            return;
        }

        output.Write("\""u8);
        for (int quote = bytes.IndexOf((byte)'"'); quote >= 0; quote = bytes.IndexOf((byte)'"'))
        {
            output.Write(bytes[..(quote + 1)]);
            output.Write("\""u8);
            bytes = bytes[(quote + 1)..];
        }

        output.Write(bytes);
        output.Write("\""u8);
    }
}
