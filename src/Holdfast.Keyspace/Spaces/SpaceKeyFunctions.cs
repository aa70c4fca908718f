using Holdfast.Api;

namespace Holdfast.Keyspace;

/// <summary>The functions on the keys and the history of a space (<see cref="SpaceCalls"/>).</summary>
internal static class SpaceKeyFunctions
{
    /// <summary>A page of events ends within a revision only at this size. Other pages end at <see cref="Limits.PageBytes"/>.</summary>
    private const int MaxChangesBytes = 4 * Limits.PageBytes;

    /// <summary>What an event counts for in a page, even if it is filtered out.</summary>
    private const int ScannedEventBytes = 32;

    public static FunctionImplementation[] All { get; } =
    [
        SpaceFunction.Of(Function.SpaceRead, Txn(static txn => !txn.Has<SpacePut>() && !txn.Has<SpaceDelete>())),
        SpaceFunction.Of(Function.SpaceTxn, Txn(static _ => true), EffortOfTxn),
        SpaceFunction.Of(Function.SpaceDelete, Txn(static txn => !txn.Has<SpacePut>()), EffortOfTxn),
        SpaceFunction.Of(Function.SpaceCompact, Compact),
        SpaceFunction.Of(Function.SpaceSize, Size),
        SpaceFunction.Of(Function.SpaceChanges, Changes),
    ];

    private static SpaceFunction.Body Txn(Predicate<SpaceTxn> isAllowed) =>
        (in CallContext call, SpaceEdit space, ReadOnlyMemory<byte> argument, SpaceOutput output) =>
            SpaceTxnCodec.Read(argument) is { } txn && isAllowed(txn) ? SpaceTxnRun.Run(call, space, txn, output) : SpaceError.Malformed;

    private static SpaceError Compact(in CallContext call, SpaceEdit space, ReadOnlyMemory<byte> argument, SpaceOutput output)
    {
        var input = new SpaceDecoder(argument);
        long revision = input.Number();
        SpaceError error = !input.IsComplete ? SpaceError.Malformed
            : revision <= space.View.Head.Compacted ? SpaceError.Compacted
            : revision > space.View.Revision ? SpaceError.FutureRevision
            : SpaceError.None;
        if (error == SpaceError.None)
        {
            space.Compact(revision);
        }

        return error;
    }

    private static SpaceError Size(in CallContext call, SpaceEdit space, ReadOnlyMemory<byte> argument, SpaceOutput output)
    {
        SpaceSize size = space.View.SizeWith(space.Head.Bytes);
        output.Fields.Flag(size.Exists);
        output.Fields.Number(size.Keys);
        output.Fields.Number(size.Versions);
        output.Fields.Number(size.Leases);
        output.Fields.Number(size.Bytes);
        return argument.IsEmpty ? SpaceError.None : SpaceError.Malformed;
    }

    private static SpaceError Changes(in CallContext call, SpaceEdit space, ReadOnlyMemory<byte> argument, SpaceOutput output)
    {
        var input = new SpaceDecoder(argument);
        var next = new VersionId(input.Number(), input.NumberUpTo(int.MaxValue));
        (SpaceKeys keys, bool withPrevious) = (input.Keys(), input.Flag());
        if (!input.IsComplete || next.Revision < 0)
        {
            return SpaceError.Malformed;
        }

        SpaceView view = space.View;
        SpaceHead head = view.Head;
        bool isKept = next.Revision >= head.Compacted || (next.Revision >= head.MinRevision && !next.IsBefore(head.Swept));
        if (isKept && next.Revision <= view.Revision)
        {
            next = WriteEvents(view, next, keys, withPrevious, output);
        }

        output.Fields.Flag(false);
        output.Fields.Number(next.Revision);
        output.Fields.Number(next.Index);
        return SpaceError.None;
    }

    private static VersionId WriteEvents(SpaceView view, VersionId from, SpaceKeys keys, bool withPrevious, SpaceOutput output)
    {
        long scanned = 0;
        for (ItemCursor items = view.From(view.VersionsFrom(from).Start); items.MoveNext(); scanned += ScannedEventBytes)
        {
            var version = SpaceVersion.Read(items.Current);
            bool matches = keys.Contains(version.Key);
            SpaceEntry entry = default;
            bool hasPrevious = matches && withPrevious && view.TryGetPrevious(version, out entry);
            SpaceVersion previous = hasPrevious ? view.VersionOf(entry) : default;
            output.Meter.Add(hasPrevious ? 4 * WorkMeter.TreeSteps : 4);
            long bytes = scanned + output.Bytes + (matches ? version.Size + previous.Size : 0);
            bool startsRevision = version.Id.Revision != from.Revision;
            if (scanned > 0 && bytes > (startsRevision ? Limits.PageBytes : MaxChangesBytes))
            {
                return startsRevision ? new VersionId(version.Id.Revision) : version.Id;
            }

            from = version.Id;
            if (matches)
            {
                output.Add(version);
            }

            if (hasPrevious)
            {
                output.Add(previous);
            }
            else if (matches)
            {
                output.Fields.Flag(false);
            }
        }

        return new VersionId(view.Revision + 1);
    }

    private static long EffortOfTxn(SpaceView view, ReadOnlyMemory<byte> argument) =>
        SpaceTxnCodec.Read(argument) is { } txn ? EffortOf(view, txn) : 0;

    private static long EffortOf(SpaceView view, SpaceTxn txn)
    {
        long effort = Math.Max(EffortOf(view, txn.Success), EffortOf(view, txn.Failure));
        for (int i = 0; i < txn.Compares.Count; i++)
        {
            effort += 2 * CountOf(view, SpacePart.Key, txn.Compares[i].Keys);
        }

        return effort;
    }

    private static long EffortOf(SpaceView view, IReadOnlyList<SpaceOperation> branch)
    {
        long effort = 0;
        for (int i = 0; i < branch.Count; i++)
        {
            effort += branch[i] switch
            {
                SpaceRange range =>
                    4 * (CountOf(view, SpacePart.Key, range.Keys) + (range.Revision > 0 ? CountOf(view, SpacePart.Past, range.Keys) : 0)),
                SpacePut { KeepsValue: true } put when view.TryGet(put.Key.Span, out SpaceEntry entry) =>
                    SpaceFunction.WriteCost + (view.VersionOf(entry).Value.Length / 1024),
                SpaceDelete delete => SpaceFunction.WriteCost * CountOf(view, SpacePart.Key, delete.Keys),
                SpaceTxn nested => EffortOf(view, nested),
                _ => SpaceFunction.WriteCost,
            };
        }

        return effort;
    }

    private static long CountOf(SpaceView view, SpacePart part, SpaceKeys keys) => keys.IsSingle ? 1 : view.RangeOf(part, keys).Count;
}
