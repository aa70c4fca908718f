using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Search;
using static Holdfast.Keyspace.Tests.Indexes.IndexedPartitions;

namespace Holdfast.Keyspace.Tests.Indexes;

public sealed class CatalogChangeTests
{
    private static readonly IndexCatalog Tenants = IndexCatalog.Of(Enumerable.Range(0, 2_000).Select(Tenant));

    [Theory]
    [InlineData(0)]
    [InlineData(1_000)]
    [InlineData(1_999)]
    public void A_change_sends_only_its_own_entry_and_keeps_the_others_parsed(int position)
    {
        IndexCatalog old = IndexCatalog.Read(Tenants.Encoded)!;
        foreach (CatalogEntry? replacement in (CatalogEntry?[])[null, Tenant(5_000)])
        {
            IndexCatalog next = old.Replace(old.Entries[position], replacement);

            IndexCatalog applied = CatalogSplice.Between(old.Encoded, next.Encoded, out ReadOnlySpan<byte> added).Apply(old, added)!;

            Assert.Equal(next.Encoded, applied.Encoded);
            Assert.Same(old.Entries[7], applied.Entries[applied.IndexOf(old.Entries[7].Name)]);
            Assert.InRange(CatalogRequests.Change(old, next, new SlotLayout(1), static _ => default).Value.Length, 1, 200);
        }
    }

    [Fact]
    public void A_splice_beyond_the_catalog_is_refused() => Assert.Null(new CatalogSplice(1, uint.MaxValue).Apply(Tenants, []));

    [Fact]
    public void A_write_gives_work_only_to_the_indexes_of_its_key()
    {
        using var keyspace = new IndexedPartitions("SCHEMA f TAG");
        IndexSet indexes = keyspace.States[0].Indexes;
        keyspace.Store(Tenants);
        while (indexes.HasWork)
        {
            indexes.RunSlice();
        }

        keyspace.ApplyToAll(Call(Function.HSet, "other", "f", "x"));
        Assert.False(indexes.HasWork);
        keyspace.ApplyToAll(Call(Function.HSet, "t77:key", "f", "x"));
        Assert.True(indexes.HasWork);
        indexes.RunSlice();
        Assert.False(indexes.HasWork);
        Assert.Equal(1, new HitPage(keyspace.Read(0, keyspace.Request("*") with { CatalogId = Tenants.Id, Index = 77 })!).Total);
    }

    private static CatalogEntry Tenant(int number) => new(Bytes($"t{number}"), Bytes($"PREFIX 1 t{number}: SCHEMA f TAG".Split(' ')), []);
}
