namespace Holdfast.Search;

/// <summary>A point on the earth, in degrees.</summary>
internal readonly record struct Location(double Longitude, double Latitude)
{
    public const int Size = 2 * sizeof(double);
    public const double MetersPerDegree = EarthRadiusMeters * Math.PI / 180;

    private const double EarthRadiusMeters = 6372797.560856;
    private const double MaxLatitude = 85.05112878;

    public bool IsValid => Math.Abs(Longitude) <= 180 && Math.Abs(Latitude) <= MaxLatitude;

    /// <summary>Parses "longitude,latitude"; null if that is not a valid point.</summary>
    public static Location? Parse(ReadOnlySpan<byte> text) =>
        (text.Contains((byte)',') ? text.IndexOf((byte)',') : text.IndexOf((byte)' ')) is > 0 and var at
        && Numbers.TryParse(text[..at], out double longitude) && Numbers.TryParse(text[(at + 1)..], out double latitude)
        && new Location(longitude, latitude) is { IsValid: true } point
            ? point
            : null;

    public static Location Read(ReadOnlySpan<byte> term) => new(Numbers.FromSortable(term[sizeof(double)..]), Numbers.FromSortable(term));

    /// <summary>The latitude comes first, so that a circle lies within one range of terms.</summary>
    public Span<byte> Write(Span<byte> term)
    {
        Numbers.ToSortable(Latitude, term);
        Numbers.ToSortable(Longitude, term[sizeof(double)..]);
        return term;
    }

    public double MetersTo(Location other)
    {
        double north = double.SinPi((other.Latitude - Latitude) / 360);
        double east = double.SinPi((other.Longitude - Longitude) / 360);
        double haversine = (north * north) + (double.CosPi(Latitude / 180) * double.CosPi(other.Latitude / 180) * east * east);
        return 2 * EarthRadiusMeters * Math.Asin(Math.Min(1, Math.Sqrt(haversine)));
    }
}
