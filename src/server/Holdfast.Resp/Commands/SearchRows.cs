using Holdfast.Primitives;
using Holdfast.Resp.Protocol;
using Holdfast.Resp.Search;
using Holdfast.Resp.Transactions;
using Holdfast.Search;

namespace Holdfast.Resp.Commands;

/// <summary>The rows of commands on indexes.</summary>
internal static class SearchRows
{
    public const string Group = "search";

    private const string CommonLimits = "only in database 0";
    private const string ChangeLimits = $"{CommonLimits}, and not in MULTI or scripts";

    public static IReadOnlyList<CommandSpec> All { get; } =
    [
        Change(CatalogChange.Create, -5, "index [option...] SCHEMA field...", "Create an index on hashes or documents") with
        {
            Limits = $"{ChangeLimits}; no FILTER, TEMPORARY, SKIPINITIALSCAN, LANGUAGE_FIELD, GEOSHAPE or phonetics",
        },
        Change(CatalogChange.Alter, -6, "index SCHEMA ADD field...", "Add fields to an index"),
        Change(CatalogChange.DropIndex, -2, "index [DD]", "Delete an index, and with DD its keys"),
        Change(CatalogChange.Drop, -2, "index [KEEPDOCS]", "Delete an index, and without KEEPDOCS its keys"),
        Change(CatalogChange.AliasAdd, 3, "alias index", "Give an index another name"),
        Change(CatalogChange.AliasUpdate, 3, "alias index", "Add an alias, or move it to another index"),
        Change(CatalogChange.AliasDel, 2, "alias", "Remove an alias"),
        Read("ft._list", 1, "", "List the indexes", static (session, _) => new ListCommand(session)),
        Read("ft.info", 2, "index", "Describe an index", static (session, arguments) => new InfoCommand(session, arguments)),
        Read("ft.search", -3, "index query [option...]", "Find the keys that match a query",
            static (session, arguments) => new SearchCommand(session, arguments)) with
        {
            Limits = $"{CommonLimits}; no PAYLOAD, EXPLAINSCORE, EXPANDER or SCORER HAMMING",
        },
        Read("ft.aggregate", -3, "index query [option...]", "Group, transform and sort the matches of a query",
            static (session, arguments) => new AggregateCommand(session, arguments)) with
        {
            Limits = $"{CommonLimits}; no matched_terms or SCORER HAMMING",
        },
        Read("ft.hybrid", -7, "index SEARCH query [option...] VSIM field vector [option...]", "Rank keys by both text and a vector",
            static (session, arguments) => new HybridCommand(session, arguments)) with
        {
            Since = "8.4.0",
            Limits = $"{CommonLimits}; no EXPLAINSCORE or WITHCURSOR",
        },
        Read("ft.tagvals", 3, "index field", "List the distinct values of a tag field",
            static (session, arguments) => new TagValuesCommand(session, arguments)),
        Read("ft.cursor", -4, "action index cursor [option...]", "Read or delete a cursor of FT.AGGREGATE",
            static (session, arguments) => new CursorCommand(session, arguments)) with
        {
            Traits = CommandTraits.ReadOnly | CommandTraits.NoScript,
            InTransaction = TransactionRule.Afterwards,
            Limits = $"{CommonLimits}, and not in scripts",
        },
        new("ft.config", -2, CommandTraits.None, CommandCommands.Help)
        {
            Group = Group,
            Since = "8.0.0",
            Summary = "A container for the settings of search",
            Subcommands =
            [
                Config("get", 3, "option", "Get the default dialect", SearchConfigCommands.Get),
                Config("set", 4, "option value", "Set the default dialect of the cluster", SearchConfigCommands.Set),
                new("help", 2, CommandTraits.Loading | CommandTraits.Stale, CommandCommands.Help)
                {
                    Group = Group,
                    Since = "8.0.0",
                    Summary = "Show helpful text about the different subcommands",
                },
            ],
        },
    ];

    private static CommandSpec Config(string name, int arity, string syntax, string summary, CommandHandler handler) =>
        new(name, arity, CommandTraits.Admin | CommandTraits.NoScript | CommandTraits.NoMulti, handler)
        {
            Arguments = syntax,
            RunsAt = RunsAt.FirstEngine,
            Group = Group,
            Since = "8.0.0",
            Summary = summary,
            Limits = "only DEFAULT_DIALECT, and not in MULTI",
        };

    private static CommandSpec Change(CatalogChange change, int arity, string syntax, string summary) =>
        Read($"ft.{change}".ToLowerInvariant(), arity, syntax, summary,
            (session, arguments) => new CatalogCommand(session, arguments, change)) with
        {
            Traits = CommandTraits.Write | CommandTraits.NoScript | CommandTraits.NoMulti,
            Limits = ChangeLimits,
        };

    private static CommandSpec Read(
        string name, int arity, string syntax, string summary, Func<RespSession, byte[][], IndexCommand> create) =>
        new(name, arity, CommandTraits.ReadOnly, (session, in command) => Start(session, command, create))
        {
            Arguments = syntax,
            OverPartitions = true,
            Group = Group,
            Since = "8.0.0",
            Summary = summary,
            Limits = CommonLimits,
            Complexity = "O(N) where N is the number of keys that it examines",
        };

    private static void Start(RespSession session, in RespCommand command, Func<RespSession, byte[][], IndexCommand> create)
    {
        if (session.Database != 0 || command.Bytes > SearchQuery.MaxBytes)
        {
            session.Writer.Error(session.Database != 0
                ? SearchException.Unsupported("indexes in databases other than 0").Message
                : SearchException.OverLimit("the search command", SearchQuery.MaxBytes, "bytes").Message);
            return;
        }

        if (session.QueuingInto is not null)
        {
            ScriptCommands.QueueAsScript(session, command, isReadOnly: true);
            return;
        }

        if (session.IsOfScript && !(session.Server.Cluster.Latest.FeatureLevel?.Active >= FeatureLevels.AtomicSearches))
        {
            session.Writer.Error("ERR search commands can run in transactions and scripts only when all nodes have been upgraded"u8);
            return;
        }

        byte[][] arguments = new byte[command.Count - 1][];
        for (int i = 0; i < arguments.Length; i++)
        {
            arguments[i] = command[i + 1].ToArray();
        }

        create(session, arguments).Start();
    }
}
