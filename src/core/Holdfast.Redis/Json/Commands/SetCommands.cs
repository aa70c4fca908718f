using System.Text;

namespace Holdfast.Json;

/// <summary>The writes that add, replace or remove values of any kind.</summary>
internal static class SetCommands
{
    private enum Mode : byte
    {
        Always,
        IfAbsent,
        IfPresent,
        Merge,

        /// <summary>As <see cref="Always"/>, but a path that an earlier part of the command may have removed is no error.</summary>
        IfPossible,
    }

    public static void Set(ref JsonCall call) => SetOne(ref call, Mode.Always);

    public static void Merge(ref JsonCall call) => SetOne(ref call, Mode.Merge);

    public static void MSet(ref JsonCall call)
    {
        if (call.ArgumentsLeft != 2 * call.Keys.Length)
        {
            throw call.WrongArity();
        }

        HashSet<IDocumentItems?> seen = [];
        foreach (IDocumentItems? items in call.Keys)
        {
            _ = TrySet(items!, ReadAssignment(ref call), seen.Add(items) ? Mode.Always : Mode.IfPossible, call.Budget);
        }

        call.Result.Writer.Ok();
    }

    public static void Delete(ref JsonCall call)
    {
        JsonPath path = call.NextPath();
        int count = call.Items.Count == 0 ? 0 : path.IsRoot ? 1 : ReplaceAll(call.BeginUpdate(), path, static _ => true, static _ => null);

        // As in Redis, the key goes with the last child of its root.
        if (count > 0 && (path.IsRoot || (call.Find() is { } document && !document.ChildrenOf(document.Root).MoveNext())))
        {
            call.Items.Remove(prefix: default);
        }

        call.Result.Writer.Integer(count);
    }

    public static void Clear(ref JsonCall call)
    {
        (JsonPath path, DocumentUpdate update) = (call.NextPath(), call.BeginUpdate());
        call.Result.Writer.Integer(ReplaceAll(
            update,
            path,
            value => JsonText.KindOf(value) == JsonKind.Number ? JsonNumber.ToDouble(value) != 0 : update.Document.CountOf(value) > 0,
            static value => [.. JsonText.HasChildren(value) ? JsonText.BracketsOf(value) : "0"u8]));
    }

    private static int ReplaceAll(DocumentUpdate update, JsonPath path, Predicate<ReadOnlySpan<byte>> isTarget, Func<byte[], byte[]?> with)
    {
        int count = 0;
        update.Select(path.Steps, isTarget);
        update.Apply(Replace, isOutermostOnly: true);
        return count;

        byte[]? Replace(ValueEditor editor, byte[] value, Target _)
        {
            count++;
            return editor.Replace(value, with(value));
        }
    }

    private static void SetOne(ref JsonCall call, Mode mode)
    {
        Assignment assignment = ReadAssignment(ref call, mode);
        while (call.ArgumentsLeft > 0)
        {
            ReadOnlySpan<byte> word = call.Next();
            mode = mode == Mode.Always && Ascii.EqualsIgnoreCase(word, "nx"u8) ? Mode.IfAbsent
                : mode == Mode.Always && Ascii.EqualsIgnoreCase(word, "xx"u8) ? Mode.IfPresent
                : Ascii.EqualsIgnoreCase(word, "format"u8) ? throw JsonCall.FormatOption()
                : Ascii.EqualsIgnoreCase(word, "fpha"u8) ? throw new DocumentException("Holdfast does not support the FPHA option")
                : throw new DocumentException("syntax error");
        }

        if (TrySet(call.Items, assignment, mode, call.Budget))
        {
            call.Result.Writer.Ok();
        }
        else
        {
            call.Result.Writer.Null();
        }
    }

    private static Assignment ReadAssignment(scoped ref JsonCall call, Mode mode = Mode.Always)
    {
        JsonPath path = call.NextPath();
        ParsedJson? update = path.IsRoot && mode != Mode.Merge ? null : call.NextJson();
        return new Assignment(path, update is { } json ? json.Text : JsonParser.Normalize(call.Next(), call.Budget), update);
    }

    private static bool TrySet(IDocumentItems items, in Assignment assignment, Mode mode, Budget budget)
    {
        (long count, JsonPath path) = (items.Count, assignment.Path);
        if (count > 0 && assignment.Update is { } json)
        {
            var update = new DocumentUpdate(items, budget);
            update.Select(path.Steps, static _ => true);
            bool mayAdd = mode == Mode.IfPossible ? path is { IsDefinite: true, Steps: [.., NamesStep] } : mode != Mode.IfPresent;
            return mode != Mode.IfAbsent && update.Matches > 0
                ? ReplaceMatches(update, json, mode)
                : mayAdd && TryAddMember(update, path, json);
        }

        if (mode == (count > 0 ? Mode.IfAbsent : Mode.IfPresent))
        {
            return false;
        }

        if (count > 1 || (count == 1 && items[0][0] != ItemLayout.Head))
        {
            items.Remove(prefix: default);
        }

        ReadOnlySpan<byte> text = path.IsRoot ? assignment.Text : throw new DocumentException("new objects must be created at the root");
        new DocumentWriter(items, budget).PutRoot(text);
        return true;
    }

    private static bool ReplaceMatches(DocumentUpdate update, ParsedJson json, Mode mode)
    {
        update.Apply(Change, isOutermostOnly: mode != Mode.Merge);
        return true;

        byte[] Change(ValueEditor editor, byte[] value, Target target)
        {
            editor.Document.Budget.Visit(json.Text.Length);
            return mode == Mode.Merge ? editor.Merge(value, json.At(target.Depth)) : editor.Replace(value, json.At(target.Depth));
        }
    }

    private static bool TryAddMember(DocumentUpdate update, JsonPath path, ParsedJson json)
    {
        if (!path.IsDefinite)
        {
            throw new DocumentException("wrong static path");
        }

        if (update.Matches > 0)
        {
            return false;
        }

        byte[] name = path.Steps[^1] is NamesStep last ? last.QuotedNames[0] : throw new DocumentException("array index out of range");
        update.Select(path.Steps.AsMemory(..^1), static value => JsonText.KindOf(value) == JsonKind.Object);
        update.Apply((editor, owner, target) => editor.AddMember(owner, name, json.At(target.Depth + 1)), isOutermostOnly: true);
        return update.LastTarget >= 0;
    }

    /// <summary>A path and its new value.</summary>
    private readonly ref struct Assignment(JsonPath path, ReadOnlySpan<byte> text, ParsedJson? update)
    {
        public JsonPath Path => path;

        public ReadOnlySpan<byte> Text { get; } = text;

        /// <summary>Null if the text replaces the document, which needs no copy of it.</summary>
        public ParsedJson? Update => update;
    }
}
