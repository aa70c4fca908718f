using Holdfast.Api;

namespace Holdfast.Server.Hosting;

/// <summary>Logs internal errors and forced disconnects, each kind at most every ten seconds: clients can cause them at any rate.</summary>
internal sealed class IncidentLog(ThrottledLog log) : IIncidentLog
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);

    /// <inheritdoc/>
    public void InternalError(string subject, Exception failure) =>
        log.Write($"{subject} {failure.GetType()}", Interval, () => $"internal error in {subject}, please report it: {failure}");

    /// <inheritdoc/>
    public void Disconnect(DisconnectReason reason, string client, string? detail) => log.Write(
        reason.ToString(),
        Interval,
        () => $"disconnected the client at {client} ({Incidents.NameOf(reason)}): {detail ?? Explain(reason)}");

    private static string Explain(DisconnectReason reason) => reason switch
    {
        DisconnectReason.UnreadReplies => "it does not read its replies",
        DisconnectReason.SlowSubscriber => "it reads its messages too slowly",
        DisconnectReason.InputLimit => "it sent more than a connection may buffer",
        DisconnectReason.ProtocolError => "it broke the rules of its protocol",
        DisconnectReason.Silent => "it did not say in time what it is",
        DisconnectReason.AccessRevoked => "its login ended, or it lost the right to a channel",
        DisconnectReason.Killed => "CLIENT KILL",
        DisconnectReason.Shutdown => "the server is stopping",
        _ => "serving it failed",
    };
}
