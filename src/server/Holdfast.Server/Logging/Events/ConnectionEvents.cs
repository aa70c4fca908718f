using Microsoft.Extensions.Logging;

namespace Holdfast.Server.Logging;

/// <summary>Log events: connections and requests. An ID and its name never change, and are never reused.</summary>
internal static partial class ConnectionEvents
{
    [LoggerMessage(4000, LogLevel.Warning, "a connection from {Client} was refused: {Reason}")]
    public static partial void ConnectionRefused(this ILogger log, string client, string reason);

    [LoggerMessage(4001, LogLevel.Warning, "a connection from {Client} failed the TLS handshake: {Reason}")]
    public static partial void TlsHandshakeFailed(this ILogger log, string client, string reason);

    [LoggerMessage(4002, LogLevel.Error, "a connection can't be accepted yet (errno {Errno}) and is waiting in the listen queue")]
    public static partial void AcceptFailed(this ILogger log, int errno);

    [LoggerMessage(4003, LogLevel.Warning, "disconnected the client at {Client} ({Reason}): {Detail}")]
    public static partial void ClientDisconnected(this ILogger log, string client, string reason, string detail);

    [LoggerMessage(4004, LogLevel.Information, "disconnected the client at {Client} ({Reason}): {Detail}")]
    public static partial void ClientClosed(this ILogger log, string client, string reason, string detail);

    [LoggerMessage(4005, LogLevel.Error, "internal error in {Subject}, please report it")]
    public static partial void InternalError(this ILogger log, string subject, Exception exception);

    [LoggerMessage(4010, LogLevel.Debug, "script: {Text}")]
    public static partial void ScriptDebug(this ILogger log, string text);

    [LoggerMessage(4011, LogLevel.Information, "script: {Text}")]
    public static partial void ScriptNotice(this ILogger log, string text);

    [LoggerMessage(4012, LogLevel.Warning, "script: {Text}")]
    public static partial void ScriptWarning(this ILogger log, string text);
}
