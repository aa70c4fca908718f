using System.Buffers;
using System.Runtime.ExceptionServices;
using Holdfast.Buffers;

namespace Holdfast.Resp;

/// <summary>
/// Where a session writes: the host's send buffer of one connection. All members but the requests of others are used on
/// the session's thread.
/// </summary>
public interface IRespOutput
{
    /// <summary>Takes the bytes for the client, in order.</summary>
    IBufferWriter<byte> Writer { get; }

    /// <summary>The bytes written to <see cref="Writer"/> that the connection has not taken yet. Above a limit the session takes no input.</summary>
    long UnsentBytes { get; }

    /// <summary>Grows by each byte that is written during a call of the session, also if it is sent at once.</summary>
    long WrittenBytes => UnsentBytes;

    /// <summary>Counts <see cref="UnsentBytes"/> in the node's budget; null if nothing does. The session adds the replies that it holds.</summary>
    Reservation? ReplyMemory => null;

    /// <summary>Whether the host has closed the connection. It may dispose of the session only later.</summary>
    bool IsClosedByHost => false;

    /// <summary>Whether the client has closed or half-closed it, even if the host has yet to notice. It may cost a system call.</summary>
    bool IsClosedByClient => false;

    /// <summary>
    /// Something was written, or <see cref="RespSession.WantsInput"/> or <see cref="RespSession.CloseAfterFlush"/> may have
    /// changed. It is the last thing that the session does in a call. Out of <see cref="RespSession.OnReplies"/> the host may
    /// call <see cref="RespSession.Consume"/> from within it, and must call it soon when it holds unconsumed bytes.
    /// </summary>
    void Changed();

    /// <summary>Marks the last written bytes as a pub/sub message, which may wait briefly to share a send with the next ones.</summary>
    void CountMessage(long bytes)
    {
    }

    /// <summary>The client is to get nothing more: closes the connection at once, and drops what waits for it.</summary>
    void CutOff() => RequestClose();

    /// <summary>The session threw and can't go on: reports that and ends the connection. A host that can't do so rethrows.</summary>
    void Fail(Exception failure) => ExceptionDispatchInfo.Throw(failure);

    /// <summary>Another connection asked that this one is closed (CLIENT KILL). Thread-safe.</summary>
    void RequestClose();

    /// <summary>Runs what another connection asked for on this session's thread, later. Thread-safe.</summary>
    void Post(Action work)
    {
    }

    /// <summary>Runs work on this session's thread after a delay.</summary>
    void PostAfter(int delayMs, Action work)
    {
    }
}
