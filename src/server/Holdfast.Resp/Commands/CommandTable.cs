namespace Holdfast.Resp.Commands;

/// <summary>
/// The commands. Lookup, checks of arguments and keys, COMMAND and HELP all follow from the rows, which stand in one file for
/// each topic.
/// </summary>
internal static class CommandTable
{
    static CommandTable()
    {
        All =
        [
            .. ConnectionRows.All, .. StringRows.All, .. BitRows.All, .. HashRows.All, .. ListRows.All, .. SetRows.All, .. SortedSetRows.All, .. SortedSetRangeRows.All, .. BlockingRows.All, .. KeyRows.All, .. ExpiryRows.All, .. BatchRows.All, .. TransactionRows.All, .. ServerRows.All, .. AclRows.All,
            .. FieldExpiryRows.All, .. HotKeyRows.All,
            .. SyncCommands.Rows,
            .. ClusterRows.All, .. LatencyRows.All, .. PubSubRows.All, .. ScriptRows.All, .. LibraryRows.All, .. SentinelRows.All,
            .. OperatorRows.All, .. JsonRows.All, .. SearchRows.All,
            .. HyperLogLogRows.All, .. GeoRows.All, .. ValueRows.All, .. StreamRows.All, .. StreamGroupRows.All,
        ];
        Rows = [.. All.SelectMany(spec => spec.Subcommands.Prepend(spec))];
        for (int i = 0; i < Rows.Count; i++)
        {
            Rows[i].Number = i;
        }
    }

    /// <summary>All commands, each container once.</summary>
    public static IReadOnlyList<CommandSpec> All { get; }

    /// <summary>All commands, and those that containers hold, by their numbers.</summary>
    public static IReadOnlyList<CommandSpec> Rows { get; }

    /// <summary>The row of an original name such as <c>get</c> or <c>client|id</c>; null when there is none.</summary>
    public static CommandSpec? FindByFullName(ReadOnlySpan<byte> name) => CommandCatalog.Standard.FindByFullName(name);
}
