using System.Text;
using Holdfast.Primitives;

namespace Holdfast.Api.Tests;

public sealed class LockValueTests
{
    [Fact]
    public void A_lock_has_this_value_for_ever()
    {
        byte[] output = new byte[LockValue.MaxBytes];
        int length = new LockValue(new Revision(17), LockHolder.Of(0xABC, "web-3 of Zoë")).Write(output);
        Assert.Equal("17 0000000000000abc web-3 of Zoë", Encoding.UTF8.GetString(output[..length]));
        Assert.True(LockValue.TryRead(output.AsSpan(0, length), out LockValue held));
        Assert.Equal((17UL, "web-3 of Zoë"), (held.Token.Value, LockHolder.NameOf(held.Holder)));
    }

    [Theory]
    [InlineData("0000000000000abc ", "")]
    [InlineData("somebody", "somebody")]
    [InlineData("not sixteen digits", "not sixteen digits")]
    [InlineData("", "")]
    public void A_holder_of_another_form_is_its_own_name(string holder, string name) => Assert.Equal(name, LockHolder.NameOf(Encoding.UTF8.GetBytes(holder)));

    [Theory]
    [InlineData("")]
    [InlineData("17")]
    [InlineData("17 ")]
    [InlineData(" 17 a")]
    [InlineData("-1 a")]
    [InlineData("1.5 a")]
    [InlineData("99999999999999999999999 a")]
    public void Other_values_are_no_locks(string value) => Assert.False(LockValue.TryRead(Encoding.UTF8.GetBytes(value), out _));
}
