using Holdfast.Api;
using Holdfast.Resp.Clients;

namespace Holdfast.Resp;

/// <summary>
/// What every part of a session needs to know about its connection: the limits, the engine that serves it, the current time, and
/// whether it is closing.
/// </summary>
internal sealed class SessionContext(RespOptions options, RespServer server, RespClient client, IRespOutput output, bool isCall)
{
    // Null while the session moves between engines. Other threads read it.
    private volatile RespServer? _servedBy = server;

    /// <summary>The session's limits.</summary>
    public RespOptions Options { get; } = options;

    /// <summary>The server of the engine that serves the session. Don't cache it: the session can move (docs/adr/0048).</summary>
    public RespServer Server { get; private set; } = server;

    /// <summary>The connection as CLIENT LIST shows it.</summary>
    public RespClient Client { get; } = client;

    /// <summary>The connection's send buffer.</summary>
    public IRespOutput Output { get; } = output;

    /// <summary>Whether the commands come from HTTP or a script, whose caller is already authenticated.</summary>
    public bool IsCall { get; } = isCall;

    /// <summary>The monotonic time at the last <see cref="ReadClock"/>, in µs.</summary>
    public long NowMicros { get; private set; }

    /// <summary>The same time in ms.</summary>
    public long NowMs { get; private set; }

    /// <summary>Whether reads cause <c>keymiss</c> events. Like the clock, the setting is read once for a batch of commands.</summary>
    public bool ReportsMisses { get; set; }

    /// <summary>The setting <c>pipeline-order</c>. Read once for a batch of commands.</summary>
    public RequestOrder Order { get; private set; }

    /// <summary>Set when a command fails because of a limit of Holdfast. A script that has called the command then ends.</summary>
    public bool HasExceededLimit { get; set; }

    /// <summary>Whether the connection closes after the pending replies. It accepts no more commands.</summary>
    public bool IsClosing { get; private set; }

    /// <summary>Why the server dropped the client; null unless it did.</summary>
    public DisconnectReason? DisconnectReason { get; private set; }

    /// <summary>Whether the session was disposed.</summary>
    public bool IsDisposed { get; private set; }

    /// <summary>Whether the session is neither closing nor disposed.</summary>
    public bool IsOpen => !IsClosing && !IsDisposed;

    /// <summary>Updates the time. The clock is read once per call into the session, not once per command.</summary>
    public void ReadClock()
    {
        NowMicros = Server.Clock.MonotonicMicros;
        NowMs = NowMicros / 1000;
    }

    /// <summary>Updates <see cref="Order"/>.</summary>
    public void ReadClusterSettings() => Order = Server.PipelineOrder.IsStrict ? RequestOrder.Strict : RequestOrder.Partition;

    /// <summary>Whether the session now runs on the thread of <paramref name="engine"/>. Thread-safe.</summary>
    public bool IsServedBy(RespServer engine) => _servedBy == engine;

    /// <summary>Records that the session has left its engine.</summary>
    public void LeaveEngine() => _servedBy = null;

    /// <summary>Records that the session has arrived at an engine.</summary>
    public void EnterEngine(int engine) => _servedBy = Server = Server.Engines[engine];

    /// <summary>Closes the connection after the pending replies.</summary>
    public void CloseAfterReplies() => IsClosing = true;

    /// <summary>Closes the connection after the pending replies, and logs and counts that the server dropped the client.</summary>
    public void Disconnect(DisconnectReason reason)
    {
        if (!IsClosing && !IsCall)
        {
            Server.Incidents.Disconnect(reason, Client.RemoteAddress);
        }

        DisconnectReason ??= reason;
        IsClosing = true;
    }

    /// <summary>Records that the session was disposed.</summary>
    public void MarkDisposed() => IsDisposed = true;
}
