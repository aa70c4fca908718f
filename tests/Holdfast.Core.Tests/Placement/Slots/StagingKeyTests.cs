using System.Text;
using Holdfast.Primitives;

namespace Holdfast.Placement.Tests.Slots;

public sealed class StagingKeyTests
{
    [Theory]
    [InlineData("plain", 1)]
    [InlineData("user:{7}:cart", 1)]
    [InlineData("{}{tag}", 1)]
    [InlineData("open{", 1)]
    [InlineData("close}", 1)]
    [InlineData("shop/cart", 1)]
    [InlineData("/shop/cart", 1)]
    [InlineData("long", 10_240)]
    public void A_staging_key_has_the_slot_of_its_key(string text, int repeats)
    {
        byte[] key = Encoding.ASCII.GetBytes(string.Concat(Enumerable.Repeat(text, repeats)));
        byte[] staging = StagingKey.Of(key, "import");

        Assert.StartsWith(text, Encoding.ASCII.GetString(staging), StringComparison.Ordinal);
        Assert.InRange(staging.Length, 1, 4_096);
        Assert.All(Enum.GetValues<PartitionBy>(), by => Assert.Equal(SlotHash.Of(key, by), SlotHash.Of(staging, by)));
    }

    [Fact]
    public void Five_hexadecimal_digits_reach_every_slot() => Assert.Equal(
        Slot.Count, Enumerable.Range(0, 1 << 20).Select(static i => SlotHash.Of(Encoding.ASCII.GetBytes($"{i:x5}"))).Distinct().Count());
}
