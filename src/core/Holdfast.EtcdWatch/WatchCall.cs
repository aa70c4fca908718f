using Holdfast.Api;

namespace Holdfast.EtcdWatch;

/// <summary>A read that the hub needs. The host sends it, and passes exactly one reply or fault back to the hub.</summary>
public sealed class WatchCall
{
    private const uint ReplyMs = 2000;

    /// <summary>The timeout of a read that visits all keys of a range.</summary>
    private const uint WalkMs = 10_000;

    /// <summary>A linearizable read of the header.</summary>
    internal WatchCall(SpaceName space, long nowMs) => (Header, SentMs) = (SpaceCalls.Size(space), nowMs);

    /// <summary>A read of events from any replica.</summary>
    internal WatchCall(SpaceName space, long nowMs, SpacePosition from, SpaceKeys keys, bool withPrevious, int waitMs)
    {
        (SentMs, From, Keys, WaitMs) = (nowMs, from, keys, waitMs);
        Changes = SpaceCalls.Changes(space, from, keys, withPrevious);
    }

    /// <summary>A linearizable read of when some keys last changed in the compacted history.</summary>
    internal WatchCall(SpaceName space, long nowMs, IReadOnlyList<SpaceKeys> ranges) =>
        (Unchanged, SentMs) = (SpaceCalls.Unchanged(space, ranges), nowMs);

    internal SpaceCall<SpaceSize>? Header { get; }

    internal SpaceCall<IReadOnlyList<long>>? Unchanged { get; }

    internal SpaceCall<SpaceChanges>? Changes { get; }

    internal SpacePosition From { get; }

    internal SpaceKeys Keys { get; }

    internal long SentMs { get; }

    internal int WaitMs { get; }

    /// <summary>The request with its flags and timeout, but without an ID.</summary>
    public Request ToRequest()
    {
        Request request = Changes is not null ? Changes.ToRequest() : Header is not null ? Header.ToRequest() : Unchanged!.ToRequest();
        request.TimeoutMs = Unchanged is null ? (uint)WaitMs + ReplyMs : WalkMs;
        if (Changes is not null)
        {
            request.Flags |= RequestFlags.Stale;
            request.Argument = WaitMs;
        }

        return request;
    }
}
