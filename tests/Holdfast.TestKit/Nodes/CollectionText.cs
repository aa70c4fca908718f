using System.Buffers.Binary;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Holdfast.Api;

namespace Holdfast.TestKit.Nodes;

/// <summary>Renders collections as text, so that tests can compare them.</summary>
public static class CollectionText
{
    /// <summary>Adds the elements of a log, or of a part of one.</summary>
    public static void Add(ReadOnlySpan<byte> log, List<string> elements)
    {
        var reader = new EditReader(log);
        while (reader.TryRead(out EditItem item))
        {
            switch (item.Step)
            {
                case EditStep.Insert:
                    Assert.Equal(elements.Count, item.Index);
                    elements.Add(Encoding.UTF8.GetString(item.Value));
                    break;
                case EditStep.Put when reader.Type == KeyType.SortedSet:
                    elements.Add($"{Encoding.UTF8.GetString(item.Name)}:{BinaryPrimitives.ReadDoubleLittleEndian(item.Value).ToString(CultureInfo.InvariantCulture)}");
                    break;
                case EditStep.Put:
                    elements.Add($"{Encoding.UTF8.GetString(item.Name)}:{Encoding.UTF8.GetString(item.Value)}");
                    break;
                case EditStep.Add:
                    Assert.True(StreamItem.TryRead(item, out StreamItem part));
                    elements.Add(TextOf(part));
                    break;
                case EditStep.Deadline:
                    string field = $"{Encoding.UTF8.GetString(item.Name)}:";
                    int at = elements.FindLastIndex(element => element.StartsWith(field, StringComparison.Ordinal));
                    elements[at] += $"@{item.DeadlineMs}";
                    break;
                case EditStep.Resume:
                    Assert.Equal(elements.Count, item.Index);
                    break;
                default:
                    Assert.True(item.Step is EditStep.Clear or EditStep.Enlarge, "a description only adds");
                    break;
            }
        }

        Assert.False(reader.Failed);
    }

    private static string TextOf(in StreamItem item)
    {
        List<string> words = [item.Part.Word(), Encoding.UTF8.GetString(item.Group), Encoding.UTF8.GetString(item.Consumer), $"{item.Id}", $"{item.MaxDeletedId}", $"{item.Count}", $"{item.TimeMs}"];
        for (var fields = new StreamFields(item.Fields); fields.TryRead(out ReadOnlySpan<byte> text);)
        {
            words.Add(Encoding.UTF8.GetString(text));
        }

        return string.Join(':', words.Where(static word => word is not ("" or "0" or "0-0")));
    }

    /// <summary>All elements; of many a few and what stands for all.</summary>
    public static string Of(KeyType type, IEnumerable<string> elements)
    {
        string all = string.Join(' ', type == KeyType.List ? elements : elements.Order(StringComparer.Ordinal));
        return $"{type.Name()} {(all.Length < 200 ? all : $"{all[..100]}… {Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes(all)))}")}";
    }
}
