using System.Text;
using Holdfast.Api;

namespace Holdfast.Json;

/// <summary>The writes that change values of one kind. They return a result for each match, or the last one for a legacy path.</summary>
internal static class UpdateCommands
{
    private delegate (byte[] Value, Outcome Outcome) Update(ValueEditor editor, byte[] value, int depth);

    /// <summary>JSON.NUMINCRBY, JSON.NUMMULTBY and JSON.NUMPOWBY.</summary>
    public static void Calculate(ref JsonCall call)
    {
        (JsonPath path, byte[] operand, Function function) = (call.NextPath(), call.NextJson().Text, call.Command.Function);
        bool isLastOnly = path.IsLegacy && !call.IsResp3;
        Outcome[] outcomes = Run(call, path, JsonKind.Number, isLastOnly, (editor, value, _) =>
        {
            byte[] number = Arithmetic.Calculate(function, value, operand, editor.Document.Budget);
            return (number, new Outcome(Text: number));
        });
        if (isLastOnly || call.IsResp3)
        {
            Reply(call.Result, outcomes, isLastOnly, areNumbers: call.IsResp3);
            return;
        }

        int start = call.Result.Begin(ResultKind.Bytes);
        call.Result.Buffer.Add((byte)'[');
        foreach (Outcome outcome in outcomes)
        {
            call.Result.Buffer.AddChild(default, outcome.Text ?? "null"u8);
        }

        call.Result.Buffer.Add((byte)']');
        call.Result.EndBytes(start);
    }

    public static void Toggle(ref JsonCall call)
    {
        JsonPath path = call.NextPath();
        RunAndReply(call, path, JsonKind.Boolean, (_, value, _) =>
        {
            byte[] toggled = [.. value[0] == 't' ? "false"u8 : "true"u8];
            return (toggled, path.IsLegacy ? new Outcome(Text: toggled) : new Outcome(value[0] == 't' ? 0 : 1));
        });
    }

    public static void StrAppend(ref JsonCall call)
    {
        (JsonPath path, byte[] suffix) = (call.ArgumentsLeft > 1 ? call.NextPath() : JsonPath.LegacyRoot, call.NextJson().Text);
        RunAndReply(call, path, JsonKind.String, (editor, value, _) =>
        {
            TextBuffer text = editor.Document.Budget.NewText(value.Length + suffix.Length - 2);
            text.Add(value.AsSpan(..^1));
            text.Add(suffix[0] == '"' ? suffix.AsSpan(1) : throw InspectCommands.WrongKind(JsonKind.String, suffix));
            byte[] joined = text.Finish();
            return (joined, new Outcome(JsonString.Unquote(joined, editor.Document.Budget).Length));
        });
    }

    /// <summary>JSON.ARRINSERT and JSON.ARRAPPEND.</summary>
    public static void ArrInsert(ref JsonCall call)
    {
        JsonPath path = call.NextPath();
        long? index = call.Command.Function == Function.JsonArrInsert ? call.NextInteger() : null;
        (byte[][] texts, int deepest) = (new byte[call.ArgumentsLeft][], 0);
        for (int i = 0; i < texts.Length; i++)
        {
            ParsedJson json = call.NextJson();
            (texts[i], deepest) = (json.Text, Math.Max(deepest, json.Depth));
        }

        RunAndReply(call, path, JsonKind.Array, (editor, array, depth) =>
        {
            int count = editor.Document.CountOf(array);
            return index < -count || index > count ? throw new DocumentException("index out of bounds")
                : depth + 1 + deepest > JsonText.MaxDepth ? throw DocumentException.TooDeep()
                : (editor.Insert(array, PathMatcher.Clamp(index ?? count, count), texts), new Outcome(count + texts.Length));
        });
    }

    public static void ArrPop(ref JsonCall call)
    {
        JsonPath path = call.NextPath();
        bool isFormat = call.ArgumentsLeft > 0 && Ascii.EqualsIgnoreCase(path.Original, "format");
        long wanted = isFormat ? throw JsonCall.FormatOption() : call.NextInteger(otherwise: -1);
        RunAndReply(call, path, JsonKind.Array, (editor, array, _) =>
        {
            int index = NearestIndex(wanted, editor.Document.CountOf(array));
            byte[]? popped = index < 0 ? null : editor.Document.TextOf(editor.ChildAt(array, index).Value);
            return (index < 0 ? array : editor.Remove(array, index, count: 1), new Outcome(Text: popped));
        });
    }

    public static void ArrTrim(ref JsonCall call)
    {
        (JsonPath path, long start, long stop) = (call.NextPath(), call.NextInteger(), call.NextInteger());
        RunAndReply(call, path, JsonKind.Array, (editor, array, _) =>
        {
            int count = editor.Document.CountOf(array);
            int end = NearestIndex(stop, count) + 1;
            int first = Math.Min(PathMatcher.Clamp(start, count), end);
            return (editor.Remove(editor.Remove(array, end, count - end), 0, first), new Outcome(end - first));
        });
    }

    // -1 for an empty array.
    private static int NearestIndex(long index, int count) => Math.Min(PathMatcher.Clamp(index, count), count - 1);

    private static void RunAndReply(in JsonCall call, JsonPath path, JsonKind kind, Update change) =>
        Reply(call.Result, Run(call, path, kind, path.IsLegacy, change), path.IsLegacy, areNumbers: false);

    private static Outcome[] Run(in JsonCall call, JsonPath path, JsonKind kind, bool isLastOnly, Update change)
    {
        DocumentUpdate update = call.BeginUpdate();
        update.ResizesTargets = kind == JsonKind.Array;
        update.Select(path.Steps, value => JsonText.KindOf(value) == kind);
        if (isLastOnly && update.LastTarget < 0)
        {
            // Clients match these texts of Redis.
            throw JsonCall.NoSuchPath(call.Command.Function == Function.JsonArrAppend ? path.Original : path.Text, kind switch
            {
                JsonKind.Number => "does not contains a number",
                JsonKind.Boolean => "not a bool",
                JsonKind.String => "not a string",
                _ => "not an array",
            });
        }

        var outcomes = new Outcome[update.Matches];
        update.Apply(Change, isOutermostOnly: false);
        return isLastOnly ? [outcomes[update.LastTarget]] : outcomes;

        byte[] Change(ValueEditor editor, byte[] value, Target target)
        {
            (byte[] changed, outcomes[target.Number]) =
                JsonText.KindOf(value) == kind ? change(editor, value, target.Depth) : throw DocumentException.Damaged();
            return changed;
        }
    }

    private static void Reply(JsonResult result, Outcome[] outcomes, bool isLastOnly, bool areNumbers)
    {
        if (!isLastOnly)
        {
            result.Writer.Array(outcomes.Length);
        }

        foreach (Outcome outcome in outcomes)
        {
            switch (outcome)
            {
                case { Integer: { } integer }:
                    result.Writer.Integer(integer);
                    break;
                case { Text: null }:
                    result.Writer.Null();
                    break;
                case { Text: var text } when areNumbers:
                    result.Number(text);
                    break;
                default:
                    result.Bytes(outcome.Text);
                    break;
            }
        }
    }

    private readonly record struct Outcome(int? Integer = null, byte[]? Text = null);
}
