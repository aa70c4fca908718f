using System.Text;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.TestKit.Nodes;

namespace Holdfast.Runtime.Tests.Data.Groups;

/// <summary>Scans of a database that has few of its partition's keys.</summary>
public sealed class SparseScanTests : IDisposable
{
    private const int PageKeys = 10;

    private readonly MemoryStore _store = new(partitions: 1, () => 1_700_000_000_000);

    public void Dispose() => _store.Dispose();

    [Theory]
    [InlineData(1, 0, 1)]
    [InlineData(1, 3, 1)]
    [InlineData(0, 3, 1)]
    [InlineData(15, 95, 10)]
    public void A_scan_does_not_pass_over_the_keys_of_other_databases(int database, int keys, int pages)
    {
        Fill(database == 0 ? 1 : 0, keys: 12_000);
        Fill(database, keys);

        List<List<string>> found = Scan(database);

        Assert.Equal(pages, found.Count);
        Assert.Equal(Names(keys).Order(), found.SelectMany(static page => page).Order());
    }

    [Fact]
    public void A_cursor_stays_valid_when_its_database_is_no_longer_sparse()
    {
        Fill(database: 0, keys: 1_000);
        Fill(database: 1, keys: 40);
        long cursor = 0;
        List<string> first = ReadPage(database: 1, ref cursor);
        Fill(database: 1, keys: 1_000);

        List<string> all = [.. first, .. Scan(database: 1, cursor).SelectMany(static page => page)];

        Assert.Equal(PageKeys, first.Count);
        Assert.Distinct(all);
        Assert.Superset(Names(40).ToHashSet(), all.ToHashSet());
    }

    [Fact]
    public void A_database_that_does_not_exist_has_no_keys()
    {
        Fill(database: 0, keys: 1_000);

        Assert.Empty(Assert.Single(Scan(KeyDatabase.Count)));
    }

    private static IEnumerable<string> Names(int count) => Enumerable.Range(0, count).Select(static i => $"key{i}");

    private void Fill(int database, int keys)
    {
        foreach (string name in Names(keys))
        {
            _store.Carry(new Request { Operation = Operation.Put, Key = KeyDatabase.KeyOf(database, Encoding.UTF8.GetBytes(name)) });
        }
    }

    private List<List<string>> Scan(int database, long cursor = 0)
    {
        List<List<string>> pages = [];
        do
        {
            pages.Add(ReadPage(database, ref cursor));
        }
        while (cursor != 0);
        return pages;
    }

    private List<string> ReadPage(int database, ref long cursor)
    {
        var options = new Revision(PageKeys | ((ulong)(database + 1) << 32));
        byte[] encoded = _store.Carry(new Request { Operation = Operation.Scan, Argument = cursor, Revision = options });
        _ = Reply.TryRead(encoded, out Reply reply, out _);
        Assert.Equal(FaultCode.None, reply.Fault);
        cursor = reply.Number;
        List<string> names = [];
        for (ReadOnlySpan<byte> page = reply.Payload; PageItem.TryRead(ref page, out PageItem item);)
        {
            names.Add(Encoding.UTF8.GetString(KeyDatabase.NameOf(item.Key)));
        }

        return names;
    }
}
