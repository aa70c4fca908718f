using System.Globalization;
using System.IO.Pipelines;
using System.Runtime.CompilerServices;
using System.Text;
using Holdfast.Transfer.Input;
using Holdfast.Transfer.Inventory;

namespace Holdfast.Transfer.Files;

/// <summary>What <c>etcdctl get -w fields</c> writes: a line for each field, such as <c>"Key" : "a"</c>, with texts in quotes as Go has them.</summary>
internal sealed class EtcdFields(UnknownFields unknown)
{
    private const string First = "\"ClusterID\" :";

    private const string Escapes = "abfnrtv\\\"'";
    private const string Escaped = "\a\b\f\n\r\t\v\\\"'";

    /// <summary>Whether a text is that, by its beginning.</summary>
    public static bool IsOne(string head) => head.AsSpan().TrimStart().StartsWith(First, StringComparison.Ordinal);

    /// <exception cref="BadLineException">A line is no field, or the last ones are missing.</exception>
    public async IAsyncEnumerable<KeyRecord> ReadAsync(PipeReader text, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        using StreamReader reader = TextInput.StrictReader(text);
        RawRecord? record = null;
        bool isWhole = false;
        for (long line = 1; await reader.ReadLineAsync(cancellationToken) is { } field; line++)
        {
            if (string.IsNullOrWhiteSpace(field))
            {
                continue;
            }

            (string name, string value) = field.Trim().Split(" : ", 2) is [['"', .., '"'] quoted, var rest]
                ? (quoted[1..^1], rest) : throw new BadLineException(line, "expected a field such as \"Key\" : \"a\"");
            if (name is "Key" or "More" && record is not null)
            {
                yield return record.ToRecord();
                record = null;
            }

            switch (name)
            {
                case "Key":
                    record = new RawRecord(line);
                    record.Set(RecordField.Key, Unquoted(value, line));
                    break;
                case "Value":
                    record?.Set(RecordField.Value, Unquoted(value, line));
                    break;
                case "Lease" when value != "0":
                    unknown.Add("lease", InventoryItem.Deadlines);
                    break;
                case "Count":
                    isWhole = true;
                    break;
            }
        }

        if (!isWhole)
        {
            throw new BadLineException(1, "the file is truncated: it should end with a \"Count\" line");
        }
    }

    private static byte[] Unquoted(string text, long line)
    {
        ReadOnlySpan<char> rest = text is ['"', .., '"'] ? text.AsSpan(1, text.Length - 2) : throw NoText(line);
        var bytes = new List<byte>(rest.Length);
        while (!rest.IsEmpty)
        {
            int plain = rest.IndexOf('\\');
            plain = plain < 0 ? rest.Length : plain;
            bytes.AddRange(Encoding.UTF8.GetBytes(rest[..plain].ToArray()));
            rest = rest[plain..];
            if (!rest.IsEmpty)
            {
                rest = rest[Unescape(rest, bytes, line)..];
            }
        }

        return [.. bytes];
    }

    /// <summary>Adds what an escape stands for; gives its length.</summary>
    private static int Unescape(ReadOnlySpan<char> text, List<byte> bytes, long line)
    {
        char kind = text.Length > 1 ? text[1] : ' ';
        int digits = kind switch { 'x' => 2, 'u' => 4, 'U' => 8, _ => 0 };
        if (digits == 0)
        {
            int simple = Escapes.IndexOf(kind, StringComparison.Ordinal);
            bytes.Add(simple >= 0 ? (byte)Escaped[simple] : throw NoText(line));
            return 2;
        }

        if (text.Length < 2 + digits || !int.TryParse(text.Slice(2, digits), NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out int number)
            || (digits > 2 && !Rune.IsValid(number)))
        {
            throw NoText(line);
        }

        bytes.AddRange(digits == 2 ? [(byte)number] : Encoding.UTF8.GetBytes(new Rune(number).ToString()));
        return 2 + digits;
    }

    private static BadLineException NoText(long line) => new(line, "expected a quoted string with Go-style escapes");
}
