using System.Text;
using Holdfast.Redis;

namespace Holdfast.Keyspace;

/// <summary>Which arguments a search for places has.</summary>
internal enum GeoSearchForm : byte
{
    /// <summary>Those of GEOSEARCH: all are options.</summary>
    Search,

    /// <summary>Those of GEORADIUS: a longitude, a latitude and a radius come first.</summary>
    AroundPlace,

    /// <summary>Those of GEORADIUSBYMEMBER: a member and a radius come first.</summary>
    AroundMember,
}

/// <summary>A member that was found.</summary>
/// <param name="Rank">Its rank in the sorted set.</param>
/// <param name="Distance">How far it is, in meters.</param>
internal readonly record struct FoundPlace(long Rank, double Distance);

/// <summary>What places are looked for, and what is to be shown of them.</summary>
internal sealed class GeoSearch
{
    private readonly GeoSearchForm _form;
    private readonly bool _stores;
    private readonly SortedSetEdit _set;
    private GeoPoint _center;
    private double _width;
    private double _height;
    private long _count;
    private bool _takesAny;
    private bool _isSorted;
    private bool _isFarthestFirst;
    private bool _isAroundMember;
    private bool _isAroundPlace;
    private bool _isCircle;
    private bool _isBox;
    private GeoPolygon? _polygon;

    private GeoSearch(GeoSearchForm form, bool stores, SortedSetEdit set) => (_form, _stores, _set) = (form, stores, set);

    /// <summary>The meters of the unit in which distances are told.</summary>
    public double UnitMeters { get; private set; } = 1;

    /// <summary>Whether distances are shown.</summary>
    public bool WithDistance { get; private set; }

    /// <summary>Whether scores are shown.</summary>
    public bool WithScore { get; private set; }

    /// <summary>Whether it is shown where the places are.</summary>
    public bool WithPoint { get; private set; }

    /// <summary>Whether distances are stored in place of scores.</summary>
    public bool StoresDistance { get; private set; }

    /// <summary>Reads the arguments behind the keys.</summary>
    public static bool TryRead(ref CallContext call, GeoSearchForm form, bool stores, SortedSetEdit set, out GeoSearch search, out ApplyStatus status)
    {
        search = new GeoSearch(form, stores, set);
        status = search.ReadBeginning(ref call);
        while (status == ApplyStatus.Applied && call.ArgumentsLeft > 0)
        {
            status = search.ReadOption(ref call, call.Next());
        }

        status = status == ApplyStatus.Applied ? search.Check(call) : status;
        return status == ApplyStatus.Applied;
    }

    /// <summary>Finds the places, in the order in which they are shown.</summary>
    public List<FoundPlace> Find(in CallContext call, SortedSetEdit set)
    {
        var shape = new GeoShape(_center, _width * UnitMeters, _height * UnitMeters, _isBox) { Polygon = _polygon };
        List<FoundPlace> places = [];
        foreach (GeoCell cell in shape.Cells())
        {
            long rank = set.CountBelow(cell.FirstScore, isIncluded: false);
            long end = set.CountBelow(cell.EndScore, isIncluded: false);
            call.CountWork((end - rank) * 100);
            for (ItemCursor cursor = set.Items.From(rank); rank < end && cursor.MoveNext() && !HasEnough(places); rank++)
            {
                call.Meter.Add((WorkMeter.TreeSteps / 2) + ((_polygon?.VertexCount ?? 0) / 4));
                SortedSetEdit.Split(cursor.Current, out double score);
                if (shape.Has(GeoPoint.OfCell((ulong)score), out double distance))
                {
                    places.Add(new FoundPlace(rank, distance));
                }
            }
        }

        places = _isSorted || (_count > 0 && !_takesAny) ? Sorted(places, call.Meter) : places;
        if (_count > 0 && places.Count > _count)
        {
            places.RemoveRange((int)_count, places.Count - (int)_count);
        }

        return places;
    }

    private bool HasEnough(List<FoundPlace> places) => _takesAny && places.Count >= _count;

    // The nearest are asked for where a number is but no order. Of equal ones that which was found first comes first.
    private List<FoundPlace> Sorted(List<FoundPlace> places, WorkMeter meter)
    {
        using var sort = new ItemSort(meter, places.Count);
        foreach (FoundPlace place in places)
        {
            // Distances are not negative, so their bits rise with them. What is no number comes first.
            ulong order = double.IsNaN(place.Distance) ? 0 : BitConverter.DoubleToUInt64Bits(Math.Abs(place.Distance)) + 1;
            sort.Add(_isFarthestFirst ? ~order : order, default, (uint)sort.Count);
        }

        sort.Sort();
        var sorted = new List<FoundPlace>((int)Math.Min(places.Count, _count > 0 ? _count : int.MaxValue));
        for (; sorted.Count < sorted.Capacity; meter.Add(2))
        {
            sorted.Add(places[(int)sort.TagAt(sorted.Count)]);
        }

        return sorted;
    }

    private ApplyStatus ReadBeginning(ref CallContext call)
    {
        if (_form == GeoSearchForm.Search)
        {
            return ApplyStatus.Applied;
        }

        ApplyStatus status;
        if (_form == GeoSearchForm.AroundPlace)
        {
            return GeoFunctions.TryReadPoint(ref call, out _center, out status) ? ReadRadius(ref call) : status;
        }

        ReadOnlySpan<byte> member = call.Next();
        if (_set.Count > 0)
        {
            return TryFind(call, member, out status) ? ReadRadius(ref call) : status;
        }

        // Redis looks at neither where there are no places.
        call.Next();
        call.Next();
        return ApplyStatus.Applied;
    }

    private ApplyStatus ReadOption(ref CallContext call, ReadOnlySpan<byte> word)
    {
        bool Is(ReadOnlySpan<byte> word, ReadOnlySpan<byte> option) => Ascii.EqualsIgnoreCase(word, option);
        int left = call.ArgumentsLeft;
        bool isSearch = _form == GeoSearchForm.Search;
        if (Is(word, "withdist"u8))
        {
            WithDistance = true;
        }
        else if (Is(word, "withhash"u8))
        {
            WithScore = true;
        }
        else if (Is(word, "withcoord"u8))
        {
            WithPoint = true;
        }
        else if (Is(word, "any"u8))
        {
            _takesAny = true;
        }
        else if (Is(word, "asc"u8) || Is(word, "desc"u8))
        {
            _isSorted = true;
            _isFarthestFirst = Is(word, "desc"u8);
        }
        else if (Is(word, "count"u8) && left > 0)
        {
            return !DecimalInteger.TryParse(call.Next(), out _count) ? ApplyStatus.NotAnInteger
                : _count <= 0 ? call.Refuse("COUNT must be > 0"u8)
                : ApplyStatus.Applied;
        }
        else if (_stores && !isSearch && left > 0 && (Is(word, "store"u8) || Is(word, "storedist"u8)))
        {
            // The last of these keys is the destination, which the call names first.
            call.Next();
            StoresDistance = Is(word, "storedist"u8);
        }
        else if (_stores && isSearch && Is(word, "storedist"u8))
        {
            StoresDistance = true;
        }
        else
        {
            return isSearch ? ReadShape(ref call, word) : call.RefuseSyntax();
        }

        return ApplyStatus.Applied;
    }

    private ApplyStatus ReadShape(ref CallContext call, ReadOnlySpan<byte> word)
    {
        int left = call.ArgumentsLeft;
        ApplyStatus status;
        if (_polygon is not null)
        {
            return call.RefuseSyntax();
        }

        if (call.Rules.FollowsRedis8 && word.Is("bypolygon"u8) && left > 1 && !(_isAroundMember || _isAroundPlace || _isCircle || _isBox))
        {
            return ReadPolygon(ref call);
        }

        if (Ascii.EqualsIgnoreCase(word, "frommember"u8) && left > 0 && !_isAroundPlace)
        {
            _isAroundMember = true;
            ReadOnlySpan<byte> member = call.Next();
            return _set.Count == 0 || TryFind(call, member, out status) ? ApplyStatus.Applied : status;
        }

        if (Ascii.EqualsIgnoreCase(word, "fromlonlat"u8) && left > 1 && !_isAroundMember)
        {
            _isAroundPlace = true;
            return GeoFunctions.TryReadPoint(ref call, out _center, out status) ? ApplyStatus.Applied : status;
        }

        if (Ascii.EqualsIgnoreCase(word, "byradius"u8) && left > 1 && !_isBox)
        {
            _isCircle = true;
            return ReadRadius(ref call);
        }

        if (Ascii.EqualsIgnoreCase(word, "bybox"u8) && left > 2 && !_isCircle)
        {
            _isBox = true;
            return ReadBox(ref call);
        }

        return call.RefuseSyntax();
    }

    private ApplyStatus ReadPolygon(ref CallContext call)
    {
        if (!DecimalInteger.TryParse(call.Next(), out long count) || count != (int)count)
        {
            return call.Refuse("invalid number of vertices"u8);
        }

        if (count < 3 || count > call.ArgumentsLeft / 2)
        {
            return call.Refuse("GEOSEARCH BYPOLYGON must have at least 3 vertices"u8);
        }

        var vertices = new GeoPoint[count];
        foreach (ref GeoPoint vertex in vertices.AsSpan())
        {
            if (!GeoFunctions.TryReadPoint(ref call, out vertex, out ApplyStatus status))
            {
                return status;
            }
        }

        _polygon = new GeoPolygon(vertices);
        _center = _polygon.Center;
        _width = _height = 2 * _polygon.Radius;
        return ApplyStatus.Applied;
    }

    private ApplyStatus ReadRadius(ref CallContext call)
    {
        if (!DoubleText.TryParse(call.Next(), call.Rules.HasLegacyFloats, out double radius))
        {
            return call.Refuse("need numeric radius"u8);
        }

        if (radius < 0)
        {
            return call.Refuse("radius cannot be negative"u8);
        }

        _width = _height = radius * 2;
        return ReadUnit(ref call);
    }

    private ApplyStatus ReadBox(ref CallContext call)
    {
        if (!DoubleText.TryParse(call.Next(), call.Rules.HasLegacyFloats, out _width))
        {
            return call.Refuse("need numeric width"u8);
        }

        if (!DoubleText.TryParse(call.Next(), call.Rules.HasLegacyFloats, out _height))
        {
            return call.Refuse("need numeric height"u8);
        }

        return _width < 0 || _height < 0 ? call.Refuse("height or width cannot be negative"u8) : ReadUnit(ref call);
    }

    private ApplyStatus ReadUnit(ref CallContext call)
    {
        bool isUnit = GeoFunctions.TryReadUnit(ref call, out double meters, out ApplyStatus status);
        UnitMeters = isUnit ? meters : UnitMeters;
        return status;
    }

    private bool TryFind(in CallContext call, ReadOnlySpan<byte> member, out ApplyStatus status)
    {
        bool isThere = _set.TryGetScore(member, out double score);
        _center = GeoFunctions.PointOf(call, score);
        status = isThere ? ApplyStatus.Applied : call.Refuse("could not decode requested zset member"u8);
        return isThere;
    }

    private ApplyStatus Check(in CallContext call)
    {
        bool isSearch = _form == GeoSearchForm.Search;
        bool needsCenter = isSearch && _polygon is null;
        ReadOnlySpan<byte> name = _stores ? "geosearchstore"u8 : "geosearch"u8;
        return _stores && (WithDistance || WithScore || WithPoint) ? call.Refuse([.. isSearch ? "GEOSEARCHSTORE"u8 : "STORE option in GEORADIUS"u8, .. " is not compatible with WITHDIST, WITHHASH and WITHCOORD options"u8])
            : needsCenter && !_isAroundMember && !_isAroundPlace
                ? call.Refuse([.. "exactly one of FROMMEMBER or FROMLONLAT can be specified for "u8, .. name])
            : needsCenter && !_isCircle && !_isBox ? call.Refuse([.. "exactly one of BYRADIUS and BYBOX can be specified for "u8, .. name])
            : _takesAny && _count == 0 ? call.Refuse("the ANY argument requires COUNT argument"u8)
            : ApplyStatus.Applied;
    }
}
