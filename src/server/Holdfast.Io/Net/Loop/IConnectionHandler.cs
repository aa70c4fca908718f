namespace Holdfast.Net.Loop;

/// <summary>
/// The protocol side of one connection. All calls come from the loop's thread. An exception closes this connection alone and
/// is reported to <see cref="INetworkObserver"/>; see <see cref="InvariantsAreFatal"/> for those that stop the loop.
/// </summary>
public interface IConnectionHandler
{
    /// <summary>How many unconsumed bytes the loop may hold; a connection that needs more is closed. Positive.</summary>
    int InputLimit { get; }

    /// <summary>
    /// Whether any broken invariant stops the loop. If not, only <see cref="Primitives.EngineFailedException"/> does: a client's
    /// handler has no state that outlives its connection.
    /// </summary>
    bool InvariantsAreFatal => true;

    /// <summary>
    /// Whether the input that has arrived is still delivered after the other side has reset the connection. Output is then dropped, which
    /// <see cref="OnDrained"/> reports, and <see cref="OnEndOfInput"/> follows the last byte.
    /// </summary>
    bool FinishesInputAfterReset => false;

    /// <summary>The connection is open, and may be written to. First call.</summary>
    void OnOpen(LoopConnection connection);

    /// <summary>
    /// Takes bytes that came. <paramref name="data"/> is everything not yet consumed, valid during the call only. Returns how
    /// many bytes were consumed, from the front; the rest comes again with more, or after <see cref="LoopConnection.Resume"/>
    /// or once high output has drained (<see cref="LoopConnection.IsOutputHigh"/>).
    /// </summary>
    int OnData(LoopConnection connection, ReadOnlySpan<byte> data);

    /// <summary>
    /// The other side will send no more, though it may still read. A handler that still owes replies overrides this and closes
    /// when it has written them.
    /// </summary>
    void OnEndOfInput(LoopConnection connection) => connection.Close();

    /// <summary>Output of more than 16 KiB, or that had to wait for the other side to read, has all gone to the kernel.</summary>
    void OnDrained(LoopConnection connection)
    {
    }

    /// <summary>The last call on the loop that the connection leaves, after <see cref="LoopConnection.MoveTo"/>.</summary>
    void OnLeaving(LoopConnection connection)
    {
    }

    /// <summary>The first call on the loop that it has moved to. What was left unconsumed follows.</summary>
    void OnArrived(LoopConnection connection)
    {
    }

    /// <summary>The connection is gone, whoever closed it. Last call, once, never from inside another call.</summary>
    void OnClosed(LoopConnection connection, CloseReason reason);
}

/// <summary>Why a connection closed.</summary>
public enum CloseReason
{
    /// <summary>The handler, or the owner of the connection, closed it.</summary>
    Requested,

    /// <summary>The other side reset it, or the network failed; <see cref="LoopConnection.LastErrno"/> says more.</summary>
    Reset,

    /// <summary>The attempt to connect failed; <see cref="LoopConnection.LastErrno"/> says more.</summary>
    ConnectFailed,

    /// <summary>TCP connected, and TLS came to nothing; <see cref="IConnectionHandler.OnOpen"/> was not called.</summary>
    HandshakeFailed,

    /// <summary>More unconsumed bytes came than <see cref="IConnectionHandler.InputLimit"/> allows.</summary>
    InputLimit,

    /// <summary>The other side reads too slowly, for <see cref="LoopConnection.OutputLimit"/> or for the node's budget.</summary>
    OutputLimit,

    /// <summary>The other side stopped in the middle of a large request, while other clients waited for its memory.</summary>
    StalledInput,

    /// <summary>The handler threw.</summary>
    HandlerFailed,

    /// <summary>The loop stopped.</summary>
    LoopStopped,
}
