using Holdfast.Resp.Tests.Fakes;
using Holdfast.Search;

namespace Holdfast.Resp.Tests.Search;

public sealed class SearchCommandTests : IDisposable
{
    private readonly Shop _shop = new();

    public void Dispose() => _shop.Dispose();

    [Theory]
    [InlineData("gifts", "*3 :1 d:4 *2 name gift")]
    [InlineData("gifts VERBATIM", "*1 :0")]
    [InlineData("* NOCONTENT SORTBY price DESC LIMIT 1 9", "*4 :4 d:2 d:3 d:4")]
    [InlineData("* SORTBY name WITHSORTKEYS RETURN 3 price AS p LIMIT 1 2", "*7 :4 d:4 $gift *0 d:2 $hose *2 p 12.5")]
    [InlineData("@kind:{$k} PARAMS 2 k A LIMIT 0 0 DIALECT 2", "*1 :2")]
    [InlineData("gift RETURN 3 __key AS id", "*3 :1 d:4 *2 id d:4")]
    [InlineData("* EXPLAINSCORE", "-ERR Holdfast does not support EXPLAINSCORE in FT.SEARCH")]
    [InlineData("@price:[1", "-Syntax error at offset 9 near")]
    public void Options_shape_the_reply(string query, string expected) => Assert.Equal(expected, _shop.Run($"FT.SEARCH i {query}"));

    [Theory]
    [InlineData("p rake", "*3 :1 d:1 *6 name Rake kind a price 30")]
    [InlineData("p rake WITHPAYLOADS RETURN 1 uses", "*4 :1 d:1 x,y *2 uses x,y")]
    [InlineData("p * WITHPAYLOADS NOCONTENT WITHSORTKEYS SORTBY name LIMIT 1 2", "*7 :4 d:4 $-1 $gift d:2 y $hose")]
    [InlineData("i gift WITHPAYLOADS", "*4 :1 d:4 $-1 *2 name gift")]
    public void A_payload_is_returned_apart_from_the_fields(string query, string expected)
    {
        Assert.Equal("+OK", _shop.Run("FT.CREATE p PAYLOAD_FIELD uses SCHEMA name TEXT SORTABLE"));
        Assert.Contains("payload_field uses", _shop.Run("FT.INFO p"), StringComparison.Ordinal);
        Assert.Equal(expected, _shop.Run($"FT.SEARCH {query}"));
    }

    [Theory]
    [InlineData("1.50", "1.5")]
    [InlineData("007", "7")]
    [InlineData("0.1234567890123450", "0.1234567890123450")]
    public void RETURN_shortens_a_number_without_losing_digits(string stored, string returned)
    {
        _shop.Run($"HSET d:4 price {stored}");
        Assert.Equal($"*3 :1 d:4 *2 price {returned}", _shop.Run("FT.SEARCH i gift RETURN 1 price"));
        Assert.Equal($"*3 :1 d:4 *4 price {stored} name gift", _shop.Run("FT.SEARCH i gift SORTBY price"));
    }

    [Fact]
    public void A_sort_field_without_a_value_hides_no_field_of_its_name()
    {
        _shop.Run("FT.CREATE j SCHEMA none AS name TEXT");
        Assert.Equal("*3 :4 d:4 *2 name gift", _shop.Run("FT.SEARCH j * SORTBY name LIMIT 3 1"));
    }

    [Theory]
    [InlineData("CONFIG SET search-default-dialect")]
    [InlineData("FT.CONFIG SET default_dialect")]
    public void The_cluster_stores_the_default_dialect(string set)
    {
        const string Query = "-@kind:{a} @price:[0 20]";
        Assert.StartsWith("-ERR", _shop.Run($"{set} 5"), StringComparison.Ordinal);
        Assert.Equal("+OK", _shop.Run($"{set} 2"));

        Assert.Equal("2", _shop.Node.Gate.Settings.Values["search-default-dialect"]);
        Assert.Equal("*1 *2 DEFAULT_DIALECT 2", _shop.Run("FT.CONFIG GET DEFAULT_DIALECT"));
        Assert.Equal("*2 search-default-dialect 2", _shop.Run("CONFIG GET search-*"));
        Assert.Equal("*1 :1", _shop.Run("FT.SEARCH i", Query, "LIMIT", "0", "0"));
        Assert.Equal("*1 :1", _shop.Run("FT.AGGREGATE i", Query, "LIMIT", "0", "0"));
        Assert.Equal("*1 :3", _shop.Run("FT.SEARCH i", Query, "LIMIT", "0", "0", "DIALECT", "1"));
        Assert.Contains("support the option MINPREFIX", _shop.Run("FT.CONFIG SET MINPREFIX 1"), StringComparison.Ordinal);
    }

    [Fact]
    public void Scores_use_the_counts_of_all_partitions()
    {
        _shop.Run("HELLO 3");

        // One of four texts of equal length has the word, so BM25 gives ln(1 + 3.5 / 1.5).
        Assert.Contains("+id d:3 +score ,1.20397", _shop.Run("FT.SEARCH i axe NOCONTENT WITHSCORES"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("@uses:{x}", "*2 :1 d:1")]
    [InlineData("@kind:{b}", "*2 :1 d:3")]
    public void A_query_with_an_outdated_catalog_reads_the_new_one(string query, string expected)
    {
        _shop.Run("FT._LIST");
        IndexCatalog outdated = _shop.Node.Server.Indexes;
        Assert.Equal("+OK", _shop.Run("FT.ALTER i SCHEMA ADD uses TAG"));
        _shop.Node.Server.Indexes = outdated;

        Assert.Equal(expected, _shop.Run($"FT.SEARCH i {query} NOCONTENT DIALECT 2"));
    }

    [Fact]
    public void An_alias_moves_between_indexes_and_goes_with_its_index()
    {
        _shop.Run("FT.CREATE j PREFIX 1 d:1 SCHEMA name TEXT");
        Assert.Equal("+OK", _shop.Run("FT.ALIASADD a i"));
        Assert.Equal("-Alias already exists", _shop.Run("FT.ALIASADD a j"));
        Assert.Equal("+OK", _shop.Run("FT.ALIASUPDATE a j"));
        Assert.Equal("*1 :1", _shop.Run("FT.SEARCH a * LIMIT 0 0"));

        _shop.Run("FT.DROPINDEX j");

        Assert.Equal("-a: no such index", _shop.Run("FT.SEARCH a *"));
    }

    [Theory]
    [InlineData("FT.DROPINDEX i", 3001)]
    [InlineData("FT.DROP i KEEPDOCS", 3001)]
    [InlineData("FT.DROPINDEX i DD", 1)]
    public void Dropping_an_index_deletes_its_keys_only_on_request(string command, int left)
    {
        _shop.Run("HSET other name Rake");
        for (int i = 5; i <= 3000; i++)
        {
            _shop.Run($"HSET d:{i} kind c");
        }

        Assert.Equal("+OK", _shop.Run(command));
        Assert.Equal($":{left}", _shop.Run("DBSIZE"));
        Assert.Equal("-Unknown index name", _shop.Run("FT.INFO i"));
    }

    [Theory]
    [InlineData("~d:1*", "FT.SEARCH i *", "-NOPERM")]
    [InlineData("~d:1*", "FT.INFO i", "-NOPERM")]
    [InlineData("~d:1*", "FT._LIST", "*0")]
    [InlineData("~d:*", "FT.CREATE all SCHEMA name TEXT", "-NOPERM")]
    [InlineData("%R~d:*", "FT.DROPINDEX i", "-NOPERM")]
    [InlineData("%R~d:*", "FT.SEARCH i * LIMIT 0 0", "*1 :4")]
    public void A_user_needs_all_keys_of_the_prefix(string keys, string command, string expected)
    {
        _shop.Users.Set(FakeUsers.Named("ann", $"on +@search {keys}"));
        _shop.Reconnect();
        Assert.Equal("+OK", _shop.Run($"AUTH ann {FakeUsers.SecretOf("ann")}"));

        Assert.StartsWith(expected, _shop.Run(command), StringComparison.Ordinal);
    }

    [Fact]
    public void A_null_in_a_document_is_returned_unlike_an_absent_member()
    {
        _shop.Run("FT.CREATE j ON JSON SCHEMA $.ttl AS ttl NUMERIC");
        _shop.Run("JSON.SET doc $", """{"ttl":null,"on":true}""");

        Assert.Equal("*3 :1 doc *4 ttl $-1 $.on 1", _shop.Run("FT.SEARCH j * RETURN 3 ttl $.absent $.on"));
        Assert.Equal("*2 :1 *2 ttl $-1", _shop.Run("FT.AGGREGATE j * LOAD 1 ttl"));
    }

    [Fact]
    public void Info_reports_a_key_with_an_invalid_value()
    {
        _shop.Run("HSET d:2 price much");

        Assert.Matches("num_docs :3 .* hash_indexing_failures :1 .*'much' last indexing error key d:2 ", _shop.Run("FT.INFO i"));
    }
}
