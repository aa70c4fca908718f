using Holdfast.Client;
using Holdfast.Redis;
using Holdfast.RedisClient;
using Holdfast.Transfer.Redis;

namespace Holdfast.Transfer.Migrate.Following;

/// <summary>Has a Redis hold back what its clients write.</summary>
internal static class WritePause
{
    /// <summary>A connection to the server that takes the writes: the one at the address, or the one whose replica it is.</summary>
    /// <exception cref="IOException">It can't be reached.</exception>
    public static async Task<RedisLink> FindWriterAsync(RedisAddress address, HoldfastClientOptions options, CancellationToken cancellationToken)
    {
        while (true)
        {
            RedisLink link = await RedisLink.OpenAsync(address, options, cancellationToken);
            var role = new RedisInfo((await link.CallAsync(["INFO", "replication"], cancellationToken)).OrThrow().Text!);
            if (role.Text("master_host") is not { } master)
            {
                return link;
            }

            await link.DisposeAsync();
            address = address with { Endpoint = new Endpoint(master, (int)role.Number("master_port")) };
        }
    }

    /// <summary>Pauses writes, and returns the offset of the last change before that; null if the server refuses.</summary>
    public static Task<long?> TryBeginAsync(RedisLink server, TimeSpan hold, CancellationToken cancellationToken) =>
        TryAsync(server, ["CLIENT", "PAUSE", (long)hold.TotalMilliseconds, "WRITE"], cancellationToken);

    /// <summary>Pauses all commands, this connection's too, as versions before 6.2 do. Returns the offset of the last change.</summary>
    /// <exception cref="RedisErrorException">The server refuses.</exception>
    public static async Task<long> BeginForAllAsync(RedisLink server, TimeSpan hold, CancellationToken cancellationToken) =>
        await TryAsync(server, ["CLIENT", "PAUSE", (long)hold.TotalMilliseconds], cancellationToken)
            ?? throw new RedisErrorException($"{server.Name} refused to pause writes (CLIENT PAUSE)");

    /// <summary>Disconnects the clients that wait for an element, if it may. Before 7.2, a fence doesn't stop their pops.</summary>
    public static async Task DisconnectConsumersAsync(RedisLink server, CancellationToken cancellationToken)
    {
        foreach (string line in ((await server.CallAsync(["CLIENT", "LIST"], cancellationToken)).Text ?? "").Split('\n'))
        {
            var client = new RedisInfo(line.Replace(' ', '\n').Replace('=', ':'));
            if (client.Text("flags")?.Contains('b', StringComparison.Ordinal) == true && client.Text("cmd") is "blpop" or "brpop"
                or "brpoplpush" or "blmove" or "blmpop" or "bzpopmin" or "bzpopmax" or "bzmpop" or "xreadgroup")
            {
                await server.CallAsync(["CLIENT", "KILL", "ID", client.Number("id")], cancellationToken);
            }
        }
    }

    /// <summary>Ends it early, where the server can do so.</summary>
    public static Task EndAsync(RedisLink server, CancellationToken cancellationToken) => server.CallAsync(["CLIENT", "UNPAUSE"], cancellationToken);

    private static async Task<long?> TryAsync(RedisLink server, RedisWord[] pause, CancellationToken cancellationToken)
    {
        server.Add("MULTI");
        server.Add(pause);
        server.Add("INFO", "replication");
        server.Add("EXEC");
        await server.SendAsync(cancellationToken);
        for (int queued = 0; queued < 3; queued++)
        {
            await server.ReadAsync(cancellationToken);
        }

        RedisReply result = await server.ReadAsync(cancellationToken);
        return result.IsError || result.Items[0].IsError ? null
            : new RedisInfo(result.Items[1].Text!).Number("master_repl_offset");
    }
}
