using System.Runtime.InteropServices;

namespace Holdfast.Server.Logging;

/// <summary>
/// Writes lines to file descriptor 2. .NET's console streams share one lock, so with them a full pipe on standard error would also block
/// standard output, and the other way around. One caller.
/// </summary>
internal sealed partial class StandardError
{
    private const int Descriptor = 2;
    private const int Interrupted = 4;

    private static readonly int WouldBlock = OperatingSystem.IsMacOS() ? 35 : 11;
    private static readonly TimeSpan RetryInterval = TimeSpan.FromMilliseconds(10);

    // The console streams of Windows have no such lock.
    private readonly Stream? _windows = OperatingSystem.IsWindows() ? System.Console.OpenStandardError() : null;
    private bool _isInsideLine;

    /// <summary>Returns false if the line can't be written, for example because the disk is full or the reader has exited.</summary>
    public bool TryWrite(byte[] line) =>
        _windows is not null ? TryWriteTo(_windows, line) : (!_isInsideLine || TryWriteAll("\n"u8)) && TryWriteAll(line);

    [LibraryImport("libc", EntryPoint = "write", SetLastError = true)]
    private static partial nint Write(int descriptor, ReadOnlySpan<byte> bytes, nint count);

    private static bool TryWriteTo(Stream stream, byte[] line)
    {
        try
        {
            stream.Write(line);
            return true;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or NotSupportedException)
        {
            return false;
        }
    }

    private bool TryWriteAll(ReadOnlySpan<byte> bytes)
    {
        while (!bytes.IsEmpty)
        {
            int written = (int)Write(Descriptor, bytes, bytes.Length);
            if (written > 0)
            {
                bytes = bytes[written..];
                _isInsideLine = !bytes.IsEmpty;
            }
            else if (written < 0 && Marshal.GetLastPInvokeError() is var error && (error == Interrupted || error == WouldBlock))
            {
                // The parent process may have made the pipe non-blocking.
                Thread.Sleep(RetryInterval);
            }
            else
            {
                return false;
            }
        }

        return true;
    }
}
