using Holdfast.Access;
using Holdfast.Api;

namespace Holdfast.Rest.Streaming;

/// <summary>Runs SUBSCRIBE commands or MONITOR in a Redis session, and delivers its output until it ends. Any thread may call.</summary>
/// <param name="login">The caller.</param>
/// <param name="commands">The commands, each an array of bulk strings.</param>
/// <param name="deliver">Takes whole RESP2 replies, or no bytes as a heartbeat. Throws to end the stream.</param>
/// <param name="cancellation">Ends the stream.</param>
/// <returns>Why the node ended the session.</returns>
public delegate Task<DisconnectReason> StreamPort(
    Login login,
    ReadOnlyMemory<byte> commands,
    Func<ReadOnlyMemory<byte>, CancellationToken, ValueTask> deliver,
    CancellationToken cancellation);
