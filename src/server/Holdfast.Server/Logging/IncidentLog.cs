using Holdfast.Api;

namespace Holdfast.Server.Logging;

/// <summary>Logs internal errors and forced disconnects, each kind at most every ten seconds: clients can cause them at any rate.</summary>
internal sealed class IncidentLog(ThrottledLog log) : IIncidentLog
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);

    /// <inheritdoc/>
    public void InternalError(string subject, Exception failure) =>
        log.Admit($"{subject} {failure.GetType()}", Interval)?.InternalError(subject, failure);

    /// <inheritdoc/>
    public void Disconnect(DisconnectReason reason, string client, string? detail)
    {
        if (log.Admit(reason.ToString(), Interval) is not { } admitted)
        {
            return;
        }

        string name = Incidents.NameOf(reason);
        detail ??= Explain(reason);

        // These are part of normal operation: an operator caused them, or a load balancer probes the port.
        if (reason is DisconnectReason.Killed or DisconnectReason.Shutdown or DisconnectReason.AccessRevoked or DisconnectReason.Silent)
        {
            admitted.ClientClosed(client, name, detail);
        }
        else
        {
            admitted.ClientDisconnected(client, name, detail);
        }
    }

    private static string Explain(DisconnectReason reason) => reason switch
    {
        DisconnectReason.UnreadReplies => "it does not read its replies",
        DisconnectReason.SlowSubscriber => "it reads its messages too slowly",
        DisconnectReason.StalledRequest => "it stopped in the middle of a large request while other clients waited for memory",
        DisconnectReason.MessagesLost => "it may have missed a message or a keyspace event",
        DisconnectReason.InputLimit => "it exceeded the input buffer limit",
        DisconnectReason.ProtocolError => "it violated the protocol",
        DisconnectReason.Silent => "it did not send its first request in time",
        DisconnectReason.AccessRevoked => "its login is no longer valid, or it lost access to a pub/sub channel",
        DisconnectReason.Killed => "CLIENT KILL",
        DisconnectReason.Shutdown => "the server is stopping",
        _ => "an error occurred while serving it",
    };
}
