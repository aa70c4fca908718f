using System.Buffers;
using System.Text;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Resp.Clients;
using Holdfast.Resp.Protocol;
using Holdfast.Search;

namespace Holdfast.Resp.Search;

/// <summary>A cursor as its client names it.</summary>
internal sealed record CursorName(long Id, string User, byte[] Index);

/// <summary>The next page of another node's cursor, with the index that the user must still be allowed to read.</summary>
internal sealed record RemotePage(CatalogEntry Index, CursorMove Move, byte[] Rows);

/// <summary>
/// Reads a cursor that another node holds, with two broadcasts (docs/adr/0064). The first gets the page, and the second moves the cursor,
/// so a refused read loses no rows. Only the holder replies.
/// </summary>
internal static class RemoteCursors
{
    // The holder encodes a page on its event loop. A longer one is cut short, and the cursor stays open.
    private const int MaxPageBytes = 1 << 20;

    /// <summary>The reply is a <see cref="RemotePage"/>, or empty if no node has the cursor.</summary>
    public static Request Peek(CursorName name, int count, bool isResp3) =>
        Encode(NodeRequestKind.PeekCursor, name, [count, isResp3 ? 1 : 0]);

    /// <summary>The reply is empty unless the cursor was moved.</summary>
    public static Request Move(CursorName name, CursorMove move) => Encode(NodeRequestKind.MoveCursor, name, NumbersOf(move));

    public static RemotePage? ReadPage(ReadOnlySpan<byte> replies)
    {
        var reader = new ByteReader(replies);
        CursorMove move = ReadMove(ref reader);
        IndexCatalog? index = IndexCatalog.Read(reader.Bytes32());
        ReadOnlySpan<byte> rows = reader.Bytes32();
        return !reader.Failed && reader.IsAtEnd && index?.Entries is [var entry] ? new(entry, move, rows.ToArray()) : null;
    }

    /// <summary>Replies to another node's request, if the cursor is here.</summary>
    public static void Handle(CursorStore store, NodeRequestKind kind, ReadOnlySpan<byte> request, IBufferWriter<byte> reply)
    {
        var reader = new ByteReader(request);
        (long id, string user) = ((long)reader.UInt64(), Encoding.UTF8.GetString(reader.Bytes32()));
        if (store.Find(id, user, reader.Bytes32().ToArray()) is not { } cursor)
        {
            return;
        }

        if (kind == NodeRequestKind.PeekCursor)
        {
            WritePage(cursor, count: (int)reader.UInt32(), isResp3: reader.UInt32() != 0, reply);
        }
        else if (store.TryMove(id, ReadMove(ref reader)))
        {
            reply.Write([(byte)1]);
        }
    }

    private static void WritePage(ResultCursor cursor, int count, bool isResp3, IBufferWriter<byte> reply)
    {
        CursorMove move = cursor.NextPage(count);
        while (move.End - move.Start > 1 && cursor.Result.BytesBetween(move.Start, move.End) > MaxPageBytes)
        {
            move = move with { End = move.Start + ((move.End - move.Start) / 2), Closes = false };
        }

        var rows = new ArrayBufferWriter<byte>();
        RowWriter.Write(new RespWriter(rows, isResp3), isResp3, cursor.Result, move.Start, move.End);
        (int[] numbers, byte[] index) = (NumbersOf(move), IndexCatalog.Of([cursor.Index]).Encoded);
        var writer = new ByteWriter(reply.GetSpan(((numbers.Length + 2) * sizeof(uint)) + index.Length + rows.WrittenCount));
        Write(numbers, ref writer);
        writer.Bytes32(index);
        writer.Bytes32(rows.WrittenSpan);
        reply.Advance(writer.Written);
    }

    private static Request Encode(NodeRequestKind kind, CursorName name, int[] numbers)
    {
        byte[] user = Encoding.UTF8.GetBytes(name.User);
        byte[] value = new byte[1 + sizeof(ulong) + ((numbers.Length + 2) * sizeof(uint)) + user.Length + name.Index.Length];
        var writer = new ByteWriter(value);
        writer.Byte((byte)kind);
        writer.UInt64((ulong)name.Id);
        writer.Bytes32(user);
        writer.Bytes32(name.Index);
        Write(numbers, ref writer);
        return new Request { Operation = Operation.Broadcast, Value = value };
    }

    private static int[] NumbersOf(CursorMove move) => [move.Start, move.End, move.PageRows, move.Closes ? 1 : 0];

    private static CursorMove ReadMove(ref ByteReader reader) =>
        new((int)reader.UInt32(), (int)reader.UInt32(), (int)reader.UInt32(), reader.UInt32() != 0);

    private static void Write(int[] numbers, ref ByteWriter writer)
    {
        foreach (int number in numbers)
        {
            writer.UInt32((uint)number);
        }
    }
}
