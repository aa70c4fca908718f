using System.Globalization;

namespace Holdfast.Keyspace.Tests.Geo;

/// <summary>The functions on angles. Those of .NET are the system's, and no more than one unit in the last place off.</summary>
public sealed class PortableMathTests
{
    [Fact]
    public void Sines_and_cosines_are_within_a_unit_in_the_last_place()
    {
        var random = new Random(1);
        for (int i = 0; i < 1_000_000; i++)
        {
            double angle = ((random.NextDouble() * 2) - 1) * (i % 3 == 0 ? PortableMath.MaxAngle : i % 3 == 1 ? Math.PI : Math.Pow(10, -20 * random.NextDouble()));
            AssertNear(Math.Sin(angle), PortableMath.Sin(angle), angle);
            AssertNear(Math.Cos(angle), PortableMath.Cos(angle), angle);
        }
    }

    [Fact]
    public void Quarter_turns_lose_no_digits()
    {
        for (int quarter = -1_000; quarter <= 1_000; quarter++)
        {
            double angle = quarter * (Math.PI / 2);
            foreach (double near in new[] { Math.BitDecrement(angle), angle, Math.BitIncrement(angle) })
            {
                AssertNear(Math.Sin(near), PortableMath.Sin(near), near);
                AssertNear(Math.Cos(near), PortableMath.Cos(near), near);
            }
        }
    }

    [Fact]
    public void Arc_sines_are_within_a_unit_in_the_last_place()
    {
        var random = new Random(2);
        double[] edges = [0, 1, 0.5, 0.975, Math.BitDecrement(1.0), Math.BitDecrement(0.5), double.Epsilon];
        foreach (double sine in edges.Concat(Enumerable.Range(0, 1_000_000).Select(i => i % 2 == 0 ? random.NextDouble() : Math.Pow(10, -20 * random.NextDouble()))))
        {
            AssertNear(Math.Asin(sine), PortableMath.Asin(sine), sine);
        }
    }

    [Theory]
    [InlineData(1.0, "3FEAED548F090CEE", "3FE14A280FB5068C")]
    [InlineData(-2.5, "BFE326AF0DCFCAB0", "BFE9A2F7EF858B7D")]
    public void The_bits_are_frozen(double angle, string sine, string cosine)
    {
        Assert.Equal(sine, Bits(PortableMath.Sin(angle)));
        Assert.Equal(cosine, Bits(PortableMath.Cos(angle)));
    }

    private static string Bits(double value) => BitConverter.DoubleToUInt64Bits(value).ToString("X16", CultureInfo.InvariantCulture);

    private static void AssertNear(double expected, double actual, double of)
    {
        long apart = BitConverter.DoubleToInt64Bits(expected) - BitConverter.DoubleToInt64Bits(actual);
        if (Math.Abs(apart) > 1)
        {
            Assert.Fail($"of {of:R}: {actual:R} is {apart} units from {expected:R}");
        }
    }
}
