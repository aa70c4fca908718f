using Holdfast.Api;

namespace Holdfast.Keyspace;

/// <summary>The functions on the keys and the history of a space (<see cref="SpaceCalls"/>).</summary>
internal static class SpaceKeyFunctions
{
    /// <summary>A page of events ends within a revision only at this size. Other pages end at <see cref="Limits.PageBytes"/>.</summary>
    private const int MaxChangesBytes = 4 * Limits.PageBytes;

    /// <summary>What an event counts for in a page, even if it is filtered out.</summary>
    private const int ScannedEventBytes = 32;

    /// <summary><see cref="SpaceCalls.Unchanged"/> starts no further range after visiting this many items.</summary>
    private const int MaxVisitedItems = 1_000_000;

    public static FunctionImplementation[] All { get; } =
    [
        SpaceFunction.Of(Function.SpaceRead, Txn(static txn => !txn.Has<SpacePut>() && !txn.Has<SpaceDelete>())),
        SpaceFunction.Of(Function.SpaceTxn, Txn(static _ => true)) with { Effort = SpaceTxnEffort.Effort },
        SpaceFunction.Of(Function.SpaceDelete, Txn(static txn => !txn.Has<SpacePut>())) with { Effort = SpaceTxnEffort.Effort },
        SpaceFunction.Of(Function.SpaceCompact, Compact),
        SpaceFunction.Of(Function.SpaceSize, Size),
        SpaceFunction.Of(Function.SpaceChanges, Changes),
        SpaceFunction.Of(Function.SpaceUnchanged, Unchanged),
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
            CompactedChanges.Forget(space);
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

    private static SpaceError Unchanged(in CallContext call, SpaceEdit space, ReadOnlyMemory<byte> argument, SpaceOutput output)
    {
        var input = new SpaceDecoder(argument);
        IReadOnlyList<SpaceKeys> ranges = input.List(static item => item.Keys());
        if (!input.IsComplete || ranges.Count > SpaceLimits.MaxOperations || !ranges.All(static keys => keys.IsWithinLimits))
        {
            return SpaceError.Malformed;
        }

        long visited = 0;
        for (int i = 0; i < ranges.Count && visited < MaxVisitedItems; i++)
        {
            output.Meter.Add(8 * WorkMeter.TreeSteps);
            output.Fields.Flag(true);
            output.Fields.Number(CompactedChanges.UnchangedFrom(space.View, ranges[i], output.Meter, ref visited));
        }

        output.Fields.Flag(false);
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
}
