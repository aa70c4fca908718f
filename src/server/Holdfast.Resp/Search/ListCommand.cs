using Holdfast.Search;

namespace Holdfast.Resp.Search;

/// <summary><c>FT._LIST</c>: the indexes that the user may query.</summary>
internal sealed class ListCommand(RespSession session) : IndexCommand(session, arguments: [])
{
    /// <inheritdoc/>
    protected override bool ReadsCatalog => true;

    /// <inheritdoc/>
    protected override IEnumerable<Wait> Run()
    {
        CatalogEntry[] entries = [.. Catalog.Entries.Where(Rights.Allows)];
        Writer.Set(entries.Length);
        Array.ForEach(entries, entry => Writer.Bulk(entry.Name));
        yield break;
    }
}
