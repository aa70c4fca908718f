using Holdfast.Api;
using Holdfast.Buffers;
using Microsoft.AspNetCore.Http;

namespace Holdfast.Rest.Calls;

/// <summary>
/// The node's budget as all HTTP requests share it. On HTTP/2, a stream that waits for memory keeps its flow-control window filled. The
/// windows of all waiting streams must fit into a connection's window, or they would block the streams that have memory. Thread-safe.
/// </summary>
public sealed class HttpBudget(BufferBudget node, Incidents incidents)
{
    private long _waitingStreamBytes;

    /// <summary>The node's budget.</summary>
    public BufferBudget Node => node;

    /// <summary>The flow-control window of an HTTP/2 stream: from the protocol's minimum to Kestrel's default.</summary>
    public static int StreamWindowOf(BufferBudget budget) => (int)Math.Clamp(budget.Bytes / 512, 65_535, 768 << 10);

    /// <summary>The flow-control window of an HTTP/2 connection.</summary>
    public static int ConnectionWindowOf(BufferBudget budget) => MaxWaitingStreamBytesOf(budget) + (1 << 20);

    /// <summary>Starts to count a request.</summary>
    public CallMemory Begin(HttpContext http) => new(this, http);

    /// <summary>Waits for a request's claim. Returns false immediately if the windows of the waiting streams are used up.</summary>
    internal async ValueTask<bool> TryWaitAsync(HttpContext http, long bytes, Task granted, CancellationToken cancellation)
    {
        long windowBytes = HttpProtocol.IsHttp2(http.Request.Protocol) ? Math.Min(bytes, StreamWindowOf(node)) : 0;
        try
        {
            if (Interlocked.Add(ref _waitingStreamBytes, windowBytes) > MaxWaitingStreamBytesOf(node) && windowBytes > 0)
            {
                return false;
            }

            await granted.WaitAsync(cancellation);
            return true;
        }
        finally
        {
            Interlocked.Add(ref _waitingStreamBytes, -windowBytes);
        }
    }

    internal void RecordEviction(HttpContext http, BudgetShare share) => incidents.Disconnect(
        share == node.Replies ? DisconnectReason.UnreadReplies : DisconnectReason.StalledRequest,
        $"{http.Connection.RemoteIpAddress}:{http.Connection.RemotePort}");

    private static int MaxWaitingStreamBytesOf(BufferBudget budget) => (int)Math.Min(budget.Bytes / 4, 1 << 30);
}
