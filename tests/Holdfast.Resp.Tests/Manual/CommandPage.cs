using System.Text;
using Holdfast.Resp.Commands;

namespace Holdfast.Resp.Tests.Manual;

/// <summary>Generates <c>docs/reference/redis-commands.md</c>.</summary>
internal static class CommandPage
{
    private const string Introduction = """
        # Redis commands

        <!-- Generated from the command table and tests/Holdfast.Resp.Tests/Manual/Differences.txt. Don't edit this file. -->

        Holdfast implements the commands of Redis 7.4, and the [JSON](../guides/json.md) and [search](../guides/search.md) commands
        of Redis 8.0. A supported command without a note behaves as in Redis, within the general [limits](limits.md).
        See also the general [differences from Redis](redis-compatibility.md), and the
        [results of test suites](redis-clients.md#test-suites). The last sections explain the failing tests of
        [client libraries](#failing-client-tests) and of [Redis's own suite](#failing-tests-of-rediss-own-suite).

        A command that is not on this page returns `-ERR unknown command`. That includes the commands for suggestions, time series,
        arrays and vector sets.


        """;

    private const string FailingClientTests = """

        ## Failing client tests

        These [tests of redis-py and ioredis](redis-clients.md#test-suites) pass on Redis 8.8 and fail on Holdfast. A number in
        parentheses counts the variants of a test.

        | Difference | redis-py | ioredis |
        | --- | --- | --- |
        | The slow log has names in lower case, adds timings, and omits commands that the node handles locally | `test_slowlog_get` (3) | |
        | `READONLY` works on the main port, but a standalone Redis refuses it | `test_readonly_invalid_cluster_state` (3) | |
        | There is no `REPLICAOF` | `test_replicaof` | |
        | There is no `MIGRATE` | `test_get_moveable_keys` | |
        | `WAIT` counts a follower, and the test expects a server without replicas | | `wait` (3) |

        """;

    private const string FailingRedisTests = """

        ## Failing tests of Redis's own suite

        These [tests](redis-clients.md#test-suites) pass on Redis 8.8 and fail on Holdfast:

        | Difference | Tests |
        | --- | --- |
        | `hash-max-ziplist-entries` can't be raised above 512 | `hash`: `Hash ziplist of various encodings` (2) |
        | Rereading pending entries is a write, because it changes their delivery counts | `stream-cgroups`: `… does not change dirty` |
        | A key has more overhead | `string`: `MEMORY USAGE - STRINGS` |
        | Holdfast doesn't use jemalloc, so the test doesn't run | `string`: `trim on SET with big value` |

        These tests of `hash-field-expire` fail in the separate run of the tests that are normally skipped:

        | Difference | Tests |
        | --- | --- |
        | Redis counts expired fields until it removes them, but Holdfast doesn't | `Lazy Expire - …` (6), `RENAME hash with fields …` (2) |
        | Expired fields are removed within moments, so `HSCAN` returns no empty page | `HSCAN with mostly expired fields …` |
        | Expired fields that a read removes also count as `expired_subkeys_active` | `Statistics - Lazy expire …` |
        | `HSETEX` accepts Valkey's `NX` | `HSETEX - input validation` (2) |
        | `hash-max-listpack-value` can't be raised above 64 | `HPERSIST/HEXPIRE - Test listpack with large values` |

        """;

    private static readonly (string Group, string Title)[] Sections =
    [
        ("string", "Strings"), ("bitmap", "Bitmaps"), ("hash", "Hashes"), ("list", "Lists"), ("set", "Sets"), ("sorted-set", "Sorted sets"),
        ("stream", "Streams"), ("hyperloglog", "HyperLogLog"), ("geo", "Geospatial"), ("json", "JSON"), ("search", "Search"),
        ("generic", "Keys"),
        ("transactions", "Transactions"), ("scripting", "Scripting"), ("pubsub", "Channels"), ("connection", "Connection"),
        ("server", "Server"), ("cluster", "Cluster"), ("sentinel", "Sentinel"),
    ];

    /// <summary>The commands that a client can run. A container such as CLIENT is listed through its subcommands.</summary>
    public static IEnumerable<CommandSpec> Commands => CommandTable.Rows.Where(row => row.Subcommands.Count == 0 || row.Arity == -1);

    public static string NameOf(string fullName) => $"`{fullName.Replace('|', ' ').ToUpperInvariant()}`";

    public static string Generate(IReadOnlyList<CommandNote> notes)
    {
        ILookup<string, CommandNote> byCommand = notes.ToLookup(note => note.Command);
        string[] unsupported =
            [.. notes.Where(note => note.Kind is CommandNote.Refused or CommandNote.Missing).Select(note => note.Command)];
        (string Title, IEnumerable<string> Names)[] tables =
        [
            .. Sections.Select(section =>
                (section.Title, Commands.Where(row => row.Group == section.Group).Select(row => row.FullName).Except(unsupported))),
            ("Unsupported", unsupported),
        ];

        var page = new StringBuilder(Introduction.ReplaceLineEndings("\n"));
        page.AppendJoin(" ·\n", tables.Select(table => $"[{table.Title}](#{table.Title.ToLowerInvariant().Replace(' ', '-')})"));
        page.Append('\n');
        foreach ((string title, IEnumerable<string> names) in tables)
        {
            page.Append("\n## ").Append(title).Append("\n\n| Command | Supported | Notes |\n| --- | --- | --- |\n");
            foreach (string name in names.OrderBy(name => name.Replace('|', ' '), StringComparer.Ordinal))
            {
                page.Append(Row(name, [.. byCommand[name]]));
            }
        }

        return page.Append((FailingClientTests + FailingRedisTests).ReplaceLineEndings("\n")).ToString();
    }

    private static string Row(string name, CommandNote[] notes)
    {
        string support = notes.FirstOrDefault()?.Kind switch
        {
            CommandNote.Refused or CommandNote.Missing => "No",
            CommandNote.Added => "Holdfast only",
            _ => "Yes",
        };
        string text = string.Concat(notes.Where(note => note.Text.Length > 0).Select(note => note.Text + " "));
        return $"| {NameOf(name)} | {support} | {text}|\n";
    }
}
