using System.Buffers;
using System.Text;
using System.Text.Json;
using Holdfast.Api;
using Holdfast.Client;
using Holdfast.Redis;
using Holdfast.Transfer.Formatting;

namespace Holdfast.Cli.Output;

/// <summary>A page of a collection as text: one line per element, with tabs between the parts of an element.</summary>
internal static class CollectionText
{
    public static byte[] Of(ListItem page)
    {
        CollectionType type = page.Type.Collection();
        if (type is not (ElementType or { Number: KeyType.Stream }))
        {
            var output = new ArrayBufferWriter<byte>();
            using var json = new Utf8JsonWriter(output, JsonOutput.Readable);
            CollectionJson.WriteForm(json, page);
            json.Flush();
            return [.. output.WrittenSpan, (byte)'\n'];
        }

        var text = new StringBuilder();
        for (var reader = new EditReader(page.Value); reader.TryRead(out EditItem step);)
        {
            if (type is not ElementType elements)
            {
                AppendEntry(text, step);
            }
            else if (ElementType.IsElement(step))
            {
                text.Append(PlainText.Of(ElementType.ElementOf(step)));
                text.Append(!elements.HasValues ? "\n"
                    : $"\t{(elements.HasScores ? SortedSetType.ScoreOf(step.Value) : PlainText.Of(step.Value))}\n");
            }
        }

        return Encoding.UTF8.GetBytes(text.ToString());
    }

    private static void AppendEntry(StringBuilder text, scoped in EditItem step)
    {
        if (StreamItem.TryRead(step, out StreamItem item) && item.Part == StreamPart.Entry)
        {
            text.Append(item.Id.ToString());
            for (var fields = new StreamFields(item.Fields); fields.TryRead(out ReadOnlySpan<byte> field);)
            {
                text.Append('\t').Append(PlainText.Of(field));
            }

            text.Append('\n');
        }
    }
}
