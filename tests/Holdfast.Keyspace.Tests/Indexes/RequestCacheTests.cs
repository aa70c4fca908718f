using Holdfast.Search;

namespace Holdfast.Keyspace.Tests.Indexes;

public sealed class RequestCacheTests
{
    [Theory]
    [InlineData(100, true)]
    [InlineData(10_000, false)]
    public void A_request_is_kept_while_a_limited_number_of_others_are_read(int others, bool isKept)
    {
        var cache = new RequestCache();
        IndexRequest Read(int take) => cache.Read(new IndexRequest(IndexResult.BestHits, CatalogId: 1, Index: 0) { Take = take }.Encode());
        IndexRequest first = Read(0);

        Assert.All(Enumerable.Range(1, others), take => Assert.Equal(take, Read(take).Take));

        Assert.Equal(isKept, ReferenceEquals(first, Read(0)));
    }
}
