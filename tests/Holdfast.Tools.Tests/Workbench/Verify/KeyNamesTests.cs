using System.Text;
using Holdfast.Workbench.Verify.Clients;

namespace Holdfast.Workbench.Tests.Verify;

public sealed class KeyNamesTests
{
    private readonly KeyNames _names = new("a1");

    [Fact]
    public void A_key_is_found_again_in_its_round()
    {
        Assert.Equal("holdfast-verify:a1:12:{bank0}log", Encoding.Latin1.GetString(_names.Of(12, "{bank0}log")));
        Assert.Equal((12, "{bank0}log"), _names.Find(_names.Of(12, "{bank0}log")));
    }

    [Theory]
    [InlineData("order:1")]
    [InlineData("holdfast-verify:a2:1:key")]
    [InlineData("holdfast-verify:a1:x:key")]
    [InlineData("holdfast-verify:a1:")]
    public void Keys_of_others_are_none_of_the_run(string key) => Assert.Null(_names.Find(Encoding.Latin1.GetBytes(key)));

    [Fact]
    public void Rounds_share_no_key() => Assert.False(_names.Of(12, "key").AsSpan().StartsWith(_names.AllOf(1)));
}
