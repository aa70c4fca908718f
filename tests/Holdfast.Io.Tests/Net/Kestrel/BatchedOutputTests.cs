using System.IO.Pipelines;
using Holdfast.Net.Kestrel;

namespace Holdfast.Net.Tests.Kestrel;

public sealed class BatchedOutputTests
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(60);

    /// <summary>A connection that takes no more bytes until the test has read the earlier ones.</summary>
    private readonly Pipe _connection = new(new PipeOptions(pauseWriterThreshold: 1, resumeWriterThreshold: 1));

    [Fact]
    public async Task A_flush_waits_while_the_client_does_not_read_and_all_bytes_arrive_after_completion()
    {
        var output = new BatchedOutput(_connection.Writer.AsStream());
        byte[] bytes = [.. Enumerable.Range(0, 1_000_000).Select(static i => (byte)(i % 251))];
        Task flushed = output.Writer.WriteAsync(bytes).AsTask();
        Assert.False(flushed.IsCompleted);

        byte[] received = new byte[bytes.Length + 1];
        Task receiving = _connection.Reader.AsStream().ReadExactlyAsync(received).AsTask();
        await flushed.WaitAsync(Timeout);
        await output.Writer.WriteAsync(new byte[] { 7 });
        await output.Writer.CompleteAsync();

        await Task.WhenAll(output.Sent, receiving).WaitAsync(Timeout);
        Assert.Equal([.. bytes, 7], received);
    }

    [Fact]
    public async Task A_failed_connection_ends_a_waiting_flush()
    {
        var output = new BatchedOutput(_connection.Writer.AsStream());
        Task<FlushResult> flushed = output.Writer.WriteAsync(new byte[1_000_000]).AsTask();

        await _connection.Reader.CompleteAsync(new IOException("reset"));

        Assert.True((await flushed.WaitAsync(Timeout)).IsCompleted);
        await output.Sent.WaitAsync(Timeout);
    }
}
