using System.Buffers;
using System.Buffers.Binary;
using System.Globalization;
using System.Text;
using System.Text.Json;
using Holdfast.Api;
using Holdfast.Client;
using Holdfast.Transfer.Formatting;

namespace Holdfast.Cli.Output;

/// <summary>What was done to a list, set, sorted set, hash or stream.</summary>
internal static class EditText
{
    /// <summary>One line, such as <c>list insert 0 a; remove 5 1</c>. An event that says nothing was done gave the key another deadline.</summary>
    public static string Of(WatchEvent told)
    {
        var text = new StringBuilder(told.Type.Name());
        string separator = " ";
        foreach (WatchEdit edit in told.Edits)
        {
            text.Append(separator).Append(Of(edit, told.Type));
            separator = "; ";
        }

        return text.ToString();
    }

    /// <summary>Writes the members that HTTP has, too.</summary>
    public static void Write(Utf8JsonWriter json, WatchEvent told)
    {
        var log = new ArrayBufferWriter<byte>();
        EditLog.Begin(told.Type, log);
        foreach (WatchEdit edit in told.Edits)
        {
            EditLog.Add(new EditItem { Step = edit.Step, Index = edit.Index, Count = edit.Count, Name = edit.Name.Span, Value = edit.Value.Span }, log);
        }

        EditJson.Write(json, log.WrittenSpan);
    }

    private static string Of(WatchEdit edit, KeyType type) => edit.Step switch
    {
        EditStep.Untold => "…",
        EditStep.Add or EditStep.Put when type == KeyType.Stream => $"{edit.Step.Word()} {NameOf(edit.ToStreamItem())} {ValueOf(edit.ToStreamItem())}".TrimEnd(),
        EditStep.Take or EditStep.Trim when type == KeyType.Stream => $"{edit.Step.Word()} {NameOf(edit.ToStreamItem())}",
        EditStep.Insert or EditStep.Set => string.Create(CultureInfo.InvariantCulture, $"{edit.Step.Word()} {edit.Index} {PlainText.Of(edit.Value.Span)}"),
        EditStep.Remove => string.Create(CultureInfo.InvariantCulture, $"{edit.Step.Word()} {edit.Index} {edit.Count}"),
        EditStep.Put when type == KeyType.SortedSet => string.Create(
            CultureInfo.InvariantCulture, $"{edit.Step.Word()} {PlainText.Of(edit.Name.Span)} {BinaryPrimitives.ReadDoubleLittleEndian(edit.Value.Span)}"),
        EditStep.Put when type == KeyType.Hash => $"{edit.Step.Word()} {PlainText.Of(edit.Name.Span)} {PlainText.Of(edit.Value.Span)}",
        EditStep.Deadline => string.Create(
            CultureInfo.InvariantCulture, $"deadline {PlainText.Of(edit.Name.Span)} {edit.Deadline:yyyy-MM-dd'T'HH:mm:ss.fff'Z'}"),
        EditStep.Put or EditStep.Take or EditStep.Persist or EditStep.Expire => $"{edit.Step.Word()} {PlainText.Of(edit.Name.Span)}",
        _ => edit.Step.Word(),
    };

    private static string NameOf(in StreamItem item) => item.Part.Word() + item.Part switch
    {
        StreamPart.Entry => $" {item.Id}",
        StreamPart.Group => $" {PlainText.Of(item.Group)}",
        StreamPart.Consumer or StreamPart.Produced => $" {PlainText.Of(item.Group)} {PlainText.Of(item.Consumer)}",
        StreamPart.Pending => $" {PlainText.Of(item.Group)} {item.Id}",
        _ => "",
    };

    private static string ValueOf(in StreamItem item)
    {
        List<string> words = item.Part switch
        {
            StreamPart.Counters or StreamPart.Group or StreamPart.Produced => [item.Id.ToString()],
            StreamPart.Pending => [PlainText.Of(item.Consumer)],
            _ => [],
        };
        for (var fields = new StreamFields(item.Fields); fields.TryRead(out ReadOnlySpan<byte> text);)
        {
            words.Add(PlainText.Of(text));
        }

        return string.Join(' ', words);
    }
}
