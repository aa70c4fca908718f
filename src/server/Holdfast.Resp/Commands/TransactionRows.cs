using Holdfast.Resp.Transactions;

namespace Holdfast.Resp.Commands;

/// <summary>The rows of MULTI and what belongs to it.</summary>
internal static class TransactionRows
{
    private const CommandTraits OfConnection =
        CommandTraits.NoScript | CommandTraits.Loading | CommandTraits.Stale | CommandTraits.Fast | CommandTraits.AllowBusy;

    /// <summary>The rows.</summary>
    public static IReadOnlyList<CommandSpec> All { get; } =
    [
        new("discard", 1, OfConnection, TransactionCommands.Discard)
        {
            InTransaction = TransactionRule.AtOnce,
            Group = "transactions",
            Since = "2.0.0",
            Summary = "Discard all commands issued after MULTI",
            Complexity = "O(N), when N is the number of queued commands",
        },
        new("exec", 1, CommandTraits.NoScript | CommandTraits.Loading | CommandTraits.Stale | CommandTraits.SkipSlowLog, TransactionCommands.Exec)
        {
            InTransaction = TransactionRule.AtOnce,
            Group = "transactions",
            Since = "1.2.0",
            Summary = "Execute all commands issued after MULTI",
            Limits = "takes at most 250,000 operations and 500 MiB",
            Complexity = "Depends on commands in the transaction",
        },
        new("multi", 1, OfConnection, TransactionCommands.Multi)
        {
            InTransaction = TransactionRule.AtOnce,
            Group = "transactions",
            Since = "1.2.0",
            Summary = "Mark the start of a transaction block",
        },
        new("unwatch", 1, OfConnection, TransactionCommands.Unwatch)
        {
            InTransaction = TransactionRule.Queued,
            Group = "transactions",
            Since = "2.2.0",
            Summary = "Forget about all watched keys",
        },
        new("watch", -2, OfConnection, TransactionCommands.Watch)
        {
            Arguments = "key...",
            Keys = KeyPositions.All("RO"),
            BeginsWatch = true,
            InTransaction = TransactionRule.AtOnce,
            Group = "transactions",
            Since = "2.2.0",
            Summary = "Watch keys, so that EXEC aborts the transaction if one of them changes",
            Complexity = "O(1) for every key.",
        },
    ];
}
