using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Resp.Protocol;

namespace Holdfast.Resp.Replies;

/// <summary>Writes the result of a function.</summary>
internal static class ResultText
{
    /// <summary>Writes a result, whole. One that a later version of the store gave may hold what can't be written here.</summary>
    /// <param name="writer">Where it is written.</param>
    /// <param name="result">The result.</param>
    /// <param name="beginsWithKey">Whether its first bytes are a key, which is shown as it is called in its database.</param>
    public static void Write(RespWriter writer, ReadOnlySpan<byte> result, bool beginsWithKey = false)
    {
        if (!IsKnown(result))
        {
            writer.Error("ERR unsupported: a node with a newer version executed the command, and this node can't read its result"u8);
            return;
        }

        var reader = new ResultReader(result);
        while (beginsWithKey && reader.TryRead(out ResultNode node))
        {
            if (node.Kind == ResultKind.Bytes)
            {
                writer.Bulk(KeyDatabase.NameOf(node.Bytes));
                beginsWithKey = false;
            }
            else
            {
                Write(writer, node, ref reader);
            }
        }

        if (writer.TryWriteLater(result[^reader.Remaining..], static (nodes, parts) => EncodeInParts(nodes, parts, default)))
        {
            return;
        }

        while (reader.TryRead(out ResultNode node))
        {
            Write(writer, node, ref reader);
        }
    }

    /// <summary>Writes a key and what was taken from it, at whatever depth, as one array.</summary>
    public static void WriteFlat(RespWriter writer, ReadOnlySpan<byte> result)
    {
        int count = 0;
        for (var reader = new ResultReader(result); reader.TryRead(out ResultNode node);)
        {
            count += IsNested(node.Kind) ? 0 : 1;
        }

        if (!IsKnown(result) || !IsNested((ResultKind)result[0]))
        {
            Write(writer, result);
            return;
        }

        writer.Array(count);
        bool isKey = true;
        for (var reader = new ResultReader(result); reader.TryRead(out ResultNode node);)
        {
            if (isKey && node.Kind == ResultKind.Bytes)
            {
                writer.Bulk(KeyDatabase.NameOf(node.Bytes));
                isKey = false;
            }
            else if (!IsNested(node.Kind))
            {
                Write(writer, node, ref reader);
            }
        }
    }

    /// <summary>Writes streams with their entries: in RESP3 a map, in RESP2 an array of pairs.</summary>
    public static void WriteStreams(RespWriter writer, ReadOnlySpan<byte> result)
    {
        if (!IsKnown(result) || !new ResultReader(result).TryRead(out ResultNode streams) || streams.Kind != ResultKind.Array)
        {
            Write(writer, result);
            return;
        }

        writer.Keyed((int)streams.Number);
        WriteKeyed(writer, result[ResultWriter.HeadBytes..]);
    }

    /// <summary>Writes what such an array holds.</summary>
    public static void WriteKeyed(RespWriter writer, ReadOnlySpan<byte> streams)
    {
        if (writer.TryWriteLater(streams, static (nodes, parts) => EncodeInParts(nodes, parts, new Position { StreamNodes = 0 })))
        {
            return;
        }

        var reader = new ResultReader(streams);
        while (reader.TryRead(out _) && reader.TryRead(out ResultNode key))
        {
            writer.Key(KeyDatabase.NameOf(key.Bytes));
            for (long left = 1; left > 0 && reader.TryRead(out ResultNode node); left += (node.Kind == ResultKind.Array ? node.Number : 0) - 1)
            {
                Write(writer, node, ref reader);
            }
        }
    }

    private static IEnumerable<ReadOnlyMemory<byte>> EncodeInParts(ReadOnlyMemory<byte> result, ReplyParts parts, Position position)
    {
        ReadOnlyMemory<byte> longString;
        do
        {
            longString = FillPart(parts, ref result, ref position);
            foreach (ReadOnlyMemory<byte> part in parts.End(longString))
            {
                yield return part;
            }
        }
        while (!result.IsEmpty || !longString.IsEmpty);
    }

    /// <summary>Writes nodes until the part is full, or up to a long string, which it returns.</summary>
    /// <param name="parts">Takes the nodes.</param>
    /// <param name="rest">The nodes that are not written yet.</param>
    /// <param name="position">The state after the previous part.</param>
    private static ReadOnlyMemory<byte> FillPart(ReplyParts parts, ref ReadOnlyMemory<byte> rest, ref Position position)
    {
        var reader = new ResultReader(rest.Span);
        int longBytes = 0;
        while (longBytes == 0 && !parts.IsFull && reader.TryRead(out ResultNode node))
        {
            if (position.StreamNodes == 0 && reader.TryRead(out ResultNode key))
            {
                parts.Writer.Key(KeyDatabase.NameOf(key.Bytes));
                position.StreamNodes = 1;
                continue;
            }

            position.StreamNodes += (node.Kind == ResultKind.Array ? node.Number : 0) - 1;
            bool isPaired = position.PairedNodes > 0;
            if (isPaired && position.PairedNodes-- % 2 == 0)
            {
                parts.Writer.Pair();
            }

            if (node.Kind == ResultKind.Pairs && !isPaired)
            {
                parts.Writer.Pairs((int)node.Number);
                position.PairedNodes = 2 * node.Number;
            }
            else if (node.Kind == ResultKind.Bytes && node.Bytes.Length >= ReplyParts.PartBytes)
            {
                longBytes = node.Bytes.Length;
            }
            else
            {
                Write(parts.Writer, node, ref reader);
            }
        }

        ReadOnlyMemory<byte> read = rest[..^reader.Remaining];
        rest = rest[read.Length..];
        return read[^longBytes..];
    }

    private static bool IsNested(ResultKind kind) => kind is ResultKind.Array or ResultKind.Map or ResultKind.Set or ResultKind.Pairs;

    private static void Write(RespWriter writer, scoped in ResultNode node, scoped ref ResultReader reader)
    {
        switch (node.Kind)
        {
            case ResultKind.Null:
                writer.Null();
                break;
            case ResultKind.Integer:
                writer.Integer(node.Number);
                break;
            case ResultKind.Bytes:
                writer.Bulk(node.Bytes);
                break;
            case ResultKind.Array:
                writer.Array((int)node.Number);
                break;
            case ResultKind.Map:
                writer.Map((int)node.Number);
                break;
            case ResultKind.Double:
                writer.Double(node.Double);
                break;
            case ResultKind.Set:
                writer.Set((int)node.Number);
                break;
            case ResultKind.Pairs:
                WritePairs(writer, ref reader, node.Number);
                break;
            case ResultKind.NullArray:
                writer.NullArray();
                break;
            case ResultKind.Number:
                writer.Number(node.Bytes);
                break;
            case ResultKind.Status:
                writer.Simple(node.Bytes);
                break;
            case ResultKind.Ok:
                writer.Ok();
                break;
            default:
                throw Invariant.Unreachable("every kind of result is written");
        }
    }

    private static void WritePairs(RespWriter writer, ref ResultReader reader, long count)
    {
        writer.Pairs((int)count);
        for (long i = 0; i < count; i++)
        {
            writer.Pair();
            for (int part = 0; part < 2 && reader.TryRead(out ResultNode node); part++)
            {
                Write(writer, node, ref reader);
            }
        }
    }

    private static bool IsKnown(ReadOnlySpan<byte> result)
    {
        var reader = new ResultReader(result);
        while (reader.TryRead(out _))
        {
        }

        return !result.IsEmpty && reader.IsAtEnd;
    }

    /// <summary>How far a result has been encoded.</summary>
    /// <param name="PairedNodes">How many of the next nodes belong to pairs that have begun.</param>
    /// <param name="StreamNodes">How many nodes the current stream is known to have left; null unless the result lists streams.</param>
    private record struct Position(long PairedNodes, long? StreamNodes);
}
