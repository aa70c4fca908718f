using Holdfast.Redis;
using Holdfast.RedisClient;
using Holdfast.Transfer.Migrate.Indexes;
using Holdfast.Transfer.Redis;
using Holdfast.Transfer.Replay;

namespace Holdfast.Transfer.Migrate.Checking;

/// <summary>Whether Holdfast supports a command, and how it differs from the command in Redis.</summary>
internal delegate bool CommandLookup(string name, out string limits);

/// <summary>Queries the configuration and statistics of the old server, without changing anything.</summary>
/// <param name="server">The old server.</param>
/// <param name="database">The database that the connection is in.</param>
/// <param name="clock">The time here.</param>
internal sealed class OldServerSurvey(RedisLink server, int database, TimeProvider clock, CommandLookup findCommand)
{
    public async Task<OldServerState> AskAsync(CancellationToken cancellationToken)
    {
        RedisReply all = await server.CallAsync(["INFO", "all"], cancellationToken);
        RedisReply modules = await server.CallAsync(["INFO", "modules"], cancellationToken);
        var info = new RedisInfo(all.IsError ? "" : $"{all.Text}\n{modules.Text}");
        if (all.IsError && await server.CallAsync(["DBSIZE"], cancellationToken) is { IsError: false } size)
        {
            info.Databases.Add(new DatabaseSize(database, size.Number, 0));
        }

        return new OldServerState
        {
            Info = info,
            Commands = await JudgeAsync(info.Calls, cancellationToken),
            CommandsRefused = all.IsError ? Refusal("INFO", all) : all.Text!.Contains("# Commandstats", StringComparison.OrdinalIgnoreCase) ? null : "INFO has no commandstats",
            ClockAhead = await AskClockAsync(cancellationToken),
            Libraries = info.Number("number_of_libraries") > 0 ? await AskLibrariesAsync(cancellationToken) : [],
            Indexes = await IndexList.ReadAsync(server, excluded: [], cancellationToken),
            Users = UsersIn(await server.CallAsync(["ACL", "LIST"], cancellationToken)),
            Clients = ClientsIn(await server.CallAsync(["CLIENT", "LIST"], cancellationToken)),
            CanBeFollowed = await server.CallAsync(["COMMAND", "INFO", "psync"], cancellationToken) is { IsError: true } or { Items: [{ Items.Count: > 0 }] },
            KeyEvents = (await server.CallAsync(["CONFIG", "GET", "notify-keyspace-events"], cancellationToken)).Items is [_, { } events] ? events.Text : null,
        };
    }

    /// <summary>How a refusal is told.</summary>
    public static string Refusal(string command, RedisReply error) =>
        error.Text!.Contains("unknown command", StringComparison.OrdinalIgnoreCase)
            ? $"{command} is renamed or disabled on the server" : $"{command} was refused: {error.Text}";

    // user NAME rule...
    private static string[]? UsersIn(RedisReply list) => list.IsError ? null :
    [
        .. list.Items.Select(line => line.Text!.Split(' '))
            .Where(words => words.Length > 1 && !(words[1] == "default" && words.Contains("nopass"))).Select(words => words[1]),
    ];

    /// <summary>A program is known by the name that it gave itself, or by its library's. Replicas and whoever asks are none.</summary>
    private static IReadOnlyList<(string Who, int Connections)> ClientsIn(RedisReply list)
    {
        IEnumerable<Dictionary<string, string>> clients = (list.IsError ? "" : list.Text!).Split('\n', StringSplitOptions.RemoveEmptyEntries)
            .Select(line => line.Split(' ').Select(field => field.Split('=', 2)).Where(field => field.Length == 2).DistinctBy(field => field[0]).ToDictionary(field => field[0], field => field[1]));
        string NameOf(Dictionary<string, string> client) =>
            client.GetValueOrDefault("name") is { Length: > 0 } name ? name
            : client.GetValueOrDefault("lib-name") is { Length: > 0 } library ? library
            : "an unnamed client";
        string HostOf(Dictionary<string, string> client) => client.GetValueOrDefault("addr") is { } address && address.LastIndexOf(':') is > 0 and var end ? address[..end] : "?";
        return
        [
            .. clients.Where(client => client.GetValueOrDefault("flags")?.Contains('S', StringComparison.Ordinal) != true && client.GetValueOrDefault("cmd") is not ("client" or "client|list"))
                .GroupBy(client => $"{NameOf(client)} at {HostOf(client)}")
                .Select(group => (group.Key, group.Count()))
                .OrderByDescending(group => group.Item2),
        ];
    }

    private async Task<TimeSpan?> AskClockAsync(CancellationToken cancellationToken)
    {
        DateTimeOffset before = clock.GetUtcNow();
        RedisReply time = await server.CallAsync(["TIME"], cancellationToken);
        DateTimeOffset after = clock.GetUtcNow();
        if (time.Items is not [{ } seconds, { } micros])
        {
            return null;
        }

        DateTimeOffset there = DateTimeOffset.FromUnixTimeSeconds(seconds.Number).AddMicroseconds(micros.Number);
        return there > after ? there - after : there < before ? there - before : TimeSpan.Zero;
    }

    private async Task<IReadOnlyList<string>> AskLibrariesAsync(CancellationToken cancellationToken)
    {
        RedisReply libraries = await server.CallAsync(["FUNCTION", "LIST"], cancellationToken);
        return [.. libraries.Items.Select(library => library.Items.Count > 1 ? library.Items[1].Text! : "?")];
    }

    /// <summary>What becomes of each command; of those that are missing, the old server knows who they are for.</summary>
    private async Task<IReadOnlyList<CommandUse>> JudgeAsync(Dictionary<string, long> calls, CancellationToken cancellationToken)
    {
        var uses = new List<CommandUse>();
        foreach ((string name, long count) in calls.Where(call => call.Value > 0).OrderByDescending(call => call.Value))
        {
            bool offered = findCommand(IndexCommands.PublicName(name.ToUpperInvariant())?.ToLowerInvariant() ?? name, out string limits);
            bool forOperators = !offered && IsForOperators(await server.CallAsync(["COMMAND", "INFO", name], cancellationToken));
            uses.Add(new CommandUse(name.Replace('|', ' ').ToUpperInvariant(), count, offered, limits, forOperators));
        }

        return uses;
    }

    private static bool IsForOperators(RedisReply reply)
    {
        // Name, number of arguments, flags, first key, last key, step and, since Redis 6, categories.
        if (reply.Items is not [{ Items: { Count: >= 6 } command }])
        {
            return false;
        }

        bool IsMarked(int at, string mark) => command.Count > at && command[at].Items.Any(item => item.Text == mark);
        bool hasKeys = command[3].Number > 0 || IsMarked(2, "movablekeys");
        return IsMarked(2, "admin") || IsMarked(6, "@admin") || (!hasKeys && !IsMarked(2, "write") && (command.Count == 6 || IsMarked(6, "@dangerous")));
    }
}
