namespace Holdfast.Resp.Tests.Search;

public sealed class TagValuesTests : IDisposable
{
    private readonly Shop _shop = new();

    public void Dispose() => _shop.Dispose();

    [Fact]
    public void Each_tag_of_the_current_keys_is_listed_once()
    {
        _shop.Run("HSET d:5 kind", "B, New York,x\0y");
        _shop.Run("HSET d:6 kind gone");
        Assert.Equal("*5 a b gone new york x\0y", _shop.Run("FT.TAGVALS i kind"));
        _shop.Run("DEL d:6");
        _shop.Run("HELLO 3");
        Assert.Equal("~4 a b new york x\0y", _shop.Run("FT.TAGVALS i kind"));
    }

    [Fact]
    public void The_field_decides_about_case_and_empty_tags()
    {
        _shop.Run("FT.CREATE k SCHEMA name TAG CASESENSITIVE INDEXEMPTY");
        _shop.Run("HSET d:4 name", "");
        Assert.Equal("*4  Axe Rake hose", _shop.Run("FT.TAGVALS k name"));
    }

    [Theory]
    [InlineData("i name", "-Not a tag field")]
    [InlineData("i none", "-No such field")]
    [InlineData("none kind", "-none: no such index")]
    public void Only_a_tag_field_has_values(string arguments, string error) => Assert.Equal(error, _shop.Run($"FT.TAGVALS {arguments}"));
}
