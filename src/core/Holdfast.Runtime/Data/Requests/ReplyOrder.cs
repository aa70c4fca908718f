using Holdfast.Api;

namespace Holdfast.Runtime.Data.Requests;

/// <summary>
/// Keeps the replies to a forwarded client behind that of its long read. A forwarding node takes a read that is still unanswered after
/// a later write for lost, and would fail it (docs/adr/0049). The node's other clients don't wait.
/// </summary>
internal sealed class ReplyOrder(EngineSession session)
{
    private readonly Dictionary<ushort, List<Place>> _byClient = [];

    /// <summary>Reserves the place of a reply that comes later.</summary>
    public void Reserve(ulong id)
    {
        if (!_byClient.TryGetValue(TagOf(id), out List<Place>? places))
        {
            _byClient.Add(TagOf(id), places = []);
        }

        places.Add(new Place(id, default));
    }

    /// <summary>Whether the reply to a request waits here.</summary>
    public bool Holds(ulong id) => _byClient.TryGetValue(TagOf(id), out List<Place>? places) && places.Exists(place => place.Id == id);

    /// <summary>Takes a reply if its client has a reserved place, and passes on all that are due; false if it can be sent as usual.</summary>
    public bool TryTake(in Reply reply)
    {
        ulong id = reply.Id;
        if (!_byClient.TryGetValue(TagOf(id), out List<Place>? places))
        {
            return false;
        }

        ReadOnlyMemory<byte> encoded = Replies.Encode(reply);
        int reserved = places[0].Id == id ? 0 : places.FindIndex(place => place.Id == id && place.Reply.IsEmpty);
        if (reserved < 0)
        {
            places.Add(new Place(id, encoded));
            return true;
        }

        places[reserved] = new Place(id, encoded);
        int due = 0;
        for (; due < places.Count && places[due].Reply is { IsEmpty: false } next; due++)
        {
            session.Pass(next.Span);
        }

        places.RemoveRange(0, due);
        if (places.Count == 0)
        {
            _byClient.Remove(TagOf(id));
        }

        return true;
    }

    private static ushort TagOf(ulong id) => (ushort)(id >> ClientKey.TagShift);

    private readonly record struct Place(ulong Id, ReadOnlyMemory<byte> Reply);
}
