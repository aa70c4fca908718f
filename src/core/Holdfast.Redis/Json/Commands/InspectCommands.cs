using System.Text;
using Holdfast.Api;

namespace Holdfast.Json;

/// <summary>
/// The reads that return something about each match, or about the first match of a legacy path. In Redis, each has its own way to report
/// an absent key or path.
/// </summary>
internal static class InspectCommands
{
    private delegate void Inspection(Document document, ReadOnlySpan<byte> value, JsonResult result);

    public static void Type(ref JsonCall call)
    {
        if (call.IsResp3)
        {
            call.Result.Writer.Array(1);
        }

        Inspect(call.NextPath(), call, default, static (_, value, result) => result.Bytes(Encoding.ASCII.GetBytes(TypeNameOf(value))));
    }

    public static void StrLen(ref JsonCall call)
    {
        JsonPath path = NextPathOfPresentKey(ref call);
        Inspect(path, call, new Rules(JsonKind.String, RequiredPath: path.Text),
            static (document, value, result) => result.Writer.Integer(JsonString.Unquote(value, document.Budget).Length));
    }

    public static void ArrLen(ref JsonCall call)
    {
        JsonPath path = NextPathOfPresentKey(ref call);
        Inspect(path, call, new Rules(JsonKind.Array, RequiredPath: path.Original, Mismatch: "not an array"), WriteCount);
    }

    public static void ObjLen(ref JsonCall call)
    {
        JsonPath path = call.NextPath();
        if (!path.IsLegacy && call.Items.Count == 0)
        {
            throw JsonCall.NoSuchPath(path.Text, "not an object");
        }

        Inspect(path, call, new Rules(JsonKind.Object), WriteCount);
    }

    public static void ObjKeys(ref JsonCall call) =>
        Inspect(NextPathOfPresentKey(ref call), call, new Rules(JsonKind.Object, Mismatch: "not an object"), WriteNames);

    public static void ArrIndex(ref JsonCall call)
    {
        (JsonPath path, byte[] sought) = (call.NextPath(), call.NextJson().Text);
        (long start, long stop) = (call.NextInteger(otherwise: 0), call.NextInteger(otherwise: 0));
        if (call.Items.Count == 0)
        {
            throw JsonCall.NoSuchPath(path.Original);
        }

        Inspect(path, call, new Rules(JsonKind.Array, RequiredPath: path.Text), (document, array, result) =>
        {
            Children element = document.ChildrenOf(array);
            int count = element.Count();
            int end = stop == 0 ? count : PathMatcher.Clamp(stop, count);
            int index = Math.Min(PathMatcher.Clamp(start, count), Math.Max(0, count - 1));
            while (index < end && element.MoveTo(index) && !document.AreEqual(element.Value, sought))
            {
                index++;
            }

            result.Writer.Integer(index < end ? index : -1);
        });
    }

    public static void Resp(ref JsonCall call)
    {
        JsonPath path = call.NextPath();
        Inspect(path, call, new Rules(RequiredPath: path.Text), static (document, value, result) => WriteTree(document, value, result, 0));
    }

    /// <summary>JSON.DEBUG MEMORY, which returns the length of the text.</summary>
    public static void Memory(ref JsonCall call)
    {
        JsonPath path = call.NextPath();
        if (call.Items.Count > 0)
        {
            Inspect(path, call, new Rules(RequiredPath: path.Text), (document, value, result) =>
            {
                int bytes = path.IsRoot ? 0 : document.TextOf(value).Length;
                document.Budget.Visit(bytes);
                result.Writer.Integer(path.IsRoot ? document.TextBytes : bytes);
            });
        }
        else if (path.IsLegacy)
        {
            call.Result.Writer.Integer(0);
        }
        else
        {
            call.Result.Writer.Array(0);
        }
    }

    public static DocumentException WrongKind(JsonKind expected, ReadOnlySpan<byte> found) =>
        new($"WRONGTYPE wrong type of path value - expected {expected.ToString().ToLowerInvariant()} but found {TypeNameOf(found)}");

    private static string TypeNameOf(ReadOnlySpan<byte> value) => JsonText.KindOf(value) is var kind
        && kind == JsonKind.Number && JsonNumber.IsInteger(value) ? "integer" : kind.ToString().ToLowerInvariant();

    private static JsonPath NextPathOfPresentKey(ref JsonCall call) =>
        call.NextPath() is var path && (path.IsLegacy || call.Items.Count > 0) ? path : throw JsonCall.NoSuchKey();

    private static void Inspect(JsonPath path, in JsonCall call, Rules rules, Inspection inspection)
    {
        JsonResult result = call.Result;
        if (call.Find() is not { } document)
        {
            result.Writer.Null();
            return;
        }

        (int start, int count) = (path.IsLegacy ? 0 : result.Begin(ResultKind.Array), 0);
        new PathMatcher(document).Match(path.Steps, (value, _) =>
        {
            count++;
            if (rules.Kind is not { } kind || kind == JsonText.KindOf(value))
            {
                inspection(document, value, result);
            }
            else if (path.IsLegacy)
            {
                throw rules.Mismatch is null
                    ? WrongKind(kind, value)
                    : JsonCall.NoSuchPath(rules.RequiredPath ?? path.Text, rules.Mismatch);
            }
            else
            {
                result.Writer.Null();
            }

            return !path.IsLegacy;
        });
        if (!path.IsLegacy)
        {
            result.EndArray(start, count);
        }
        else if (count == 0 && rules.RequiredPath is { } missing)
        {
            throw JsonCall.NoSuchPath(missing);
        }
        else if (count == 0)
        {
            result.Writer.Null();
        }
    }

    private static void WriteCount(Document document, ReadOnlySpan<byte> value, JsonResult result) =>
        result.Writer.Integer(document.CountOf(value));

    private static void WriteNames(Document document, ReadOnlySpan<byte> value, JsonResult result)
    {
        result.Writer.Array(document.CountOf(value));
        for (Children member = document.ChildrenOf(value); member.MoveNext();)
        {
            result.Bytes(JsonString.Unquote(member.Name, document.Budget));
        }
    }

    private static void WriteTree(Document document, ReadOnlySpan<byte> value, JsonResult result, int depth)
    {
        switch (JsonText.KindOf(value))
        {
            case JsonKind.Null:
                result.Writer.Null();
                break;
            case JsonKind.Boolean:
                result.Writer.Status(value);
                break;
            case JsonKind.Number:
                result.Number(value);
                break;
            case JsonKind.String:
                result.Bytes(JsonString.Unquote(value, document.Budget));
                break;
            case var kind:
                result.Writer.Array(1 + (document.CountOf(value) * (kind == JsonKind.Object ? 2 : 1)));
                result.Writer.Status(JsonText.BracketsOf(value)[..1]);
                for (Children child = document.ChildrenOf(value); child.MoveNext();)
                {
                    if (kind == JsonKind.Object)
                    {
                        WriteTree(document, child.Name, result, depth);
                    }

                    WriteTree(document, child.Value, result, Document.Below(depth));
                }

                break;
        }
    }

    /// <param name="Kind">The kind of value that the command inspects; null for all.</param>
    /// <param name="RequiredPath">If a legacy path without a match is an error, its spelling in that error.</param>
    /// <param name="Mismatch">The error's end if a legacy path matches another kind; null for <c>WRONGTYPE</c>.</param>
    private readonly record struct Rules(JsonKind? Kind = null, string? RequiredPath = null, string? Mismatch = null);
}
