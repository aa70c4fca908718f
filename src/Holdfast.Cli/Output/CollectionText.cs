using System.Text;
using Holdfast.Api;
using Holdfast.Client;
using Holdfast.Transfer.Files;
using Holdfast.Transfer.Formatting;

namespace Holdfast.Cli.Output;

/// <summary>A page of a collection as text: one line per element, with tabs between the parts of an element.</summary>
internal static class CollectionText
{
    public static byte[] Of(ListItem page)
    {
        var text = new StringBuilder();
        for (var reader = new EditReader(page.Value); reader.TryRead(out EditItem step);)
        {
            if (page.Type == KeyType.Stream)
            {
                AppendEntry(text, step);
            }
            else if (step.Step is EditStep.Insert or EditStep.Put)
            {
                text.Append(page.Type switch
                {
                    KeyType.List => PlainText.Of(step.Value),
                    KeyType.Set => PlainText.Of(step.Name),
                    KeyType.Hash => $"{PlainText.Of(step.Name)}\t{PlainText.Of(step.Value)}",
                    _ => $"{PlainText.Of(step.Name)}\t{RespRecordWriter.ScoreOf(step.Value)}",
                }).Append('\n');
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
