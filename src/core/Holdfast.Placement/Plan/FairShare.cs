namespace Holdfast.Placement;

/// <summary>How many replicas a node should hold, as an exact fraction, so that all machines round it alike.</summary>
internal readonly record struct FairShare(long Numerator, long Denominator)
{
    // A node may hold 1.15 times its share before replicas move for balance alone, and as much less.
    private const long Percent = 100;
    private const long TolerancePercent = 115;

    /// <summary>The whole replicas in it.</summary>
    public int Floor => (int)(Numerator / Denominator);

    /// <summary>The share, rounded up.</summary>
    public int Ceiling => RoundUp(Numerator, Denominator);

    /// <summary>A node with fewer replicas is filled up.</summary>
    public int Least => (int)(Numerator * Percent / (Denominator * TolerancePercent));

    /// <summary>No node holds more.</summary>
    public int Most => RoundUp(Numerator * TolerancePercent, Denominator * Percent);

    /// <summary>How full a node with so many replicas is, in millionths of its share.</summary>
    public long Fullness(int replicas) => replicas * Denominator * 1_000_000 / Numerator;

    private static int RoundUp(long numerator, long denominator) => (int)((numerator + denominator - 1) / denominator);
}
