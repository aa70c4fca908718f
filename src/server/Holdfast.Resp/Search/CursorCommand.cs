using Holdfast.Search;

namespace Holdfast.Resp.Search;

/// <c>FT.CURSOR READ</c> and <c>DEL</c>.
internal sealed class CursorCommand(RespSession session, byte[][] arguments) : RowCommand(session, arguments)
{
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

        CursorStore store = Session.Server.Cursors;
        ResultCursor cursor = store.Find(id, UserName, index)
            ?? throw new SearchException(isRead ? $"Cursor not found, id: {id}" : "Cursor does not exist");
        Rights.Require(cursor.Index);
        if (!isRead)
        {
            store.Close(id);
            Writer.Ok();
            yield break;
        }

        int rows = count > 0 ? count : cursor.PageRows;
        int end = cursor.Position + Math.Min(rows, cursor.Result.Count - cursor.Position);
        Writer.Array(2);
        yield return WriteRows(cursor.Result, cursor.Position, end);

        // The cursor moves last, so that a refused read loses no rows.
        store.Advance(id, cursor.Position, cursor with { Position = end, PageRows = rows });
        Writer.Integer(end - cursor.Position == rows ? id : 0);
    }
}
