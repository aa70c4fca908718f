using System.IO.Pipelines;
using System.Net.Security;
using System.Security.Authentication;

namespace Holdfast.Net.Tls;

/// <summary>A handshake in memory. OpenSSL rejects weak keys and signatures only when a handshake uses them.</summary>
internal static class TrialHandshake
{
    /// <summary>Inline continuations run both sides on the calling thread, however busy the thread pool is.</summary>
    private static readonly PipeOptions Inline = new(
        readerScheduler: PipeScheduler.Inline, writerScheduler: PipeScheduler.Inline, pauseWriterThreshold: 0,
        useSynchronizationContext: false);

    /// <summary>Why the handshake fails; null if it succeeds.</summary>
    public static string? FindProblem(SslServerAuthenticationOptions server, SslClientAuthenticationOptions client)
    {
        var toServer = new Pipe(Inline);
        var toClient = new Pipe(Inline);
        Task<string?> accepted = RunAsync(toServer, toClient, ssl => ssl.AuthenticateAsServerAsync(server));
        Task<string?> connected = RunAsync(toClient, toServer, ssl => ssl.AuthenticateAsClientAsync(client));
#pragma warning disable VSTHRD002 // both sides run inline on this thread, so nothing waits
        return accepted.GetAwaiter().GetResult() ?? connected.GetAwaiter().GetResult();
#pragma warning restore VSTHRD002
    }

    private static async Task<string?> RunAsync(Pipe input, Pipe output, Func<SslStream, Task> authenticate)
    {
        using var transport = new Duplex(input.Reader.AsStream(), output.Writer.AsStream());
        using var ssl = new SslStream(transport);
        try
        {
            await authenticate(ssl).ConfigureAwait(false);
            return null;
        }
        catch (Exception failure) when (failure is AuthenticationException or IOException)
        {
            return failure.GetBaseException().Message;
        }
        finally
        {
            // The other side may still wait for bytes.
            await output.Writer.CompleteAsync().ConfigureAwait(false);
        }
    }

    private sealed class Duplex(Stream input, Stream output) : Stream
    {
        public override bool CanRead => true;

        public override bool CanWrite => true;

        public override bool CanSeek => false;

        public override long Length => throw new NotSupportedException();

        public override long Position
        {
            get => throw new NotSupportedException();
            set => throw new NotSupportedException();
        }

        public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
            input.ReadAsync(buffer, cancellationToken);

        public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default) =>
            output.WriteAsync(buffer, cancellationToken);

        public override Task FlushAsync(CancellationToken cancellationToken) => output.FlushAsync(cancellationToken);

        public override int Read(byte[] buffer, int offset, int count) => input.Read(buffer, offset, count);

        public override void Write(byte[] buffer, int offset, int count) => output.Write(buffer, offset, count);

        public override void Flush() => output.Flush();

        public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

        public override void SetLength(long value) => throw new NotSupportedException();
    }
}
