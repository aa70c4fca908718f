using Holdfast.Api;
using Holdfast.Search;

namespace Holdfast.Resp.Search;

/// <c>FT.CURSOR READ</c> and <c>DEL</c>.
internal sealed class CursorCommand(RespSession session, byte[][] arguments) : RowCommand(session, arguments)
{
    private const string WasMoved = "TRYAGAIN not-applied: the cursor was moved or closed during the read";

    /// <inheritdoc/>
    protected override IEnumerable<Wait> Run()
    {
        var words = new ArgumentCursor(Arguments);
        (string action, byte[] index) = (words.TakeKeyword(), words.Take("the index"));
        bool isRead = action is "READ" or "DEL" ? action == "READ" : throw SearchException.Unsupported($"FT.CURSOR {action}");
        long id = long.TryParse(words.Take("the cursor"), provider: null, out long number)
            ? number
            : throw new SearchException("Bad cursor ID");
        int count = isRead && words.TryTake("COUNT") ? words.TakeInteger("COUNT") : 0;
        if (words.HasMore)
        {
            throw ArgumentCursor.Unknown(words.TakeKeyword());
        }

        var name = new CursorName(id, UserName, index);
        CursorStore store = Session.Server.Cursors;
        if (store.Find(id, UserName, index) is not { } cursor)
        {
            yield return new Wait(RunRemotely(name, isRead, count));
            yield break;
        }

        Rights.Require(cursor.Index);
        if (!isRead)
        {
            store.Close(id);
            Writer.Ok();
            yield break;
        }

        CursorMove move = cursor.NextPage(count);
        Writer.Array(2);
        yield return WriteRows(cursor.Result, move.Start, move.End);

        // The cursor moves last, so that a refused read loses no rows.
        Writer.Integer(!store.TryMove(id, move) ? throw new SearchException(WasMoved) : move.Closes ? 0 : id);
    }

    private IEnumerable<Wait> RunRemotely(CursorName name, bool isRead, int count)
    {
        RemotePage? page = null;
        yield return Exchange(
            RemoteCursors.Peek(name, isRead ? count : 1, IsResp3), (in Reply reply) => page = RemoteCursors.ReadPage(reply.Payload));
        Rights.Require(page?.Index ?? throw new SearchException(isRead ? $"Cursor not found, id: {name.Id}" : "Cursor does not exist"));

        (CursorMove move, bool hasMoved) = (page.Move with { Closes = page.Move.Closes || !isRead }, false);
        yield return Exchange(RemoteCursors.Move(name, move), (in Reply reply) => hasMoved = !reply.Payload.IsEmpty);
        if (!hasMoved)
        {
            // A retry could skip a page, if only the holder's reply was lost.
            Fail("ERR the cursor was moved, closed or lost during the read; run the query again");
        }
        else if (isRead)
        {
            Writer.Array(2);
            Writer.Encoded(page.Rows);
            Writer.Integer(move.Closes ? 0 : name.Id);
        }
        else
        {
            Writer.Ok();
        }
    }
}
