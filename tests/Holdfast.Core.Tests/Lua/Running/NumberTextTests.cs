using System.Text;

namespace Holdfast.Lua.Tests.Running;

public sealed class NumberTextTests
{
    [Theory]
    [InlineData("0x1.8p1", 7, 3.0)]
    [InlineData("-0X.8P-1,", 8, -0.25)]
    [InlineData("0x1p", 3, 1.0)]
    [InlineData("0x1p+x", 3, 1.0)]
    [InlineData("0x1.8.8", 5, 1.5)]
    [InlineData("0x.p1", 1, 0.0)]
    [InlineData("0x1p99999999999", 15, double.PositiveInfinity)]
    [InlineData("0x1.0000000000000001p-1075", 26, double.Epsilon)]
    public void A_hexadecimal_number_ends_and_is_rounded_as_in_C(string text, int length, double value) =>
        Assert.Equal((length, value), (NumberText.ReadPrefix(Encoding.ASCII.GetBytes(text), out double read), read));
}
