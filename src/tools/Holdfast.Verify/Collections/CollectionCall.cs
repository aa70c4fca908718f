using System.Buffers;
using System.Globalization;
using System.Text;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Verify;

/// <summary>A function on collections, and what it is given. Keys and arguments are bytes, one to a character.</summary>
/// <param name="Function">The function.</param>
/// <param name="Keys">Its keys.</param>
/// <param name="Arguments">Its other arguments.</param>
public sealed record CollectionCall(Function Function, IReadOnlyList<string> Keys, IReadOnlyList<string> Arguments)
{
    /// <summary>The call as a request has it.</summary>
    internal byte[] ToBody()
    {
        byte[][] all = [.. Keys.Concat(Arguments).Select(Encoding.Latin1.GetBytes)];
        byte[] body = new byte[CallBody.HeaderBytes + all.Sum(argument => CallBodyWriter.SizeOf(argument))];
        var writer = new CallBodyWriter(body, Function, Keys.Count, all.Length);
        foreach (byte[] argument in all)
        {
            writer.Add(argument);
        }

        return body;
    }

    /// <summary>A result as text. What has no order in itself is put into one.</summary>
    internal static string TextOf(string payload)
    {
        var reader = new ResultReader(Encoding.Latin1.GetBytes(payload));
        return TextOf(ref reader);
    }

    /// <summary>As <see cref="TextOf(string)"/>, of a set.</summary>
    internal static string TextOfSet(IEnumerable<string> members) => $"{{{string.Join(", ", members.Order(StringComparer.Ordinal))}}}";

    /// <inheritdoc/>
    public override string ToString()
    {
        string arguments = string.Join(' ', Arguments.Take(6));
        return $"{Function} {string.Join(' ', Keys)} {arguments}{(Arguments.Count > 6 ? $" ... ({Arguments.Count})" : "")}".TrimEnd();
    }

    private static string TextOf(ref ResultReader reader)
    {
        bool isRead = reader.TryRead(out ResultNode node);
        Invariant.Require(isRead, "a result is whole");
        return node.Kind switch
        {
            ResultKind.Integer => node.Number.ToString(CultureInfo.InvariantCulture),
            ResultKind.Double => node.Double.ToString("R", CultureInfo.InvariantCulture),
            ResultKind.Bytes or ResultKind.Number => Encoding.Latin1.GetString(node.Bytes),
            ResultKind.Array => $"[{string.Join(", ", Read(ref reader, node.Number, pairs: false))}]",
            ResultKind.Pairs => $"[{string.Join(", ", Read(ref reader, node.Number, pairs: true))}]",
            ResultKind.Set => TextOfSet(Read(ref reader, node.Number, pairs: false)),
            ResultKind.Map => TextOfSet(Read(ref reader, node.Number, pairs: true)),
            ResultKind.Ok => "ok",
            _ => CollectionModel.Nothing,
        };
    }

    private static string[] Read(ref ResultReader reader, long count, bool pairs)
    {
        string[] items = new string[count];
        for (int i = 0; i < items.Length; i++)
        {
            items[i] = TextOf(ref reader);
            items[i] += pairs ? $"={TextOf(ref reader)}" : "";
        }

        return items;
    }
}
