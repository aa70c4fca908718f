using System.Collections.Concurrent;
using System.Net;
using Holdfast.Api;

namespace Holdfast.Access;

/// <summary>Hears all that operators may have to account for: the audit log gets it as it is, the cluster's events get what was done, and a sum of what was refused. Thread-safe, but for <see cref="Take"/>.</summary>
/// <param name="audit">The audit log; null where nobody asked for it.</param>
/// <param name="clock">The time.</param>
public sealed class AccessStory(IAccessLog? audit, IAccessClock clock) : IAccessLog, IEventSource
{
    /// <summary>More than anybody is refused between two looks of the engine.</summary>
    private const int MostWaiting = 10_000;

    private readonly ConcurrentQueue<(AccessEvent Event, long AtMs)> _heard = new();
    private readonly RefusalSums _refusals = new();

    /// <inheritdoc/>
    public void Note(AccessEvent happened)
    {
        audit?.Note(happened);
        Hear(happened);
    }

    /// <inheritdoc/>
    public void NoteAgain(AccessEvent happened)
    {
        audit?.NoteAgain(happened);
        Hear(happened);
    }

    /// <inheritdoc/>
    public IReadOnlyList<SeenEvent> Take()
    {
        long nowMs = clock.MonotonicMs;
        List<SeenEvent> news = [];
        while (_heard.TryDequeue(out (AccessEvent Event, long AtMs) heard))
        {
            if (heard.Event.Done is null)
            {
                _refusals.Add(heard.Event, heard.AtMs);
            }
            else
            {
                news.Add(Describe(heard.Event, nowMs - heard.AtMs));
            }
        }

        _refusals.Tell(news, nowMs);
        return news;
    }

    /// <summary>The address of a caller without its port, which differs from connection to connection.</summary>
    internal static string? AddressOf(AccessEvent happened) =>
        IPEndPoint.TryParse(happened.Caller?.Address ?? "", out IPEndPoint? remote)
            ? (remote.Address.IsIPv4MappedToIPv6 ? remote.Address.MapToIPv4() : remote.Address).ToString()
            : happened.Caller?.Address;

    private static SeenEvent Describe(AccessEvent happened, long agoMs) => new(KindOf(happened), EventLevel.Info)
    {
        What = happened.Done!,
        Code = happened.Event,
        Key = happened.Key,
        User = happened.User,
        From = AddressOf(happened),
        AgoMs = agoMs,
    };

    private static EventKind KindOf(AccessEvent happened) => happened.Event switch
    {
        "user" => EventKind.Access,
        "clear" or "flush" or "restore" or "etcd" => EventKind.Data,
        _ => EventKind.Cluster,
    };

    private void Hear(AccessEvent happened)
    {
        bool isRefusal = happened.Event == "refusal" || (happened.Event == "login" && happened.Outcome != AccessEvent.IsDone);
        if ((isRefusal || happened.Done is not null) && _heard.Count < MostWaiting)
        {
            _heard.Enqueue((happened, clock.MonotonicMs));
        }
    }
}
