using System.Buffers;
using System.IO.Pipelines;
using Holdfast.Access;
using Holdfast.Api;
using Holdfast.Buffers;

namespace Holdfast.Resp;

/// <summary>Carries out commands that came over another protocol, by the same way as those of connections. Thread-safe.</summary>
/// <param name="options">The bounds of a call. Once the replies have <see cref="RespOptions.MaxUnsentBytes"/>, what follows is not carried out.</param>
/// <param name="server">What the sessions of the node share.</param>
/// <param name="localAddress">The address that callers reach the node at.</param>
/// <param name="post">Runs work on the thread of the sessions, in order.</param>
public sealed class RespCalls(RespOptions options, RespServer server, string localAddress, Action<Action> post)
{
    // A delivery that is in progress when its stream ends gets this long, so that a client that reads can still learn the reason.
    private static readonly TimeSpan LastDelivery = TimeSpan.FromSeconds(5);

    /// <summary>How often a stream checks its login, and sends a heartbeat if it is idle.</summary>
    public TimeSpan HeartbeatPeriod { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>
    /// Carries commands out in their order and gives a reply for each, all as RESP2 has them. There are fewer replies where the call ended early: what has none
    /// was not carried out. Cancelled, the call is over: what was begun may still take effect.
    /// </summary>
    /// <param name="login">For whom the caller asks.</param>
    /// <param name="commands">The commands, each an array of bulk strings.</param>
    /// <param name="database">The database. Unless it is 0, the first reply is that of its SELECT, and nothing runs if that fails.</param>
    /// <param name="isTransaction">Whether they are one change: their replies stand between those of MULTI and EXEC, or there is only the error that MULTI met.</param>
    /// <param name="timeoutMs">The deadline of each request; zero is the gate's own.</param>
    /// <param name="cancellation">Ends the call.</param>
    /// <exception cref="OperationCanceledException">Somebody ended the call, as CLIENT KILL does.</exception>
    public async Task<ReadOnlyMemory<byte>> CarryOutAsync(
        Login login, ReadOnlyMemory<byte> commands, int database, bool isTransaction, uint timeoutMs, CancellationToken cancellation)
    {
        var replies = new Pipe(new PipeOptions(pauseWriterThreshold: 0, useSynchronizationContext: false));
        using var memory = new Reservation(server.Budget.Replies);
        var call = new RespCall(commands, database, isTransaction, replies.Writer, memory, post, server.Incidents);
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

    /// <summary>Runs SUBSCRIBE commands or MONITOR, and delivers their replies and all later messages until the session ends.</summary>
    /// <param name="login">The caller. Its permissions are checked as on a connection.</param>
    /// <param name="commands">The commands, each an array of bulk strings.</param>
    /// <param name="deliver">Takes whole RESP2 replies, or no bytes as a heartbeat. Throws to end the stream.</param>
    /// <param name="cancellation">Ends the stream.</param>
    /// <returns>Why the node ended the session.</returns>
    public async Task<DisconnectReason> StreamAsync(
        Login login,
        ReadOnlyMemory<byte> commands,
        Func<ReadOnlyMemory<byte>, CancellationToken, ValueTask> deliver,
        CancellationToken cancellation)
    {
        var stream = new RespStream(post, server.Incidents, server.Budget.Replies);
        stream.Post(() => stream.Begin(new RespSession(options, server, stream, login.Caller, localAddress, login), commands.Span));
        using var delivery = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        Task ticking = TickAsync(stream, delivery);
        try
        {
            await foreach (byte[] chunk in stream.Chunks.ReadAllAsync(cancellation))
            {
                // Earlier chunks may have been dropped already.
                if (stream.Ended.IsCompleted)
                {
                    break;
                }

                await deliver(chunk, delivery.Token);
                stream.Release(chunk);
            }

            return await stream.Ended;
        }
        finally
        {
            stream.Close(DisconnectReason.HttpAborted);
            await ticking;
        }
    }

    private async Task TickAsync(RespStream stream, CancellationTokenSource delivery)
    {
        using var timer = new PeriodicTimer(HeartbeatPeriod);
        Task closing = stream.Ended.ContinueWith(_ => timer.Dispose(), TaskScheduler.Default);
        while (await timer.WaitForNextTickAsync())
        {
            stream.Post(stream.Tick);
        }

        await closing;
        delivery.CancelAfter(LastDelivery);
    }
}
