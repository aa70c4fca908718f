using System.Buffers;
using System.IO.Pipelines;
using Holdfast.Access;

namespace Holdfast.Resp;

/// <summary>Carries out commands that came over another protocol, by the same way as those of connections. Thread-safe.</summary>
/// <param name="options">The bounds of a call. Once the replies have <see cref="RespOptions.MaxUnsentBytes"/>, what follows is not carried out.</param>
/// <param name="server">What the sessions of the node share.</param>
/// <param name="localAddress">The address that callers reach the node at.</param>
/// <param name="post">Runs work on the thread of the sessions, in order.</param>
public sealed class RespCalls(RespOptions options, RespServer server, string localAddress, Action<Action> post)
{
    /// <summary>
    /// Carries commands out in their order and gives a reply for each, all as RESP2 has them. There are fewer replies where the call ended early: what has none
    /// was not carried out. Cancelled, the call is over: what was begun may still take effect.
    /// </summary>
    /// <param name="login">For whom the caller asks.</param>
    /// <param name="commands">The commands, each an array of bulk strings.</param>
    /// <param name="isTransaction">Whether they are one change: their replies stand between those of MULTI and EXEC, or there is only the error that MULTI met.</param>
    /// <param name="timeoutMs">The deadline of each request; zero is the gate's own.</param>
    /// <param name="cancellation">Ends the call.</param>
    /// <exception cref="OperationCanceledException">Somebody ended the call, as CLIENT KILL does.</exception>
    public async Task<ReadOnlyMemory<byte>> CarryOutAsync(Login login, ReadOnlyMemory<byte> commands, bool isTransaction, uint timeoutMs, CancellationToken cancellation)
    {
        var replies = new Pipe(new PipeOptions(pauseWriterThreshold: 0, useSynchronizationContext: false));
        var call = new RespCall(commands, isTransaction, replies.Writer, post, server.Incidents);
        RespOptions timed = options with { RequestTimeoutMs = timeoutMs };
        post(() => call.Begin(() => new RespSession(timed, server, call, login.Caller, localAddress, login)));
        using CancellationTokenRegistration gone = cancellation.UnsafeRegister(static call => ((RespCall)call!).RequestClose(), call);
        try
        {
            // Nothing is flushed before the end, so that there is one result.
            ReadResult whole = await replies.Reader.ReadAsync(cancellation);
            return whole.Buffer.ToArray();
        }
        finally
        {
            await replies.Reader.CompleteAsync();
        }
    }
}
