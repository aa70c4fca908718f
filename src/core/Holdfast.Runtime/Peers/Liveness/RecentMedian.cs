namespace Holdfast.Runtime.Peers.Liveness;

/// <summary>The median of the last five samples, which one or two outliers don't move. Missing samples count as zero.</summary>
internal sealed class RecentMedian
{
    private const int Samples = 5;

    private readonly long[] _samples = new long[Samples];
    private int _next;

    public long Value { get; private set; }

    public void Add(long sample)
    {
        _samples[_next] = sample;
        _next = (_next + 1) % Samples;
        Span<long> sorted = stackalloc long[Samples];
        _samples.CopyTo(sorted);
        sorted.Sort();
        Value = sorted[Samples / 2];
    }
}
