namespace Holdfast.Keyspace;

/// <summary>A circle, a box or a polygon on the earth, and the cells that places in it can be in. All sizes are in meters.</summary>
/// <param name="Center">Its middle.</param>
/// <param name="Width">From west to east; the diameter of a circle.</param>
/// <param name="Height">From south to north; the diameter of a circle.</param>
/// <param name="IsBox">Whether it is a box.</param>
internal readonly record struct GeoShape(GeoPoint Center, double Width, double Height, bool IsBox)
{
    // Half of the earth's girth on the map of Mercator.
    private const double FarthestMeters = 20037726.37;

    // From the middle, then as Redis goes around, which shows where nothing is sorted.
    private static readonly (int East, int North)[] Around = [(0, 0), (0, 1), (0, -1), (1, 0), (-1, 0), (1, 1), (-1, 1), (1, -1), (-1, -1)];

    /// <summary>The polygon, if it is one. The sizes are then those of a circle around it.</summary>
    public GeoPolygon? Polygon { get; init; }

    /// <summary>Whether a place is in it, and how far from the middle that is.</summary>
    public bool Has(in GeoPoint place, out double distance)
    {
        distance = 0;
        if (IsBox && (GeoPoint.LatitudeDistance(place.Latitude, Center.Latitude) > Height / 2
            || place.DistanceTo(new GeoPoint(Center.Longitude, place.Latitude)) > Width / 2))
        {
            return false;
        }

        distance = Center.DistanceTo(place);
        return Polygon?.Contains(place) ?? (IsBox || distance <= Width / 2);
    }

    /// <summary>The cells that cover it: the one of its middle, and those around it that it reaches.</summary>
    public List<GeoCell> Cells()
    {
        double reach = IsBox ? Math.Sqrt((Width / 2 * (Width / 2)) + (Height / 2 * (Height / 2))) : Width / 2;
        int step = StepFor(reach, Center.Latitude);

        // What covers a quarter of the map or more has nothing to leave out.
        GeoArea bounds = Polygon?.Bounds ?? (step > 1 ? Bounds() : default);
        if (step > 1 && !IsCovered(bounds, step))
        {
            step--;
        }

        // The center of a polygon may be far from the middle of its bounds.
        while (Polygon is not null && step > 1 && !IsCovered(bounds, step))
        {
            step--;
        }

        var middle = GeoCell.Of(Center, step);
        GeoArea area = middle.Area;
        List<GeoCell> cells = [];
        foreach ((int east, int north) in Around)
        {
            bool isOutside = step >= 2
                && ((north < 0 && area.Min.Latitude < bounds.Min.Latitude) || (north > 0 && area.Max.Latitude > bounds.Max.Latitude)
                    || (east < 0 && area.Min.Longitude < bounds.Min.Longitude) || (east > 0 && area.Max.Longitude > bounds.Max.Longitude));
            GeoCell cell = middle.Neighbor(east, north);

            // On a map of four cells the neighbors on both sides are one.
            if (!isOutside && (cells.Count < 2 || cells[^1] != cell))
            {
                cells.Add(cell);
            }
        }

        return Polygon is null ? cells : [.. cells.Distinct()];
    }

    private static int StepFor(double reach, double latitude)
    {
        if (reach == 0)
        {
            return GeoCell.MaxStep;
        }

        int step = -1;
        for (; reach < FarthestMeters; reach *= 2)
        {
            step++;
        }

        // Cells are narrower towards the poles.
        step -= Math.Abs(latitude) > 80 ? 2 : Math.Abs(latitude) > 66 ? 1 : 0;
        return Math.Clamp(step, 1, GeoCell.MaxStep);
    }

    private bool IsCovered(in GeoArea bounds, int step)
    {
        var middle = GeoCell.Of(Center, step);
        return middle.Neighbor(0, 1).Area.Max.Latitude >= bounds.Max.Latitude && middle.Neighbor(0, -1).Area.Min.Latitude <= bounds.Min.Latitude
            && middle.Neighbor(1, 0).Area.Max.Longitude >= bounds.Max.Longitude && middle.Neighbor(-1, 0).Area.Min.Longitude <= bounds.Min.Longitude;
    }

    // A degree of longitude is shortest on the side of the pole.
    private GeoArea Bounds()
    {
        double north = GeoPoint.ToDegrees(Height / 2 / GeoPoint.EarthRadius);
        double widest = GeoPoint.ToRadians(Center.Latitude < 0 ? Center.Latitude - north : Center.Latitude + north);
        double east = GeoPoint.ToDegrees(Width / 2 / GeoPoint.EarthRadius / PortableMath.Cos(widest));
        return new GeoArea(
            new GeoPoint(Center.Longitude - east, Center.Latitude - north), new GeoPoint(Center.Longitude + east, Center.Latitude + north));
    }
}
