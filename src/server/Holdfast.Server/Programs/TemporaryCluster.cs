using System.Net;
using System.Net.Sockets;
using Microsoft.Win32.SafeHandles;

namespace Holdfast.Server;

/// <summary>The directory and the lifetime of <c>holdfast dev --port 0</c>.</summary>
internal sealed class TemporaryCluster : IDisposable
{
    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("holdfast-");
    private readonly CancellationTokenSource _inputClosed = new();
    private readonly CancellationTokenSource _stopping;

    public TemporaryCluster(CancellationToken signaled)
    {
        _stopping = CancellationTokenSource.CreateLinkedTokenSource(signaled, _inputClosed.Token);

        // A pipe closes even if the test process is killed, and Windows has no signal that a test could send.
        using SafeFileHandle input = Console.OpenStandardInputHandle();
        if (input.Type is FileHandleType.Pipe or FileHandleType.Socket)
        {
            new Thread(StopAtEndOfInput) { IsBackground = true, Name = "stdin" }.Start();
        }
    }

    public string Data => _directory.FullName;

    /// <summary>Canceled by a signal, or when standard input is a pipe that closes.</summary>
    public CancellationToken Stopping => _stopping.Token;

    /// <summary>The nodes must know each other's ports before they start, so they can't bind port 0 themselves.</summary>
    public static int[] FindFreePorts(int count)
    {
        TcpListener[] listeners = [.. Enumerable.Range(0, count).Select(static _ => new TcpListener(IPAddress.Loopback, 0))];
        Array.ForEach(listeners, static listener => listener.Start());
        int[] ports = [.. listeners.Select(static listener => ((IPEndPoint)listener.LocalEndpoint).Port)];
        Array.ForEach(listeners, static listener => listener.Dispose());
        return ports;
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _stopping.Dispose();
        _directory.Delete(recursive: true);
    }

    private void StopAtEndOfInput()
    {
        try
        {
            using Stream input = Console.OpenStandardInput();
            input.CopyTo(Stream.Null);
        }
        catch (IOException)
        {
            // A socket that was reset is closed too.
        }

        _inputClosed.Cancel();
    }
}
