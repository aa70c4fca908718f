using System.Globalization;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Transfer.Formatting;
using Holdfast.Transfer.Migrate.Indexes;
using Holdfast.Transfer.Redis;

namespace Holdfast.Transfer.Migrate.Checking;

/// <summary>What follows for a move from what the old server says and has.</summary>
/// <param name="state">What it says.</param>
/// <param name="sample">Some of its keys.</param>
/// <param name="sampler">What took them.</param>
internal sealed class CheckRules(OldServerState state, KeySample sample, KeySampler sampler)
{
    private static readonly TimeSpan ClockTolerance = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan ShortUptime = TimeSpan.FromDays(1);

    /// <summary>So many of those who are connected are named.</summary>
    private const int MostClients = 10;

    private RedisInfo Info => state.Info;

    /// <summary>All of it, the worst first.</summary>
    public IReadOnlyList<Finding> Judge() =>
        [.. OfCommands().Concat(OfKeys()).Concat(OfIndexes()).Concat(OfMemory()).Concat(OfServer()).OrderBy(finding => finding.Kind)];

    private static Finding Missing(string what, string why) => new(FindingKind.Missing, what, why);

    private static Finding Differs(string what, string why) => new(FindingKind.Differs, what, why);

    private static Finding Fine(string what, string why) => new(FindingKind.Fine, what, why);

    private static Finding Unseen(string what, string why) => new(FindingKind.Unseen, what, why);

    private static string Names(IEnumerable<CommandUse> commands) => string.Join(", ", commands.Select(command => string.Create(CultureInfo.InvariantCulture, $"{command.Name} ({command.Calls:N0}×)")));

    private IEnumerable<Finding> OfCommands()
    {
        if (state.CommandsRefused is { } why)
        {
            yield return Unseen("the commands in use", why);
            yield break;
        }

        CommandUse[] missing = [.. state.Commands.Where(command => !command.Offered && !command.ForOperators)];
        if (missing.Length > 0)
        {
            yield return Missing(Plural.Grouped(missing.Length, "command"), Names(missing));
        }

        CommandUse[] ofOperators = [.. state.Commands.Where(command => command.ForOperators)];
        if (ofOperators.Length > 0)
        {
            yield return Differs(Plural.Grouped(ofOperators.Length, "admin command"),
                $"{Names(ofOperators)}: Holdfast has its own tools for administration");
        }

        foreach (CommandUse bounded in state.Commands.Where(command => command.Limits.Length > 0))
        {
            yield return Differs(bounded.Name, bounded.Limits);
        }

        CommandUse[] offered = [.. state.Commands.Where(command => command.Offered)];
        if (offered.Length > 0)
        {
            yield return Fine(Plural.Grouped(offered.Length, "command"), string.Join(' ', offered.Select(command => command.Name)));
        }

        if (TimeSpan.FromSeconds(Info.Number("uptime_in_seconds")) is var uptime && uptime < ShortUptime)
        {
            yield return Differs("rarely used commands",
                $"they may be missing from this report, because the server started only {Units.Duration(uptime)} ago");
        }
    }

    private IEnumerable<Finding> OfKeys()
    {
        if (sampler.KeysRefused is { } keys)
        {
            yield return Unseen("some of the keys", keys);
        }

        if (sampler.SizesRefused is { } sizes)
        {
            yield return Differs("the largest values", $"their sizes are not known: {sizes}");
        }

        foreach ((string type, long count, SampledKey example) in sample.UnknownTypes)
        {
            yield return Missing($"the type {type}",
                $"{Plural.Grouped(count, "key has", "keys have")} this type in a sample of {sample.Count:N0}, for example "
                + $"{PlainText.Of(example.Name)}");
        }

        foreach (DatabaseSize database in Info.Databases.Where(database => database.Database >= KeyDatabase.Count))
        {
            yield return Missing($"database {database.Database}",
                $"it has {Plural.Grouped(database.Keys, "key")}, but Holdfast's highest database number is {KeyDatabase.Count - 1}");
        }

        if (sample.LongestString is { Bytes: > Limits.DefaultMaxValueBytes } value)
        {
            yield return Missing($"values of {Units.Size(value.Bytes)}",
                $"Holdfast limits strings to {Units.Size(Limits.DefaultMaxValueBytes)}, but {PlainText.Of(value.Name)} is larger");
        }

        if (sample.LongestName is { Name.Length: > Limits.MaxKeyBytes } name)
        {
            yield return Missing($"keys of {name.Name.Length:N0} bytes", $"Holdfast limits keys to {Limits.MaxKeyBytes:N0} bytes");
        }
        else if (sample.Largest is { } largest)
        {
            yield return Fine("the largest value seen", $"{PlainText.Of(largest.Name)}, a {largest.Type} of {Units.Size(largest.Bytes)}");
        }
    }

    private IEnumerable<Finding> OfIndexes()
    {
        if (state.Indexes.Refusal is { } refusal)
        {
            yield return Unseen("the search indexes", $"FT._LIST was refused: {refusal}");
        }

        foreach (IndexInfo index in state.Indexes.All.Where(static index => index.Problem is not null))
        {
            yield return Missing($"the index {PlainText.Of(index.Name)}", index.Problem!);
        }

        string[] names = [.. state.Indexes.All.Where(static index => index.Problem is null).Select(index => PlainText.Of(index.Name))];
        if (names.Length > 0)
        {
            yield return Differs(
                Plural.Grouped(names.Length, "search index", "search indexes"),
                $"{string.Join(", ", names)}: copied by 'migrate follow', but not by an import. "
                + "Redis's FT.INFO omits aliases, synonyms, PHONETIC and TEMPORARY, so those are not copied");
        }
    }

    private IEnumerable<Finding> OfMemory()
    {
        string policy = Info.Text("maxmemory_policy") ?? "noeviction";
        long evicted = Info.Number("evicted_keys");
        if (policy != "noeviction" && Info.Number("maxmemory") > 0)
        {
            yield return Differs(
                $"maxmemory-policy {policy}",
                $"{(evicted == 0 ? "no key was" : Plural.Grouped(evicted, "key was", "keys were"))} evicted so far. "
                + $"Holdfast evicts only if all nodes are started with "
                + $"--maxmemory-policy {policy} and a --max-memory limit, such as {Math.Max(1, Info.Number("maxmemory") >> 20)}MiB");
        }
    }

    private IEnumerable<Finding> OfServer()
    {
        if (state.ClockAhead is { } ahead && ahead.Duration() > ClockTolerance)
        {
            yield return Differs("the server's clock",
                $"it is {Units.Duration(ahead.Duration())} {(ahead > TimeSpan.Zero ? "ahead of" : "behind")} this machine's clock, so "
                + $"migrated keys will expire that much {(ahead > TimeSpan.Zero ? "later" : "earlier")}");
        }

        if (Info.Text("redis_mode") == "cluster" || Info.Number("cluster_enabled") == 1)
        {
            yield return Differs("Redis Cluster",
                "this Redis node reports only its own keys and clients: run this check on each primary. Cluster-aware clients "
                + "can use Holdfast's cluster port");
        }

        if (Info.Text("role") == "slave")
        {
            yield return Differs("a replica",
                "this server is a replica, so this report omits the write commands sent to its primary: "
                + $"also check redis://{Info.Text("master_host")}:{Info.Text("master_port")}");
        }
        else if (Info.Number("connected_slaves") is > 0 and var replicas)
        {
            yield return Differs(Plural.Grouped(replicas, "replica"),
                "this report omits commands sent to replicas: also run this check on each replica that applications read from");
        }

        if (!state.CanBeFollowed && Info.Text("holdfast_version") is null)
        {
            yield return Differs("migrate follow", "PSYNC is disabled or renamed on the server: import a dump file instead");
        }

        if (state.Users is not [])
        {
            string names = state.Users is null ? "ACL LIST was refused. Any users"
                : $"{string.Join(", ", state.Users.Take(MostClients))}{(state.Users.Count > MostClients ? ", …" : "")}: they";
            yield return Differs(
                state.Users is null ? "users" : Plural.Grouped(state.Users.Count, "user"),
                $"{names} are not migrated, nor are their passwords and ACL rules. "
                + "Add these users with 'holdfast user add' before the switch");
        }

        if (state.Clients.Count > 0)
        {
            yield return Fine(
                Plural.Grouped(state.Clients.Sum(client => client.Connections), "connection"),
                string.Join(", ", state.Clients.Take(MostClients).Select(client => $"{client.Who} ({client.Connections}×)")) + (state.Clients.Count > MostClients ? ", …" : ""));
        }

        if (state.KeyEvents != "")
        {
            yield return Differs("keyspace notifications",
                $"{(state.KeyEvents is null ? "they may be in use (CONFIG GET was refused). In" : "in")} Holdfast, notifications "
                + "are in order for each key but not across keys");
        }

        if (Info.Number("number_of_libraries") is > 0 and var libraries)
        {
            const string How = "they are copied by 'migrate follow' and by importing append-only files, but not by importing an RDB dump";
            yield return Fine(
                Plural.Grouped(libraries, "function library", "function libraries"),
                $"{string.Join(", ", state.Libraries)}: {How}".TrimStart(' ', ':'));
        }

        if (Info.Modules.Count > 0)
        {
            yield return Fine(Plural.Grouped(Info.Modules.Count, "module"),
                $"{string.Join(", ", Info.Modules)}: if applications use a module's commands or types, those are listed above");
        }
    }
}
