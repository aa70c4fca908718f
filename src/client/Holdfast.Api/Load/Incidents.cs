using Holdfast.Primitives;

namespace Holdfast.Api;

/// <summary>Why the server closed a connection that its client wanted to keep.</summary>
public enum DisconnectReason
{
    /// <summary>The client stopped reading its replies.</summary>
    UnreadReplies,

    /// <summary>Too many messages or invalidations waited for the client.</summary>
    SlowSubscriber,

    /// <summary>The client sent more than a connection may buffer.</summary>
    InputLimit,

    /// <summary>The client's input could not be parsed.</summary>
    ProtocolError,

    /// <summary>The client sent nothing by which its protocol could be recognized in time.</summary>
    Silent,

    /// <summary>The client's login ended, or it lost the right to a channel that it subscribed to.</summary>
    AccessRevoked,

    /// <summary>CLIENT KILL.</summary>
    Killed,

    /// <summary>An HTTP response could not be completed.</summary>
    HttpAborted,

    /// <summary>The code that served the client threw an exception.</summary>
    InternalError,

    /// <summary>The process is stopping.</summary>
    Shutdown,

    /// <summary>The client stopped in the middle of a large request, while others waited for its memory.</summary>
    StalledRequest,

    /// <summary>The subscriber may have missed a message or a keyspace event.</summary>
    MessagesLost,
}

/// <summary>Writes incidents to the operator's log. Thread-safe; never blocks.</summary>
public interface IIncidentLog
{
    /// <summary>See <see cref="Incidents.InternalError"/>.</summary>
    void InternalError(string subject, Exception failure);

    /// <summary>See <see cref="Incidents.Disconnect"/>.</summary>
    void Disconnect(DisconnectReason reason, string client, string? detail);
}

/// <summary>
/// Counts and logs the internal errors that a process survived, and the connections that it closed by force. Thread-safe.
/// </summary>
public sealed class Incidents
{
    private readonly long[] _disconnects = new long[Enum.GetValues<DisconnectReason>().Length];
    private long _internalErrors;

    /// <summary>Where incidents are logged; null if they are only counted.</summary>
    public IIncidentLog? Log { get; set; }

    /// <summary>The number of unexpected exceptions that failed a request or a connection.</summary>
    public long InternalErrors => Interlocked.Read(ref _internalErrors);

    /// <summary>The number of forced disconnects for a reason.</summary>
    public long Disconnects(DisconnectReason reason) => Interlocked.Read(ref _disconnects[(int)reason]);

    /// <summary>The name of a reason in logs, INFO and metrics, such as <c>unread_replies</c>.</summary>
    public static string NameOf(DisconnectReason reason) => System.Text.Json.JsonNamingPolicy.SnakeCaseLower.ConvertName(reason.ToString());

    /// <summary>
    /// Whether the engine may survive an exception outside its replicated state. Without a log it would go unseen, so in the simulator and
    /// in tests it ends the run.
    /// </summary>
    public bool CanContain(Exception failure) => failure is not EngineFailedException && Log is not null;

    /// <summary>Records an unexpected exception outside the replicated state.</summary>
    /// <param name="subject">What failed, such as "a script". A constant, since the log is rate-limited by it.</param>
    /// <param name="failure">The exception.</param>
    public void InternalError(string subject, Exception failure)
    {
        Interlocked.Increment(ref _internalErrors);
        Log?.InternalError(subject, failure);
    }

    /// <summary>Records a forced disconnect of the client at an address.</summary>
    public void Disconnect(DisconnectReason reason, string? client, string? detail = null)
    {
        Interlocked.Increment(ref _disconnects[(int)reason]);
        Log?.Disconnect(reason, client ?? "an unknown address", detail);
    }
}
