namespace Holdfast.Primitives;

/// <summary>
/// The event loop of an HTTP/1 connection, which lends its thread to brief calls and so saves them the switches between threads. The connection has one call at
/// a time, and that call may use this from any thread.
/// </summary>
public interface ICallLoop
{
    /// <summary>Which of the node's engines runs on it, from 0.</summary>
    int Engine => 0;

    /// <summary>Whether the caller is on the loop's thread.</summary>
    bool IsCurrent { get; }

    /// <summary>
    /// A call begins. True when it may stay on the loop's thread: it is brief, is there already, and is the first since the connection was woken. Any other call must
    /// leave that thread at once, and the connection doesn't bring it back there.
    /// </summary>
    bool TryStay(bool isBrief);

    /// <summary>A brief call has ended, so the connection waits for the next call on the loop's thread.</summary>
    void ExpectBriefCall();

    /// <summary>Runs work on the loop's thread before its engine runs next. An exception stops the loop.</summary>
    void RunBeforeEngine(Action work);

    /// <summary>Runs work on the loop's thread once the engine's output has been written. An exception stops the loop.</summary>
    void RunAfterOutput(Action work);
}
