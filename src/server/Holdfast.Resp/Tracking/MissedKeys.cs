using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Resp.Protocol;
using Holdfast.Resp.Replies;

namespace Holdfast.Resp.Tracking;

/// <summary>
/// CLIENT MISSED: the tracked keys that changed since a position, from the leaders' histories. Where that can't be known, or is more than a cache is worth,
/// the answer is that all may have.
/// </summary>
/// <param name="client">Who asks.</param>
/// <param name="from">The position in each partition. The result is a set, so the order across hand-overs doesn't matter.</param>
internal sealed class MissedKeys(TrackingClient client, Revision[] from) : GatheredReply
{
    private const int MostKeys = 100_000;
    private const long MostReadBytes = 64L << 20;

    // Each partition's last revision when it was first asked: later changes come from the feed.
    private readonly Revision?[] _ends = new Revision?[from.Length];
    private HashSet<byte[]>? _names = new(BytesComparer.Instance);
    private long _readBytes;

    /// <summary>Asks each partition for its first page.</summary>
    public void Start(RespSession session)
    {
        for (int partition = 0; partition < from.Length; partition++)
        {
            Ask(session, partition, from[partition]);
        }
    }

    /// <inheritdoc/>
    protected override bool Take(RespSession session, int part, in Reply reply)
    {
        _readBytes += reply.Payload.Length;
        if ((reply.Flags & ReplyFlags.Gap) != ReplyFlags.None || reply.Revision < from[part] || _readBytes > MostReadBytes)
        {
            _names = null;
        }

        ReadOnlySpan<byte> page = reply.Payload;
        while (_names is not null && ChangeItem.TryRead(ref page, out ChangeItem change))
        {
            ReadOnlySpan<byte> name = KeyDatabase.NameOf(change.Key);
            if (change.Kind is not (ChangeKind.Flush or ChangeKind.Slots) && client.Tracks(name)
                && (!client.Has(TrackingOptions.Broadcast) || session.MayRead(name)))
            {
                _names.GetAlternateLookup<ReadOnlySpan<byte>>().Add(name);
            }

            _names = change.Kind == ChangeKind.Flush || _names.Count > MostKeys ? null : _names;
        }

        var through = new Revision((ulong)reply.Number);
        if (_names is not null && !Failed && through < (_ends[part] ??= reply.Revision))
        {
            Ask(session, part, through);
        }

        return false;
    }

    /// <inheritdoc/>
    protected override void WriteResult(RespWriter writer) => InvalidationText.WriteNames(writer, _names);

    private void Ask(RespSession session, int partition, Revision after)
    {
        Outstanding++;
        session.Send(new Request
        {
            Operation = Operation.Changes,
            Id = RequestId.Of(Number, partition),
            Partition = new PartitionId((uint)partition),
            Revision = after,
            SlotVersion = HistoryCursor.AnySlotVersion,
            Value = StringFilter.NoValues.AddTo(ChangeItem.AskForEditsInBrief),
        });
    }
}
