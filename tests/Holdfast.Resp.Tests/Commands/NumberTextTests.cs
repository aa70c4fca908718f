using System.Globalization;
using System.Text;
using Holdfast.Api;
using Holdfast.Redis;

namespace Holdfast.Resp.Tests.Commands;

/// <summary>The edges of the short paths for integers.</summary>
public sealed class NumberTextTests
{
    // The type, the checksum and the version.
    private const int FrameBytes = 11;

    [Theory]
    [InlineData("0", 2)]
    [InlineData("-128", 2)]
    [InlineData("32767", 3)]
    [InlineData("-2147483648", 5)]
    [InlineData("2147483648", 11)]
    [InlineData("", 1)]
    [InlineData("-", 2)]
    [InlineData("-0", 3)]
    [InlineData("+1", 3)]
    [InlineData("01", 3)]
    [InlineData("-01", 4)]
    [InlineData("1a", 3)]
    public void DUMP_packs_only_the_shortest_form_of_an_integer(string text, int bytes)
    {
        byte[] content = [(byte)KeyType.String, .. Encoding.ASCII.GetBytes(text)];

        ReadOnlySpan<byte> payload = DumpPayload.Write(content);

        Assert.Equal(FrameBytes + bytes, payload.Length);
        Assert.Equal(RdbStatus.Done, DumpPayload.Read(payload, maxBytes: 100, out byte[] read));
        Assert.Equal(content, read);
    }

    [Theory]
    [InlineData("0")]
    [InlineData("-0")]
    [InlineData("007")]
    [InlineData("999999999999999")]
    [InlineData("9007199254740993")]
    [InlineData("123456789012345.5")]
    [InlineData("12e3")]
    public void A_score_is_the_nearest_double(string text)
    {
        Assert.True(DoubleText.TryParse(Encoding.ASCII.GetBytes(text), isLegacy: false, out double score));
        double expected = double.Parse(text, CultureInfo.InvariantCulture);
        Assert.Equal(BitConverter.DoubleToInt64Bits(expected), BitConverter.DoubleToInt64Bits(score));
    }
}
