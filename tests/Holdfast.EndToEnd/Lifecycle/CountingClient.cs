using System.Collections.Concurrent;
using System.Globalization;
using System.Net.Sockets;
using Holdfast.EndToEnd.Harness;

namespace Holdfast.EndToEnd.Lifecycle;

/// <summary>Increments a key again and again, and asks again only where it is certain that nothing was applied.</summary>
internal sealed class CountingClient(Cluster cluster, string key, bool isHttp, int node, TimeSpan pause = default)
{
    private readonly string _request = isHttp
        ? $"POST /v1/kv/{key}?op=increment HTTP/1.1\r\nHost: localhost\r\nContent-Length: 0\r\n\r\n"
        : $"INCR {key}\r\n";

    public string Key => key;

    /// <summary>How many increments were done.</summary>
    public int Acknowledged { get; private set; }

    /// <summary>What it got where it can't tell.</summary>
    public ConcurrentQueue<string> Unknown { get; } = [];

    public async Task RunAsync(CancellationToken stop)
    {
        for (int at = node; !stop.IsCancellationRequested; at = (at + 1) % cluster.Count)
        {
            try
            {
                using RawConnection connection = await RawConnection.OpenAsync(cluster.PortOf(at));
                await AskAsync(connection, stop);
            }
            catch (SocketException refused) when (refused.SocketErrorCode is SocketError.ConnectionRefused or SocketError.ConnectionReset)
            {
                // Nothing was sent. A listener that closes resets the connections that it has not accepted.
            }
        }
    }

    private async Task AskAsync(RawConnection connection, CancellationToken stop)
    {
        while (!stop.IsCancellationRequested)
        {
            await connection.SendAsync(_request);
            string answer = await connection.ReadUntilAsync(isHttp ? "}" : "\r\n");
            bool isDone = answer.StartsWith(isHttp ? "HTTP/1.1 200 " : ":", StringComparison.Ordinal);
            Acknowledged += isDone ? 1 : 0;
            if (!isDone && (isHttp || answer.Length > 0) && !answer.Contains("not-applied", StringComparison.Ordinal))
            {
                Unknown.Enqueue($"'{answer}'");
            }

            // A Redis command must not be applied if its connection closes without a reply. The next count shows whether one was.
            while (isDone && !isHttp && int.Parse(answer[1..], CultureInfo.InvariantCulture) > Acknowledged + Unknown.Count)
            {
                Unknown.Enqueue("''");
            }

            if (!isDone || answer.Contains("Connection: close", StringComparison.Ordinal))
            {
                return;
            }

            await Task.Delay(pause, CancellationToken.None);
        }
    }
}
