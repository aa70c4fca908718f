namespace Holdfast.Bench.Compare.Cache;

/// <summary>Draws the numbers of keys by Zipf's law, with the exponent of YCSB. Safe for any number of workers.</summary>
internal sealed class SkewedKeys
{
    private const double Exponent = 0.99;

    // For each key, its weight and that of all before it.
    private readonly double[] _ends;

    public SkewedKeys(int count)
    {
        _ends = new double[count];
        double sum = 0;
        for (int i = 0; i < count; i++)
        {
            _ends[i] = sum += Math.Pow(i + 1, -Exponent);
        }
    }

    public int Count => _ends.Length;

    public int Next(Random random)
    {
        int place = Array.BinarySearch(_ends, random.NextDouble() * _ends[^1]);
        return place < 0 ? ~place : place;
    }
}
