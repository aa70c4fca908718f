using System.Globalization;
using System.Text;
using Holdfast.Api;
using Holdfast.Redis;

namespace Holdfast.Keyspace;

/// <summary>The functions on places, which are members of sorted sets with the numbers of their cells as scores.</summary>
internal static class GeoFunctions
{
    private const int HashLetters = 11;
    private const double MaxHashedLatitude = 90;

    public static FunctionImplementation[] All { get; } =
    [
        new(Function.GeoAdd, GeoAdd) { Effort = WriteEffort.PerArgument },
        new(Function.GeoDist, GeoDist),
        new(Function.GeoHash, (ref call) => Show(
            ref call, static (in call, score) => call.Result.Bytes(HashOf(PointOf(call, score))), static (in call) => call.Result.Null())),
        new(Function.GeoPos, (ref call) => Show(
            ref call, static (in call, score) => WritePoint(call, PointOf(call, score)), static (in call) => call.Result.NullArray())),
    ];

    private delegate void ScoreWriter(in CallContext call, double score);

    private delegate void NothingWriter(in CallContext call);

    /// <summary>The place of a member with any score. One that is out of range converts to an integer as in Redis on x64.</summary>
    public static GeoPoint PointOf(in CallContext call, double score) => GeoPoint.OfCell(
        call.Rules.HasLegacyFloats || score is >= 0 and < 18446744073709551616.0 ? (ulong)score : score < 0 ? (ulong)(long)score : 0);

    /// <summary>Writes where a place is.</summary>
    public static void WritePoint(in CallContext call, in GeoPoint point)
    {
        call.Result.Array(2);
        if (!call.Rules.HasLegacyFloats)
        {
            call.Result.Double(point.Longitude);
            call.Result.Double(point.Latitude);
        }
        else
        {
            call.Result.Number(DegreesText.Format(point.Longitude));
            call.Result.Number(DegreesText.Format(point.Latitude));
        }
    }

    /// <summary>Reads a longitude and a latitude; else says why they are none.</summary>
    public static bool TryReadPoint(ref CallContext call, out GeoPoint point, out ApplyStatus status)
    {
        point = default;
        status = ApplyStatus.Applied;
        if (!DoubleText.TryParse(call.Next(), call.Rules.HasLegacyFloats, out double longitude)
            || !DoubleText.TryParse(call.Next(), call.Rules.HasLegacyFloats, out double latitude))
        {
            status = call.RefuseFloat();
            return false;
        }

        point = new GeoPoint(longitude, latitude);
        if (!point.IsOnMap)
        {
            status = call.Refuse(Encoding.ASCII.GetBytes($"invalid longitude,latitude pair {Text(longitude)},{Text(latitude)}"));
        }

        return point.IsOnMap;
    }

    /// <summary>The meters of a unit; else says that it is none.</summary>
    public static bool TryReadUnit(ref CallContext call, out double meters, out ApplyStatus status)
    {
        ReadOnlySpan<byte> unit = call.Next();
        meters = Ascii.EqualsIgnoreCase(unit, "m"u8) ? 1
            : Ascii.EqualsIgnoreCase(unit, "km"u8) ? 1000
            : Ascii.EqualsIgnoreCase(unit, "ft"u8) ? 0.3048
            : Ascii.EqualsIgnoreCase(unit, "mi"u8) ? 1609.34
            : 0;
        status = meters > 0 ? ApplyStatus.Applied : call.Refuse("unsupported unit provided. please use M, KM, FT, MI"u8);
        return meters > 0;
    }

    /// <summary>GEOADD key [NX|XX] [CH] (longitude latitude member)...</summary>
    private static ApplyStatus GeoAdd(ref CallContext call)
    {
        CallKey key = call.NextKey();
        bool onlyNew = false, onlyPresent = false, countsChanges = false;
        for (CallContext ahead = call; ahead.ArgumentsLeft > 0; call = ahead)
        {
            ReadOnlySpan<byte> word = ahead.Next();
            bool isNew = Ascii.EqualsIgnoreCase(word, "nx"u8), isPresent = Ascii.EqualsIgnoreCase(word, "xx"u8), isChange = Ascii.EqualsIgnoreCase(word, "ch"u8);
            if (!isNew && !isPresent && !isChange)
            {
                break;
            }

            (onlyNew, onlyPresent, countsChanges) = (onlyNew || isNew, onlyPresent || isPresent, countsChanges || isChange);
        }

        if (call.ArgumentsLeft == 0 || call.ArgumentsLeft % 3 != 0 || (onlyNew && onlyPresent))
        {
            return call.RefuseSyntax();
        }

        CallContext places = call;
        while (places.ArgumentsLeft > 0)
        {
            if (!TryReadPoint(ref places, out _, out ApplyStatus status))
            {
                return status;
            }

            places.Next();
        }

        if (!call.TryOpenSortedSet(key, out SortedSetEdit set))
        {
            return ApplyStatus.WrongType;
        }

        var update = ScoreUpdate.Of(onlyNew, onlyPresent, countsChanges);
        while (call.ArgumentsLeft > 0)
        {
            _ = TryReadPoint(ref call, out GeoPoint point, out _);
            update.Apply(set, call.Next(), point.Score);
        }

        update.WriteResult(call);
        return ApplyStatus.Applied;
    }

    /// <summary>GEODIST key member member [unit].</summary>
    private static ApplyStatus GeoDist(ref CallContext call)
    {
        CallKey key = call.NextKey();
        ReadOnlySpan<byte> from = call.Next();
        ReadOnlySpan<byte> to = call.Next();
        double meters = 1;
        if (call.ArgumentsLeft > 1)
        {
            return call.RefuseSyntax();
        }

        if (call.ArgumentsLeft > 0 && !TryReadUnit(ref call, out meters, out ApplyStatus status))
        {
            return status;
        }

        if (!call.TryOpenSortedSet(key, out SortedSetEdit set))
        {
            return ApplyStatus.WrongType;
        }

        if (set.TryGetScore(from, out double fromScore) && set.TryGetScore(to, out double toScore))
        {
            call.Result.Bytes(GeoPoint.FormatDistance(PointOf(call, fromScore).DistanceTo(PointOf(call, toScore)) / meters));
        }
        else
        {
            call.Result.Null();
        }

        return ApplyStatus.Applied;
    }

    private static ApplyStatus Show(ref CallContext call, ScoreWriter write, NothingWriter writeNothing)
    {
        if (!call.TryOpenSortedSet(call.NextKey(), out SortedSetEdit set))
        {
            return ApplyStatus.WrongType;
        }

        call.Result.Array(call.ArgumentsLeft);
        while (call.ArgumentsLeft > 0)
        {
            if (set.TryGetScore(call.Next(), out double score))
            {
                write(call, score);
            }
            else
            {
                writeNothing(call);
            }
        }

        return ApplyStatus.Applied;
    }

    // The letters of geohash.org, whose map reaches to the poles. The last one has no bits left.
    private static byte[] HashOf(in GeoPoint point)
    {
        ulong bits = GeoCell.Of(point, GeoCell.MaxStep, MaxHashedLatitude).Bits;
        byte[] letters = new byte[HashLetters];
        for (int i = 0; i < HashLetters; i++)
        {
            int letter = i < HashLetters - 1 ? (int)(bits >> (47 - (5 * i))) & 31 : 0;
            letters[i] = "0123456789bcdefghjkmnpqrstuvwxyz"u8[letter];
        }

        return letters;
    }

    private static string Text(double number) =>
        double.IsPositiveInfinity(number) ? "inf" : double.IsNegativeInfinity(number) ? "-inf" : number.ToString("F6", CultureInfo.InvariantCulture);
}
