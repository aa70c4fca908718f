using Microsoft.Win32.SafeHandles;

namespace Holdfast.Cli.Output;

/// <summary>Whoever read standard output has gone, as <c>head</c> does once it has enough.</summary>
internal sealed class ReaderGoneException() : IOException("standard output was closed");

/// <summary>
/// Standard output into a pipe. The console's own stream goes on writing to nobody; this one says once that the reader has gone, so that a
/// long listing ends, and takes the rest in silence.
/// </summary>
internal sealed class PipedOutput(Stream pipe) : Stream
{
    private const int BrokenPipe = 32;

    // ERROR_BROKEN_PIPE, ERROR_NO_DATA and ERROR_PIPE_NOT_CONNECTED
    private static readonly uint[] WindowsBrokenPipe = [0x8007006D, 0x800700E8, 0x800700E9];

    private bool _gone;

    public override bool CanRead => false;

    public override bool CanSeek => false;

    public override bool CanWrite => true;

    public override long Length => throw new NotSupportedException();

    public override long Position
    {
        get => throw new NotSupportedException();
        set => throw new NotSupportedException();
    }

    /// <summary>Standard output, by this stream when it is a pipe.</summary>
    public static Stream OfProgram()
    {
        SafeFileHandle handle = Console.OpenStandardOutputHandle();
        if (handle.IsInvalid || !Console.IsOutputRedirected)
        {
            return Console.OpenStandardOutput();
        }

        // A file keeps the console's stream, which appends where others write too.
        var direct = new FileStream(handle, FileAccess.Write, bufferSize: 0);
        return direct.CanSeek ? Console.OpenStandardOutput() : new PipedOutput(direct);
    }

    public override void Write(byte[] buffer, int offset, int count) => Write(buffer.AsSpan(offset, count));

    public override void Write(ReadOnlySpan<byte> buffer)
    {
        if (_gone)
        {
            return;
        }

        try
        {
            pipe.Write(buffer);
        }
        catch (IOException exception) when (exception.HResult == BrokenPipe || WindowsBrokenPipe.Contains((uint)exception.HResult))
        {
            _gone = true;
            throw new ReaderGoneException();
        }
    }

    public override Task WriteAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
        WriteAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        cancellationToken.ThrowIfCancellationRequested();
        Write(buffer.Span);
        return ValueTask.CompletedTask;
    }

    public override void Flush()
    {
    }

    public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();
}
