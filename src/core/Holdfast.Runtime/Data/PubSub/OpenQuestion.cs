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

    private List<Receiver>? _pending;
    private long _number;
    private bool _hasTooMany;
    private byte[]? _incomplete;

    /// <summary>The error for a message that a proxy's relay has not acknowledged.</summary>
    public static ReadOnlySpan<byte> Unconfirmed => "the cluster didn't confirm the message; some subscribers may have got it"u8;

    /// <summary>Whether the request is a commit's message, for which the other requests of a partition wait (docs/adr/0075).</summary>
    public bool IsOfCommit => asker.Session is { PublishesCommits: true };

    /// <summary>Whether the request fails unless every peer replies or is down.</summary>
    public bool RequiresAll { get; init; }

    /// <summary>The encoded request, if it requires all peers.</summary>
    public byte[]? Encoded { get; set; }

    /// <summary>Whether the request has waited for a peer to reconnect.</summary>
    public bool WasDisconnected { get; private set; }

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
    public void SentTo(Peer peer, bool isAwaited, bool isSent = true)
    {
        (_pending ??= []).Add(new Receiver(peer, isAwaited, isSent ? peer.Incoming.Link : null));
        Outstanding += isAwaited ? 1 : 0;
    }

    /// <summary>Retries the request where it can't run twice: at the peers that were never sent it, or have restarted since.</summary>
    public void Retry(Func<Peer, byte[], bool> trySend)
    {
        foreach (ref Receiver receiver in CollectionsMarshal.AsSpan(_pending))
        {
            Peer peer = receiver.Peer;
            WasDisconnected |= receiver.IsAwaited && peer.UnsentBulkBytes == long.MaxValue;
            if (receiver.IsAwaited && receiver.Link != peer.Incoming.Link && receiver.Link != 0 && trySend(peer, Encoded!))
            {
                receiver = receiver with { Link = peer.Incoming.Link };
            }
        }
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
        foreach ((Peer peer, bool isAwaited, _) in CollectionsMarshal.AsSpan(_pending))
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

        if (RequiresAll && reply.Fault == FaultCode.Timeout)
        {
            // A proxy's relay names the peers that it is missing.
            _incomplete = reply.Payload.IsEmpty ? _incomplete : reply.Payload.ToArray();
            Fail([from.Address]);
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
        foreach ((Peer peer, _, _) in Channel is null ? [] : CollectionsMarshal.AsSpan(_pending))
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

    /// <summary>A peer that has not replied.</summary>
    /// <param name="Peer">The peer.</param>
    /// <param name="IsAwaited">Whether the reply waits for it.</param>
    /// <param name="Link">Its <see cref="IncomingMessages.Link"/> when the request was sent; null if it wasn't.</param>
    private readonly record struct Receiver(Peer Peer, bool IsAwaited, ulong? Link);
}
