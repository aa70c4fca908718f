using Holdfast.Buffers;
using Holdfast.Resp.Clients;

namespace Holdfast.Resp.Replies;

/// <summary>
/// Limits a client's pipeline by the memory for replies. Its next commands wait while it has more unread than all clients of the node
/// together leave free. Replies that are still to come count with their expected size.
/// </summary>
/// <param name="options">The limits of one connection.</param>
/// <param name="server">Has the node's budget, and the sum of all clients.</param>
/// <param name="output">The client's connection.</param>
internal sealed class UnreadReplies(RespOptions options, RespServer server, IRespOutput output)
{
    /// <summary>What any connection may have in flight. It isn't counted.</summary>
    private const long FreeBytes = 64 * 1024;

    private readonly BudgetShare _share = server.Budget.Replies;
    private readonly ClientList _clients = server.Clients;
    private long _expected;
    private long _unsent;
    private long _held;

    /// <summary>How many bytes waited for the client when they were last counted. Any thread.</summary>
    public long UnsentBytes => Volatile.Read(ref _unsent);

    /// <summary>How many bytes may be unread when a further command is taken.</summary>
    public long Allowance => Math.Min(
        options.MaxUnsentBytes, Math.Max(FreeBytes, _share.LimitBytes - Math.Max(_clients.ExpectedReplyBytes, _share.UsedBytes)));

    /// <summary>Counts what waits in the connection now, and the replies that are expected.</summary>
    public void Count(long expectedBytes)
    {
        long unsent = output.UnsentBytes;
        Set(unsent > FreeBytes ? unsent : 0, unsent + expectedBytes > FreeBytes ? unsent + expectedBytes : 0);
    }

    /// <summary>Counts the replies that wait for earlier ones. Returns false if the client must be disconnected for them.</summary>
    public bool TryHold(long bytes)
    {
        long growth = (bytes > FreeBytes ? bytes : 0) - _held;
        if (growth == 0 || output.ReplyMemory is not { } memory)
        {
            return true;
        }

        _held += growth;
        memory.Add(growth);
        return growth < 0 || !memory.IsExcessive;
    }

    /// <summary>The client has read everything, or is gone.</summary>
    public void Clear() => Set(0, 0);

    private void Set(long unsent, long expected)
    {
        Volatile.Write(ref _unsent, unsent);
        if (expected != _expected)
        {
            _clients.AddExpectedReplyBytes(expected - _expected);
            _expected = expected;
        }
    }
}
