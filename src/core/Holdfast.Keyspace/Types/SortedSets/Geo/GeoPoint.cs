using System.Globalization;
using System.Text;

namespace Holdfast.Keyspace;

/// <summary>A place on the earth, in degrees. Each sum is made in Redis' order, so that the last bits are the same.</summary>
internal readonly record struct GeoPoint(double Longitude, double Latitude)
{
    /// <summary>The highest longitude, and with a minus the lowest.</summary>
    public const double MaxLongitude = 180;

    /// <summary>The highest latitude of a square map, and with a minus the lowest.</summary>
    public const double MaxLatitude = 85.05112878;

    /// <summary>The earth's radius in meters.</summary>
    public const double EarthRadius = 6372797.560856;

    private const double Radian = Math.PI / 180;

    /// <summary>Whether it is on the map.</summary>
    public bool IsOnMap => Longitude is >= -MaxLongitude and <= MaxLongitude && Latitude is >= -MaxLatitude and <= MaxLatitude;

    /// <summary>The score of a member that is there.</summary>
    public double Score => GeoCell.Of(this, GeoCell.MaxStep).Bits;

    /// <summary>The middle of one of the finest cells.</summary>
    public static GeoPoint OfCell(ulong bits)
    {
        GeoArea area = new GeoCell(bits, GeoCell.MaxStep).Area;
        return new GeoPoint(
            Math.Clamp((area.Min.Longitude + area.Max.Longitude) / 2, -MaxLongitude, MaxLongitude),
            Math.Clamp((area.Min.Latitude + area.Max.Latitude) / 2, -MaxLatitude, MaxLatitude));
    }

    /// <summary>Degrees as radians.</summary>
    public static double ToRadians(double degrees) => degrees * Radian;

    /// <summary>Radians as degrees.</summary>
    public static double ToDegrees(double radians) => radians / Radian;

    /// <summary>The way between two latitudes, in meters.</summary>
    public static double LatitudeDistance(double one, double other) => EarthRadius * Math.Abs(ToRadians(other) - ToRadians(one));

    /// <summary>The way to another place, in meters.</summary>
    public double DistanceTo(in GeoPoint other)
    {
        double v = PortableMath.Sin((ToRadians(other.Longitude) - ToRadians(Longitude)) / 2);
        if (v == 0)
        {
            return LatitudeDistance(Latitude, other.Latitude);
        }

        double from = ToRadians(Latitude);
        double to = ToRadians(other.Latitude);
        double u = PortableMath.Sin((to - from) / 2);
        double a = (u * u) + (PortableMath.Cos(from) * PortableMath.Cos(to) * v * v);
        return 2.0 * EarthRadius * PortableMath.Asin(Math.Min(Math.Sqrt(a), 1));
    }

    /// <summary>A distance with four decimals.</summary>
    public static byte[] FormatDistance(double distance)
    {
        long parts = (long)Math.Round(distance * 10_000);
        return Encoding.ASCII.GetBytes(string.Create(CultureInfo.InvariantCulture, $"{parts / 10_000}.{parts % 10_000:D4}"));
    }
}
