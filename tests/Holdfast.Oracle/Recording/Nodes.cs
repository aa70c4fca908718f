using System.Diagnostics;
using System.Net;
using Holdfast.Oracle.Protocol;

namespace Holdfast.Oracle.Recording;

/// <summary>Opens connections to a cluster in which some nodes may be down.</summary>
internal sealed class Nodes(IReadOnlyList<IPEndPoint> addresses)
{
    private const string ProbeChannel = "oracle:probe";

    private static readonly TimeSpan RetryInterval = TimeSpan.FromMilliseconds(10);

    /// <summary>Calls a function with a number that rises with each attempt, until it no longer throws <see cref="IOException"/>.</summary>
    public static T Retry<T>(string purpose, Func<int, T> attempt)
    {
        long start = Stopwatch.GetTimestamp();
        for (int number = 0; ; number++)
        {
            try
            {
                return attempt(number);
            }
            catch (IOException failure)
            {
                if (Stopwatch.GetElapsedTime(start) > RespConnection.HangTimeout)
                {
                    throw new TimeoutException($"could not {purpose}: {failure.Message}", failure);
                }

                Task.Delay(RetryInterval).Wait();
            }
        }
    }

    /// <summary>Connects to the preferred node, or to the next one that is running.</summary>
    public Client Connect(int number, int preferred, int protocol) => Retry("connect", attempt =>
    {
        RespConnection connection = Open(preferred + attempt);
        try
        {
            return protocol == 2 || connection.Call("HELLO", $"{protocol}").Type == '%'
                ? new Client(number, (preferred + attempt) % addresses.Count, connection)
                : throw new IOException("HELLO failed");
        }
        catch (IOException)
        {
            connection.Dispose();
            throw;
        }
    });

    public Subscriber Subscribe(int preferred, string channel) =>
        Retry("subscribe", attempt => new Subscriber(Open(preferred + attempt), channel));

    /// <summary>Waits until every node acknowledges every node's messages in time, which it may not do after a start or a stall.</summary>
    public void WaitUntilMessagesArrive()
    {
        Subscriber[] subscribers = [.. addresses.Select((_, node) => Subscribe(node, ProbeChannel))];
        try
        {
            // Two connections to each node, since they may be served by different engines.
            for (int probe = 0; probe < 2 * addresses.Count; probe++)
            {
                _ = Retry("reach the subscribers on all nodes", _ =>
                {
                    using RespConnection connection = Open(probe);
                    Reply count = connection.Call("PUBLISH", ProbeChannel, "probe");
                    return count.Text == $"{addresses.Count}" ? count : throw new IOException($"PUBLISH returned {count}");
                });
            }
        }
        finally
        {
            Array.ForEach(subscribers, subscriber => subscriber.Dispose());
        }
    }

    private RespConnection Open(int node) => new(RespConnection.Connect(addresses[node % addresses.Count]));
}
