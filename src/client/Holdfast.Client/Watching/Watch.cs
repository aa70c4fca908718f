using System.Runtime.CompilerServices;
using Holdfast.Api;
using Holdfast.Client.Calls;
using Holdfast.Client.Cluster;
using Holdfast.Primitives;

namespace Holdfast.Client.Watching;

/// <summary>One watch: the changes of all partitions, each key's in order, with where the whole stands after each.</summary>
internal sealed class Watch(Caller caller, ClusterIdentity identity, HoldfastClientOptions options, WatchOptions wanted)
{
    /// <summary>Above this, a token with each event would cost more than the event (as over HTTP).</summary>
    private const int MostTokens = 64;

    private HistoryCursor _cursor = new([]);
    private uint _cluster;
    private uint _epoch;

    /// <summary>The events, until the caller goes.</summary>
    /// <exception cref="HoldfastException">The token is of no use here, or the nodes refuse the watch.</exception>
    public async IAsyncEnumerable<WatchEvent> RunAsync([EnumeratorCancellation] CancellationToken cancellationToken)
    {
        IEnumerable<WatchEvent> gaps = await BeginAsync(cancellationToken).ConfigureAwait(false);
        while (true)
        {
            foreach (WatchEvent gap in gaps)
            {
                yield return gap;
            }

            yield return Event(WatchEventKind.Progress, default, Revision.None);

            var polls = new ChangePolls(caller, options, wanted);
            await using (polls.ConfigureAwait(false))
            {
                polls.Continue(_cursor);
                while (await NextAsync(polls, cancellationToken).ConfigureAwait(false) is var (partition, page))
                {
                    List<WatchEvent> events = EventsOf(partition, page);
                    polls.Continue(_cursor);
                    foreach (WatchEvent change in events)
                    {
                        yield return change;
                    }
                }
            }

            gaps = await SkipToEndsAsync(cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Finds where the watch starts, and returns the gaps before that.</summary>
    private async Task<IEnumerable<WatchEvent>> BeginAsync(CancellationToken cancellationToken)
    {
        // Fetched each time: a recovery may have started another epoch since the client was created.
        ClusterInfo cluster = await identity.AskAsync(timeout: null, cancellationToken).ConfigureAwait(false);
        _cluster = FingerprintOf(cluster);
        _epoch = (uint)cluster.Epoch;
        WatchToken? from = wanted.From is { } text ? TokenOf(text) : null;
        Revision[] resumed = from?.Positions.ToArray() ?? [];
        bool resumes = from?.Cluster == _cluster && from.Epoch == _epoch;

        // The token may name partitions that the node has not reported yet.
        Revision[] ends = await ReadEndsAsync(Math.Max(cluster.Partitions, resumes ? resumed.Length : 0), cancellationToken)
            .ConfigureAwait(false);
        if (resumes && resumed.Zip(ends).Any(pair => pair.First > pair.Second))
        {
            throw Refusal("the resume token refers to a revision that the cluster has not reached");
        }

        _cursor = new HistoryCursor(resumes ? resumed : ends);
        _cursor.Grow(ends.Length);
        return resumes || from is null ? [] : GapsSince(resumed, WatchGapReason.Epoch);
    }

    /// <summary>The next page; null if a marker is lost, or if the endpoints now lead to a cluster that has taken over.</summary>
    private async ValueTask<(int Partition, Answer Page)?> NextAsync(ChangePolls polls, CancellationToken cancellationToken)
    {
        try
        {
            (int partition, Answer page) = await polls.NextAsync(cancellationToken).ConfigureAwait(false);

            // A takeover raises the revisions. The other cluster's history may have dropped that jump, and then reports a gap.
            bool isSuspect = (ulong)page.Number >= _cursor[partition].Value + (Revision.MaxLost / 2) || page.Flags.HasFlag(ReplyFlags.Gap);
            bool isOver = HistoryCursor.HasLostMarkers(page.Flags)
                || (isSuspect && FingerprintOf(await IdentifyAsync(cancellationToken).ConfigureAwait(false)) != _cluster);
            return isOver ? null : (partition, page);
        }
        catch (HoldfastException refusal) when (refusal.Code == FaultCode.BadRequest)
        {
            // The other cluster may have fewer partitions.
            if (FingerprintOf(await IdentifyAsync(cancellationToken).ConfigureAwait(false)) == _cluster)
            {
                throw;
            }

            return null;
        }
    }

    private async Task<ClusterInfo> IdentifyAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            try
            {
                return await identity.AskAsync(timeout: null, cancellationToken).ConfigureAwait(false);
            }
            catch (HoldfastException failure) when (!ChangePolls.IsFinal(failure))
            {
                await Task.Delay(ChangePolls.Pause, options.Clock, cancellationToken).ConfigureAwait(false);
            }
        }
    }

    /// <summary>Continues from the ends of all partitions, since a lost marker leaves the order of the others unknown.</summary>
    private async Task<IEnumerable<WatchEvent>> SkipToEndsAsync(CancellationToken cancellationToken)
    {
        Revision[] from = _cursor.Positions.ToArray();
        while (true)
        {
            try
            {
                ClusterInfo cluster = await IdentifyAsync(cancellationToken).ConfigureAwait(false);
                if (FingerprintOf(cluster) != _cluster)
                {
                    _cursor = new HistoryCursor(await ReadEndsAsync(cluster.Partitions, cancellationToken).ConfigureAwait(false));
                    (_cluster, _epoch) = (FingerprintOf(cluster), (uint)cluster.Epoch);
                    return GapsSince(from, WatchGapReason.Epoch);
                }

                Revision[] ends = await ReadEndsAsync(from.Length, cancellationToken).ConfigureAwait(false);
                _cursor.Advance(ends);
                return GapsSince(from, WatchGapReason.History);
            }
            catch (HoldfastException failure) when (!ChangePolls.IsFinal(failure))
            {
                await Task.Delay(ChangePolls.Pause, options.Clock, cancellationToken).ConfigureAwait(false);
            }
        }
    }

    /// <summary>The ends of all partitions in one layout. Idle ones are included, or the watch would read their old history.</summary>
    private async Task<Revision[]> ReadEndsAsync(int partitions, CancellationToken cancellationToken)
    {
        (_, SlotLayout layout) = await identity.AssumeAsync(timeout: null, cancellationToken).ConfigureAwait(false);
        Answer[] ends = await AllPartitions.ReadAsync(
            caller,
            layout.WithPartitions(Math.Max(layout.Partitions, partitions)),
            static current => PartitionId.First(current.Partitions),
            new Call { Operation = Operation.Changes, Flags = RequestFlags.FromNow },
            cancellationToken).ConfigureAwait(false);
        return Array.ConvertAll(ends, static end => new Revision((ulong)end.Number));
    }

    private static uint FingerprintOf(ClusterInfo cluster) => WatchToken.FingerprintOf(cluster.Id ?? string.Empty);

    private static WatchToken TokenOf(string text) =>
        WatchToken.TryParse(text, out WatchToken? token) && token.Positions.Length <= SlotLayout.MaxPartitions
            ? token
            : throw Refusal("the resume token is malformed");

    /// <summary>A gap for each partition. They have no tokens: a caller that saw only some of them must see all again.</summary>
    private WatchEvent[] GapsSince(Revision[] from, WatchGapReason reason) => Array.ConvertAll(
        PartitionId.First(_cursor.Partitions),
        partition => new WatchEvent(WatchEventKind.Gap, partition, _cursor[(int)partition.Value], token: null)
        {
            Gap = new WatchGap(from.ElementAtOrDefault((int)partition.Value), reason),
        });

    private List<WatchEvent> EventsOf(int number, Answer page)
    {
        var events = new List<WatchEvent>();
        var partition = new PartitionId((uint)number);
        Revision from = _cursor[number];
        ReadOnlySpan<byte> items = page.Payload;
        while (_cursor.TryRead(number, ref items, new Revision((ulong)page.Number), out ChangeItem present, withMarkers: wanted.Whole))
        {
            if (present.Kind == ChangeKind.Slots)
            {
                SlotMarker? marker = SlotMarker.Read(present.Value);
                events.Add(Event((WatchEventKind)present.Kind, partition, present.Revision) with { Marker = marker });
                continue;
            }

            bool isEdit = present.Kind == ChangeKind.Edit;
            events.Add(Event(isEdit ? WatchEventKind.Edit : (WatchEventKind)present.Kind, partition, present.Revision) with
            {
                Key = present.Key.ToArray(),
                Value = isEdit ? default : present.Value.ToArray(),
                Type = isEdit ? new EditReader(present.Value).Type : default,
                Edits = isEdit && !wanted.Whole ? WatchEdit.ListOf(present.Value) : [],
                Log = isEdit && wanted.Whole ? present.Value.ToArray() : default,
                IsEvicted = present.IsEvicted,
                DeadlineMs = present.DeadlineMs,
                TimeToLive = TimeLeft.Of(present.TimeToLiveMs),
                Transaction = present.Transaction.IsNone ? null : present.Transaction.ToString(),
            });
        }

        if (!items.IsEmpty && !_cursor.IsWaiting(number))
        {
            string detail = $"partition {partition} returned malformed changes";
            throw new HoldfastException(new Fault(FaultCode.Unsupported, Outcome.NotApplied, detail));
        }

        bool hasGap = page.Flags.HasFlag(ReplyFlags.Gap);
        if (hasGap)
        {
            events.Add(Event(WatchEventKind.Gap, partition, _cursor[number]) with { Gap = new WatchGap(from, WatchGapReason.History) });
        }

        if (wanted.Whole || (!hasGap && (events.Count == 0 || _cursor.Partitions > MostTokens)))
        {
            events.Add(Event(WatchEventKind.Progress, partition, _cursor[number]));
        }

        return events;
    }

    private WatchEvent Event(WatchEventKind kind, PartitionId partition, Revision revision)
    {
        bool hasToken = _cursor.Partitions <= MostTokens || kind == WatchEventKind.Progress;
        if (!hasToken)
        {
            return new WatchEvent(kind, partition, revision, token: null);
        }

        Revision[] positions = [.. _cursor.Positions];
        return new WatchEvent(kind, partition, revision, new Lazy<string>(() => new WatchToken(_cluster, _epoch, positions).ToString()));
    }

    private static HoldfastException Refusal(string detail) => new(new Fault(FaultCode.BadRequest, Outcome.NotApplied, detail));
}
