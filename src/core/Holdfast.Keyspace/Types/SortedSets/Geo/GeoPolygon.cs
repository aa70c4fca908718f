namespace Holdfast.Keyspace;

/// <summary>A polygon whose edges are straight lines in longitude and latitude, as in Valkey.</summary>
internal sealed class GeoPolygon(GeoPoint[] vertices)
{
    public int VertexCount => vertices.Length;

    public GeoArea Bounds { get; } = new(
        new GeoPoint(vertices.Min(vertex => vertex.Longitude), vertices.Min(vertex => vertex.Latitude)),
        new GeoPoint(vertices.Max(vertex => vertex.Longitude), vertices.Max(vertex => vertex.Latitude)));

    /// <summary>The mean of the vertices on the sphere. Distances are measured from it.</summary>
    public GeoPoint Center { get; } = MeanOf(vertices);

    /// <summary>The distance in meters from the center to the farthest corner of the bounds.</summary>
    public double Radius => Math.Max(
        Math.Max(Center.DistanceTo(Bounds.Min), Center.DistanceTo(Bounds.Max)),
        Math.Max(
            Center.DistanceTo(new GeoPoint(Bounds.Min.Longitude, Bounds.Max.Latitude)),
            Center.DistanceTo(new GeoPoint(Bounds.Max.Longitude, Bounds.Min.Latitude))));

    /// <summary>A place is inside if a ray from it to the east crosses an odd number of edges.</summary>
    public bool Contains(GeoPoint place)
    {
        bool isInside = false;
        GeoPoint previous = vertices[^1];
        foreach (GeoPoint vertex in vertices)
        {
            if ((vertex.Latitude > place.Latitude) != (previous.Latitude > place.Latitude))
            {
                double east = (previous.Longitude - vertex.Longitude) * (place.Latitude - vertex.Latitude);
                isInside ^= place.Longitude < (east / (previous.Latitude - vertex.Latitude)) + vertex.Longitude;
            }

            previous = vertex;
        }

        return isInside;
    }

    private static GeoPoint MeanOf(GeoPoint[] points)
    {
        (double x, double y, double z) = (0, 0, 0);
        foreach (GeoPoint point in points)
        {
            (double longitude, double latitude) = (GeoPoint.ToRadians(point.Longitude), GeoPoint.ToRadians(point.Latitude));
            x += PortableMath.Cos(latitude) * PortableMath.Cos(longitude);
            y += PortableMath.Cos(latitude) * PortableMath.Sin(longitude);
            z += PortableMath.Sin(latitude);
        }

        double north = DegreesOf(z, Math.Sqrt((x * x) + (y * y)));
        return new GeoPoint(DegreesOf(y, x), Math.Clamp(north, -GeoPoint.MaxLatitude, GeoPoint.MaxLatitude));
    }

    // The angle of a vector. The arc sine is taken of the shorter side, where it is precise.
    private static double DegreesOf(double y, double x)
    {
        double length = Math.Sqrt((x * x) + (y * y));
        double acute = length == 0 ? 0 : GeoPoint.ToDegrees(PortableMath.Asin(Math.Min(Math.Abs(x), Math.Abs(y)) / length));
        double angle = Math.Abs(y) > Math.Abs(x) ? 90 - acute : acute;
        return Math.CopySign(x < 0 ? 180 - angle : angle, y);
    }
}
