using Holdfast.Api;
using Holdfast.Client;
using Holdfast.Client.Connections;
using Holdfast.Redis;

namespace Holdfast.Workbench.Bench.Connections;

/// <summary>Logs a new connection of the Redis protocol in, before anything else is sent on it.</summary>
internal static class RespLogin
{
    /// <exception cref="LoginException">The node doesn't take the login.</exception>
    /// <exception cref="IOException">The connection was lost.</exception>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    public static async Task LogInAsync(Stream stream, HoldfastClientOptions options, CancellationToken cancellationToken)
    {
        if (options is not { User: { } user, Secret: { } secret })
        {
            return;
        }

        var command = new RedisWriter();
        command.Add("AUTH", user, secret);
        await stream.WriteAsync(command.Written, cancellationToken);
        var reader = new RespReplyReader();
        byte[] next = new byte[1];
        RespReply reply;
        do
        {
            await stream.ReadExactlyAsync(next, cancellationToken);
        }
        while (!TryRead(reader, next, out reply));

        if (reply.Error is { } error)
        {
            throw new LoginException(new Fault(FaultCode.LoginRequired, Outcome.NotApplied, error));
        }
    }

    private static bool TryRead(RespReplyReader reader, ReadOnlySpan<byte> bytes, out RespReply reply) => reader.TryRead(ref bytes, out reply);
}
