using Holdfast.Api;

namespace Holdfast.Keyspace;

/// <summary>MAXLEN or MINID with their options, of XADD and XTRIM.</summary>
internal struct StreamTrim
{
    // All of these are part of what the log means, and never change.
    // With ~ entries go in whole runs, as Redis drops whole nodes. These bound the settings, so that one call can remove a run.
    private const int MaxRunEntries = 10_000;
    private const int MaxRunBytes = 1 << 20;

    // The default of LIMIT is this many runs, or one run of the maximum length if the setting is zero.
    private const int DefaultRuns = 100;

    private ReferencePolicy? _policy;
    private long? _maxLength;
    private StreamId? _minId;
    private long? _limit;
    private bool _isApproximate;

    /// <summary>Whether MAXLEN or MINID was given.</summary>
    public readonly bool HasStrategy => _maxLength is not null || _minId is not null;

    /// <summary>Reads an option with its arguments; null when the word is none.</summary>
    public ApplyStatus? Read(scoped ReadOnlySpan<byte> word, ref CallContext call) =>
        _policy is null && call.Rules.FollowsRedis8 && (_policy = GroupReferences.ParsePolicy(word)) is not null ? ApplyStatus.Applied
        : call.ArgumentsLeft == 0 ? null
        : word.Is("maxlen"u8) ? ReadStrategy(ref call, isByLength: true)
        : word.Is("minid"u8) ? ReadStrategy(ref call, isByLength: false)
        : word.Is("limit"u8) ? ReadLimit(ref call)
        : null;

    /// <summary>Checks that the options fit together.</summary>
    public readonly ApplyStatus Check(in CallContext call, bool needsStrategy) =>
        _limit > 0 && !HasStrategy ? call.Refuse("syntax error, LIMIT cannot be used without specifying a trimming strategy"u8)
        : needsStrategy && !HasStrategy ? call.Refuse("syntax error, XTRIM must be called with a trimming strategy"u8)
        : _limit is not null && !_isApproximate ? call.Refuse("syntax error, LIMIT cannot be used without the special ~ option"u8)
        : ApplyStatus.Applied;

    /// <summary>About how many entries <see cref="Apply"/> looks at.</summary>
    public readonly long Estimate(StreamView view)
    {
        long excess = ExcessOf(view);
        return excess > 0 && _policy == ReferencePolicy.Acknowledged ? view.Length : excess;
    }

    /// <summary>Removes entries, and gives how many.</summary>
    /// <param name="stream">The stream.</param>
    /// <param name="settings">The size of a run.</param>
    /// <param name="isBounded">Whether it stops at the <see cref="TrimBounds"/>.</param>
    /// <param name="hasMore">Whether another call would go on where the bound of one call stopped this one.</param>
    public readonly long Apply(StreamEdit stream, in StreamSettings settings, bool isBounded, out bool hasMore)
    {
        hasMore = false;
        if (!HasStrategy)
        {
            return 0;
        }

        StreamView view = stream.View;
        long excess = ExcessOf(view);
        long runEntries = settings.BlockEntries is > 0 and < MaxRunEntries ? settings.BlockEntries : MaxRunEntries;
        long runBytes = settings.BlockBytes is > 0 and < MaxRunBytes ? settings.BlockBytes : MaxRunBytes;
        long defaultLimit = settings.BlockEntries == 0 ? MaxRunEntries : DefaultRuns * runEntries;
        long limit = !_isApproximate || _limit == 0 ? long.MaxValue : _limit ?? defaultLimit;
        long wanted = Math.Min(excess, limit);
        if (_policy is ReferencePolicy.Delete or ReferencePolicy.Acknowledged)
        {
            long removed = ApplyPolicy(stream, _policy.Value, wanted, _maxLength is null ? excess : view.Length, isBounded, out hasMore);
            hasMore &= limit == long.MaxValue;
            return removed;
        }

        long gone = view.Counters.Count - view.Length;
        long seen = 0;
        long bytes = 0;
        (long count, long bytesOfRuns) = (0, 0);
        (long maxSeen, long maxBytes) = isBounded ? (Math.Min(wanted, TrimBounds.MaxEntries), TrimBounds.MaxBytes) : (wanted, long.MaxValue);
        for (ItemCursor entries = stream.Items.From(0); seen < maxSeen && bytes < maxBytes && entries.MoveNext();)
        {
            stream.Meter.Add(1);
            seen++;
            bytes += entries.Current.Length;
            if (!_isApproximate || (gone + seen) % runEntries == 0 || bytes - bytesOfRuns >= runBytes)
            {
                (count, bytesOfRuns) = (seen, bytes);
            }
        }

        // The last run is whole when nothing follows it.
        count = seen > count && seen == view.Length ? seen : count;
        hasMore = seen < wanted && limit == long.MaxValue;
        stream.Trim(count);
        return count;
    }

    private readonly long ExcessOf(StreamView view) =>
        _maxLength is { } length ? view.Length - length : _minId?.Previous is { } last ? view.Entries(StreamId.Zero, last).Count : 0;

    // As in Redis, these policies trim exactly even with ~, and ACKED passes over the entries that a group still needs.
    private static long ApplyPolicy(StreamEdit stream, ReferencePolicy policy, long wanted, long candidates, bool isBounded, out bool hasMore)
    {
        hasMore = false;
        if (wanted <= 0)
        {
            return 0;
        }

        var references = new GroupReferences(stream);
        StreamId last = policy == ReferencePolicy.Acknowledged ? references.LastReadByAll : StreamId.Max;
        candidates = Math.Min(candidates, stream.View.Entries(StreamId.Zero, last).Count);
        long maxSeen = isBounded ? Math.Min(candidates, TrimBounds.MaxExamined(references.LookupsPerEntry)) : candidates;
        List<StreamId> scattered = [];
        (long seen, long leading, long bytes) = (0, 0, 0);
        for (; seen < maxSeen && leading + scattered.Count < wanted && !(isBounded && bytes >= TrimBounds.MaxBytes); seen++)
        {
            stream.Meter.Add(WorkMeter.TreeSteps);

            // Entries come before all other items, so releasing references doesn't move them.
            (StreamId id, int length) = (stream.View[seen].Id, stream.View[seen].Fields.Length);
            if (!references.Release(id, policy))
            {
                continue;
            }

            bytes += length;
            if (leading == seen)
            {
                leading++;
            }
            else
            {
                scattered.Add(id);
                stream.Notify(KeyEvent.XTrim);
            }
        }

        stream.Trim(leading);
        scattered.ForEach(id => stream.Take(new StreamItem { Part = StreamPart.Entry, Id = id }));
        hasMore = seen < candidates && leading + scattered.Count < wanted;
        return leading + scattered.Count;
    }

    private ApplyStatus ReadStrategy(ref CallContext call, bool isByLength)
    {
        if (HasStrategy)
        {
            return call.Refuse("syntax error, MAXLEN and MINID options at the same time are not compatible"u8);
        }

        ReadOnlySpan<byte> threshold = call.Next();
        if (call.ArgumentsLeft > 0 && threshold is [(byte)'~' or (byte)'='])
        {
            _isApproximate = threshold[0] == '~';
            threshold = call.Next();
        }

        if (!isByLength)
        {
            bool isId = StreamCalls.TryParseId(threshold, out StreamId id);
            _minId = id;
            return isId ? ApplyStatus.Applied : call.RefuseId();
        }

        bool isNumber = DecimalInteger.TryParse(threshold, out long length);
        _maxLength = length;
        return !isNumber ? ApplyStatus.NotAnInteger : length < 0 ? call.Refuse("The MAXLEN argument must be >= 0."u8) : ApplyStatus.Applied;
    }

    private ApplyStatus ReadLimit(ref CallContext call)
    {
        bool isNumber = DecimalInteger.TryParse(call.Next(), out long limit);
        _limit = limit;
        return !isNumber ? ApplyStatus.NotAnInteger : limit < 0 ? call.Refuse("The LIMIT argument must be >= 0."u8) : ApplyStatus.Applied;
    }
}
