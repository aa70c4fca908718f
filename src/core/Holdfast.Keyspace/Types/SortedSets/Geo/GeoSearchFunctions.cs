using Holdfast.Api;

namespace Holdfast.Keyspace;

/// <summary>The functions that look for places in a part of the map.</summary>
internal static class GeoSearchFunctions
{
    public static FunctionImplementation[] All { get; } =
    [
        new(Function.GeoSearch, (ref call) => Run(ref call, GeoSearchForm.Search, stores: false)),
        new(Function.GeoSearchStore, (ref call) => Run(ref call, GeoSearchForm.Search, stores: true)) { Effort = WriteEffort.AllElements },
        new(Function.GeoRadius, (ref call) => Run(ref call, GeoSearchForm.AroundPlace, stores: false)),
        new(Function.GeoRadiusStore, (ref call) => Run(ref call, GeoSearchForm.AroundPlace, stores: true))
        {
            Effort = WriteEffort.AllElements,
        },
        new(Function.GeoRadiusByMember, (ref call) => Run(ref call, GeoSearchForm.AroundMember, stores: false)),
        new(Function.GeoRadiusByMemberStore, (ref call) => Run(ref call, GeoSearchForm.AroundMember, stores: true))
        {
            Effort = WriteEffort.AllElements,
        },
    ];

    private static ApplyStatus Run(ref CallContext call, GeoSearchForm form, bool stores)
    {
        // As the commands have it: only that for searches names the destination first.
        CallKey source = call.NextKey();
        CallKey destination = stores ? call.NextKey() : source;
        if (form == GeoSearchForm.Search && stores)
        {
            CallKey first = source;
            source = destination;
            destination = first;
        }

        if (!call.TryOpenSortedSet(source, out SortedSetEdit set))
        {
            return ApplyStatus.WrongType;
        }

        if (!GeoSearch.TryRead(ref call, form, stores, set, out GeoSearch search, out ApplyStatus status))
        {
            return status;
        }

        List<FoundPlace> places = set.Count == 0 ? [] : search.Find(call, set);
        if (!stores)
        {
            return Show(call, search, set, places);
        }

        SortedSetEdit result = call.Replace<SortedSetEdit>(destination, KeyType.SortedSet);
        using var filler = new SortedSetFiller(result);
        foreach (FoundPlace place in places)
        {
            filler.Add(set.MemberAt(place.Rank, out double score), search.StoresDistance ? place.Distance / search.UnitMeters : score);
        }

        filler.Complete();
        call.Result.Integer(places.Count);
        return ApplyStatus.Applied;
    }

    private static ApplyStatus Show(in CallContext call, GeoSearch search, SortedSetEdit set, List<FoundPlace> places)
    {
        int parts = 1 + (search.WithDistance ? 1 : 0) + (search.WithScore ? 1 : 0) + (search.WithPoint ? 1 : 0);
        call.Result.Array(places.Count);
        foreach (FoundPlace place in places)
        {
            call.Meter.Add(parts * WorkMeter.TreeSteps);
            if (parts > 1)
            {
                call.Result.Array(parts);
            }

            call.WriteElement(set.MemberAt(place.Rank, out double score));
            if (search.WithDistance)
            {
                call.Result.Bytes(GeoPoint.FormatDistance(place.Distance / search.UnitMeters));
            }

            if (search.WithScore)
            {
                call.Result.Integer((long)score);
            }

            if (search.WithPoint)
            {
                GeoFunctions.WritePoint(call, GeoPoint.OfCell((ulong)score));
            }

            if (call.HasLongResult)
            {
                return call.RefuseLength();
            }
        }

        return ApplyStatus.Applied;
    }
}
