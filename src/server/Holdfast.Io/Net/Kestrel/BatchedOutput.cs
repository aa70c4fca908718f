using System.IO.Pipelines;

namespace Holdfast.Net.Kestrel;

/// <summary>
/// The output of an HTTP/2 connection. Kestrel flushes each response, so sending is queued behind the other work of the thread pool, and
/// responses that complete together share one system call.
/// </summary>
internal sealed class BatchedOutput
{
    private const int BatchBytes = 64 * 1024;

    private static readonly PipeOptions Options = new(
        pauseWriterThreshold: 2 * BatchBytes,
        resumeWriterThreshold: BatchBytes,
        minimumSegmentSize: BatchBytes,
        useSynchronizationContext: false);

    private readonly Pipe _pipe = new(Options);

    public BatchedOutput(Stream connection) => Sent = SendAsync(connection);

    public PipeWriter Writer => _pipe.Writer;

    /// <summary>Completes after the <see cref="Writer"/> has completed and all its bytes were sent, or when the connection fails.</summary>
    public Task Sent { get; }

    private async Task SendAsync(Stream connection)
    {
        try
        {
            await _pipe.Reader.CopyToAsync(connection);
        }
        catch (Exception failure) when (failure is IOException or InvalidOperationException or OperationCanceledException)
        {
            // Kestrel learns from its input that the connection has failed.
        }
        finally
        {
            await _pipe.Reader.CompleteAsync();
        }
    }
}
