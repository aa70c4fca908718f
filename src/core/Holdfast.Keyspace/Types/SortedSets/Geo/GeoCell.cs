namespace Holdfast.Keyspace;

/// <summary>
/// A cell of the map: the two halves of its latitudes and longitudes, halved again so many times, with a bit for each, longitude first. The
/// finest cells are the scores of places, which are 52 bits.
/// </summary>
/// <param name="Bits">The bits.</param>
/// <param name="Step">How often each of the two is halved.</param>
internal readonly record struct GeoCell(ulong Bits, int Step)
{
    /// <summary>The step of the finest cells.</summary>
    public const int MaxStep = 26;

    private const ulong LatitudeBits = 0x5555_5555_5555_5555;
    private const ulong LongitudeBits = ~LatitudeBits;

    /// <summary>Where the cell begins and ends.</summary>
    public GeoArea Area
    {
        get
        {
            double cells = 1UL << Step;
            uint latitude = Gather(Bits);
            uint longitude = Gather(Bits >> 1);
            const double Height = GeoPoint.MaxLatitude - -GeoPoint.MaxLatitude;
            const double Width = GeoPoint.MaxLongitude - -GeoPoint.MaxLongitude;
            return new GeoArea(
                new GeoPoint(-GeoPoint.MaxLongitude + (longitude / cells * Width), -GeoPoint.MaxLatitude + (latitude / cells * Height)),
                new GeoPoint(-GeoPoint.MaxLongitude + ((longitude + 1) / cells * Width), -GeoPoint.MaxLatitude + ((latitude + 1) / cells * Height)));
        }
    }

    /// <summary>The lowest score of a place in it.</summary>
    public double FirstScore => Bits << (2 * (MaxStep - Step));

    /// <summary>The lowest score behind its places.</summary>
    public double EndScore => (Bits + 1) << (2 * (MaxStep - Step));

    /// <summary>The cell that has a point; latitudes may reach as far as a map of them does.</summary>
    public static GeoCell Of(in GeoPoint point, int step, double maxLatitude = GeoPoint.MaxLatitude)
    {
        double latitude = (point.Latitude + maxLatitude) / (maxLatitude + maxLatitude) * (1UL << step);
        double longitude = (point.Longitude + GeoPoint.MaxLongitude) / (GeoPoint.MaxLongitude + GeoPoint.MaxLongitude) * (1UL << step);
        return new GeoCell(Spread((uint)latitude) | (Spread((uint)longitude) << 1), step);
    }

    /// <summary>The cell beside it; the map has no edges.</summary>
    public GeoCell Neighbor(int east, int north)
    {
        ulong all = ulong.MaxValue >> (64 - (2 * Step));
        return this with { Bits = Move(Bits, LongitudeBits & all, east) | Move(Bits, LatitudeBits & all, north) };
    }

    // Adds to the number that some of the bits are: the others are set meanwhile, so that they pass a carry on.
    private static ulong Move(ulong bits, ulong own, int by) =>
        by > 0 ? ((bits | ~own) + 1) & own
        : by < 0 ? ((bits & own) - (own & (0 - own))) & own
        : bits & own;

    private static ulong Spread(ulong value)
    {
        value = (value | (value << 16)) & 0x0000_ffff_0000_ffff;
        value = (value | (value << 8)) & 0x00ff_00ff_00ff_00ff;
        value = (value | (value << 4)) & 0x0f0f_0f0f_0f0f_0f0f;
        value = (value | (value << 2)) & 0x3333_3333_3333_3333;
        return (value | (value << 1)) & LatitudeBits;
    }

    private static uint Gather(ulong value)
    {
        value &= LatitudeBits;
        value = (value | (value >> 1)) & 0x3333_3333_3333_3333;
        value = (value | (value >> 2)) & 0x0f0f_0f0f_0f0f_0f0f;
        value = (value | (value >> 4)) & 0x00ff_00ff_00ff_00ff;
        value = (value | (value >> 8)) & 0x0000_ffff_0000_ffff;
        return (uint)(value | (value >> 16));
    }
}

/// <summary>An area between two corners.</summary>
/// <param name="Min">Its south-west corner.</param>
/// <param name="Max">Its north-east corner.</param>
internal readonly record struct GeoArea(GeoPoint Min, GeoPoint Max);
