using System.Text;
using Holdfast.Search;

namespace Holdfast.Resp.Search;

/// <summary><c>FT.TAGVALS</c>.</summary>
internal sealed class TagValuesCommand(RespSession session, byte[][] arguments) : QueryCommand(session, arguments)
{
    private const int FramingBytes = 8;

    /// <inheritdoc/>
    protected override IEnumerable<Wait> Run()
    {
        IndexField field = OpenIndex().Find(Encoding.UTF8.GetString(Arguments[1])) ?? throw new SearchException("No such field");
        RequireUpgrade("FT.TAGVALS");
        IndexRequest request = field.Type == FieldType.Tag
            ? Request with { Result = IndexResult.Tags, Arguments = [[.. "*"u8], [.. "RETURN"u8], [.. "1"u8], Arguments[1]] }
            : throw new SearchException("Not a tag field");
        List<byte[]> lists = [];
        yield return SendToAll(request, lists.Add);

        // Short tags take much more work for each byte than hits do.
        yield return Compute(GatheredBytes * FramingBytes, () => WriteTags(lists));
    }

    private void WriteTags(List<byte[]> lists)
    {
        int count = TagList.Merge(lists).Count();
        long bytes = GatheredBytes + ((long)count * FramingBytes);
        if (bytes > Session.Server.Budget.Replies.UncountedBytes)
        {
            Reserve(bytes);
        }

        Writer.Set(count);
        foreach (ArraySegment<byte> tag in TagList.Merge(lists))
        {
            CheckProgress();
            Writer.Bulk(tag);
        }
    }
}
