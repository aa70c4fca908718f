using System.Buffers;
using System.Runtime.InteropServices;
using System.Text;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Requests;
using Holdfast.Runtime.Peers;

namespace Holdfast.Runtime.Data.PubSub;

/// <summary>Who asked something that other nodes answer too: a client here, or a node or proxy.</summary>
internal readonly record struct Asker(EngineSession? Session, Peer? Peer, ulong Id)
{
    /// <summary>Answers.</summary>
    public void Answer(Reply reply)
    {
        reply.Id = Id;
        if (Session is not null)
        {
            Session.Reply(reply);
        }
        else
        {
            Peer!.ReplyToMessage(reply);
        }
    }

    /// <summary>Replies with an error.</summary>
    public void Refuse(NodeId self, FaultCode fault, Outcome outcome, ReadOnlySpan<byte> detail) =>
        Answer(new Reply { ServedBy = self, Fault = fault, Outcome = outcome, Payload = detail });
}

/// <summary>A message, a broadcast or a query about subscribers, whose reply combines those of several nodes.</summary>
internal sealed class OpenQuestion(Asker asker, Operation operation)
{
    private const int MostBytes = 16 << 20;

    // The peers that have not replied, and whether the reply waits for each.
    private List<(Peer Peer, bool IsAwaited)>? _pending;
    private long _number;
    private bool _hasTooMany;
    private byte[]? _incomplete;

    /// <summary>The error for a message that a proxy's relay has not acknowledged.</summary>
    public static ReadOnlySpan<byte> Unconfirmed => "the cluster didn't confirm the message; some subscribers may have got it"u8;

    /// <summary>Whether the request is a commit's message, for which the other requests of a partition wait (docs/adr/0075).</summary>
    public bool IsOfCommit => asker.Session is { PublishesCommits: true };

    /// <summary>Whether the request fails unless every peer replies or is down.</summary>
    public bool RequiresAll { get; init; }

    /// <summary>The channel that a notice names if a peer misses the request; null if it gets none.</summary>
    public (ChannelKind Kind, byte[] Name)? Channel { get; set; }

    /// <summary>How many of the awaited peers have not replied.</summary>
    public int Outstanding { get; private set; }

    /// <summary>How often each name is listened to, where that is the question.</summary>
    public Dictionary<byte[], long>? Names { get; } = operation == Operation.Listeners ? new(BytesComparer.Instance) : null;

    /// <summary>The replies so far, if the request is a broadcast.</summary>
    public ArrayBufferWriter<byte>? Replies { get; } = operation == Operation.Broadcast ? new() : null;

    /// <summary>Whether there is a connection to any of them.</summary>
    public bool AwaitsConnectedPeer => _pending!.Exists(static sent => sent.IsAwaited && sent.Peer.UnsentBulkBytes < long.MaxValue);

    /// <summary>Records that a peer should get the request, and whether the reply waits for that peer.</summary>
    public void SentTo(Peer peer, bool isAwaited)
    {
        (_pending ??= []).Add((peer, isAwaited));
        Outstanding += isAwaited ? 1 : 0;
    }

    /// <summary>The addresses of the awaited peers that have not replied, except those that are gone.</summary>
    public string[] FindMissing(Func<Peer, bool> isGone) =>
        [.. _pending!.Where(sent => sent.IsAwaited && !isGone(sent.Peer)).Select(static sent => sent.Peer.Address)];

    /// <summary>Makes the request fail, because the peers at these addresses have not replied.</summary>
    public void Fail(string[] missing) =>
        _incomplete ??= Encoding.UTF8.GetBytes($"the node or proxy at {string.Join(" and ", missing)} didn't reply in time");

    /// <summary>When an awaited peer last made progress. One that has acknowledged a later request has lost this one.</summary>
    public long LastProgressMicros(ulong id)
    {
        long micros = long.MinValue;
        foreach ((Peer peer, bool isAwaited) in CollectionsMarshal.AsSpan(_pending))
        {
            micros = isAwaited && peer.MessageAcks.AcknowledgedId < id ? Math.Max(micros, peer.MessageAcks.ProgressMicros) : micros;
        }

        return micros;
    }

    /// <summary>Adds the number of those who got a message.</summary>
    public void Add(long receivers) => _number += receivers;

    /// <summary>There are more names than one answer may have.</summary>
    public void RefuseNames() => _hasTooMany = true;

    /// <summary>Adds what another node answered.</summary>
    public void Add(Peer from, in Reply reply)
    {
        // A restarted proxy before 0.5.0 replies twice, because it also gets the requests for its predecessor at the same address.
        if (!TryRemovePending(from))
        {
            return;
        }

        if (RequiresAll && reply is { Fault: FaultCode.Timeout, Payload.IsEmpty: false })
        {
            // A proxy's relay names the peers that it is missing.
            _incomplete = reply.Payload.ToArray();
            return;
        }

        if (reply.Fault != FaultCode.None && Channel is not null)
        {
            SentTo(from, isAwaited: false);
            return;
        }

        _hasTooMany |= reply.Fault != FaultCode.None;
        _number += reply.Number;
        Replies?.Write(reply.Payload);
        var names = new ResultReader(reply.Payload);
        while (Names is not null && reply.Fault == FaultCode.None && names.TryRead(out ResultNode name) && names.TryRead(out ResultNode count))
        {
            ListenerTable.Add(Names, name.Bytes.ToArray(), count.Number);
        }
    }

    /// <summary>Gives the answer.</summary>
    public void Finish(NodeId self, long nowMicros)
    {
        if (!TryReportMissed(nowMicros) || _incomplete is not null)
        {
            asker.Refuse(self, FaultCode.Timeout, Outcome.Unknown, _incomplete is null ? Unconfirmed : _incomplete);
            return;
        }

        var reply = new Reply { ServedBy = self, Outcome = Outcome.Done, Number = _number };
        if (Replies is not null)
        {
            bool fits = !_hasTooMany && (asker.Peer is null || Replies.WrittenCount <= MostBytes);
            (reply.Fault, reply.Outcome) = fits ? (FaultCode.None, Outcome.Done) : (FaultCode.InvalidArgument, Outcome.NotApplied);
            reply.Payload = fits ? Replies.WrittenSpan : "another node returned an error, or the replies exceed 16 MiB"u8;
        }

        if (Names is null)
        {
            asker.Answer(reply);
            return;
        }

        var payload = new ArrayBufferWriter<byte>();
        var writer = new ResultWriter(payload);
        _hasTooMany |= Names.Count > ListenerQuestion.MostNames;
        foreach ((byte[] name, long count) in _hasTooMany ? [] : Names)
        {
            writer.Bytes(name);
            writer.Integer(count);
        }

        if (_hasTooMany || payload.WrittenCount > MostBytes)
        {
            reply.Fault = FaultCode.InvalidArgument;
            reply.Outcome = Outcome.NotApplied;
            reply.Payload = "too many channels match for one reply; use a narrower pattern"u8;
        }
        else
        {
            reply.Payload = payload.WrittenSpan;
        }

        asker.Answer(reply);
    }

    // A proxy doesn't know who has missed a message, so its publisher gets an error.
    private bool TryReportMissed(long nowMicros)
    {
        foreach ((Peer peer, _) in Channel is null ? [] : CollectionsMarshal.AsSpan(_pending))
        {
            if (peer.Outgoing is not { } link)
            {
                return false;
            }

            link.Miss(Channel!.Value.Kind, Channel.Value.Name, nowMicros);
        }

        return true;
    }

    private bool TryRemovePending(Peer peer)
    {
        for (int i = 0; i < _pending?.Count; i++)
        {
            if (_pending[i].Peer == peer)
            {
                Outstanding -= _pending[i].IsAwaited ? 1 : 0;
                _pending.RemoveAt(i);
                return true;
            }
        }

        return false;
    }
}
