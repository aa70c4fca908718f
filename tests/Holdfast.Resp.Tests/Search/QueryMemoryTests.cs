using Holdfast.Buffers;

namespace Holdfast.Resp.Tests.Search;

public sealed class QueryMemoryTests : IDisposable
{
    private static readonly string LongQuery = "rake|" + new string('x', 80_000);

    private readonly Shop _shop = new(budgetBytes: 2 << 20);

    private BudgetShare Copies => _shop.Node.Server.Budget.QueryCopies;

    public void Dispose() => _shop.Dispose();

    [Theory]
    [InlineData("FT.SEARCH", "NOCONTENT")]
    [InlineData("FT.AGGREGATE", "ADDSCORES")]
    public void A_long_query_waits_for_the_memory_of_its_copies_and_a_short_one_does_not(string command, string option)
    {
        string expected = _shop.Client.Call(command, "i", "rake", option);
        using (var other = new Reservation(Copies))
        {
            Assert.True(other.Claim(Copies.LimitBytes + 1, onGranted: null).IsGranted);
            Assert.Equal(expected, _shop.Client.Call(command, "i", "rake", option));
            Assert.Equal("", _shop.Client.Call(command, "i", LongQuery, option));
        }

        Assert.Equal(expected, _shop.Client.Send(""));
        Assert.Equal(0, Copies.UsedBytes);
    }

    [Fact]
    public void A_client_that_leaves_while_it_waits_holds_no_memory()
    {
        using (var other = new Reservation(Copies))
        {
            Assert.True(other.Claim(Copies.LimitBytes + 1, onGranted: null).IsGranted);
            Assert.Equal("", _shop.Client.Call("FT.SEARCH", "i", LongQuery));
            _shop.Reconnect();
        }

        Assert.Equal(0, Copies.UsedBytes);
    }

    [Fact]
    public void Definitions_that_would_fill_a_small_node_are_refused() => Assert.Contains(
        "--max-buffer-memory", _shop.Run("FT.CREATE large SCHEMA", new string('f', 20_000), "TEXT"), StringComparison.Ordinal);

    [Fact]
    public void As_many_indexes_fit_if_their_defaults_are_spelled_out()
    {
        int Fill(string schema)
        {
            _shop.Run("FLUSHALL");
            return Enumerable.Range(0, 4_000).TakeWhile(i => _shop.Run($"FT.CREATE t{i} {schema}") == "+OK").Count();
        }

        int plain = Fill("SCHEMA title TEXT kind TAG");

        Assert.InRange(plain, 400, 3_999);
        Assert.Equal(plain, Fill("ON HASH PREFIX 0 SCORE 1 SCHEMA title AS title TEXT WEIGHT 1 kind AS kind TAG SEPARATOR ,"));
    }
}
