using System.Text;
using Holdfast.Api;

namespace Holdfast.Json;

/// <summary>JSON.GET and JSON.MGET, which return text.</summary>
internal static class GetCommands
{
    // Parsed paths take far more memory than their text.
    private const int MaxPathsBytes = 256 << 10;

    public static void Get(ref JsonCall call)
    {
        List<JsonPath> paths = ReadArguments(ref call, out Spacing spacing);
        if (call.Find() is not { } document)
        {
            call.Result.Writer.Null();
            return;
        }

        int start = call.Result.Begin(ResultKind.Bytes);
        TextBuffer text = call.Result.Buffer;
        if (paths.Count > 1)
        {
            WriteByPath(document, paths, text);
        }
        else if ((paths is [var given] ? given : JsonPath.LegacyRoot) is var path && !TryWrite(document, path, path.IsLegacy, text))
        {
            throw JsonCall.NoSuchPath(path.Text);
        }

        if (!spacing.IsNone)
        {
            byte[] compact = text.Written[start..].ToArray();
            text.Length = start;
            JsonText.Format(compact, spacing, text, call.Budget);
        }

        call.Result.EndBytes(start);
    }

    public static void MGet(ref JsonCall call)
    {
        (JsonPath path, JsonResult result) = (call.NextPath(), call.Result);
        result.Writer.Array(call.Keys.Length);
        foreach (IDocumentItems? items in call.Keys)
        {
            (int before, int start) = (result.Buffer.Length, result.Begin(ResultKind.Bytes));
            if (items?.Count > 0 && TryWrite(new Document(items, call.Budget), path, path.IsLegacy, result.Buffer))
            {
                result.EndBytes(start);
            }
            else
            {
                result.Buffer.Length = before;
                result.Writer.Null();
            }
        }
    }

    private static List<JsonPath> ReadArguments(scoped ref JsonCall call, out Spacing spacing)
    {
        List<JsonPath> paths = [];
        spacing = default;
        for (int bytes = 0; call.ArgumentsLeft > 0;)
        {
            ReadOnlySpan<byte> word = call.Next();
            if (Ascii.EqualsIgnoreCase(word, "indent"u8))
            {
                spacing.Indent = call.Next();
            }
            else if (Ascii.EqualsIgnoreCase(word, "newline"u8))
            {
                spacing.Newline = call.Next();
            }
            else if (Ascii.EqualsIgnoreCase(word, "space"u8))
            {
                spacing.Space = call.Next();
            }
            else if (!Ascii.EqualsIgnoreCase(word, "noescape"u8))
            {
                paths.Add(Ascii.EqualsIgnoreCase(word, "format"u8) ? throw JsonCall.FormatOption()
                    : (bytes += word.Length) > MaxPathsBytes ? throw DocumentException.TooLarge("list of paths", MaxPathsBytes)
                    : call.PathOf(word));
            }
        }

        return paths;
    }

    private static void WriteByPath(Document document, List<JsonPath> paths, TextBuffer text)
    {
        bool areLegacy = paths.TrueForAll(static path => path.IsLegacy);
        text.Add((byte)'{');
        foreach (JsonPath path in paths.DistinctBy(static path => path.Original))
        {
            text.BeginChild(JsonString.Quote(Encoding.UTF8.GetBytes(path.Original)));
            if (!TryWrite(document, path, areLegacy, text))
            {
                throw JsonCall.NoSuchPath(path.Original);
            }
        }

        text.Add((byte)'}');
    }

    // Writes an array of all matches, or only the first match. False if that is missing.
    private static bool TryWrite(Document document, JsonPath path, bool isFirstOnly, TextBuffer text)
    {
        text.Add(isFirstOnly ? default : "["u8);
        text.Expect(path.IsRoot ? Math.Min(document.TextBytes, document.Budget.MaxDocumentBytes) : 0);
        int start = text.Length;
        new PathMatcher(document).Match(path.Steps, (value, _) =>
        {
            text.Add(text.Length > start ? ","u8 : default);
            document.WriteText(value, text);
            return !isFirstOnly;
        });
        text.Add(isFirstOnly ? default : "]"u8);
        return text.Length > start;
    }
}
