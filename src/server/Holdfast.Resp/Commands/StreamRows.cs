using Holdfast.Api;

namespace Holdfast.Resp.Commands;

/// <summary>The rows of commands on the entries of streams.</summary>
internal static class StreamRows
{
    /// <summary>The rows.</summary>
    public static IReadOnlyList<CommandSpec> All { get; } =
    [
        new(Function.XAdd, CommandTraits.Fast)
        {
            Arguments = "key [NOMKSTREAM] [condition(KEEPREF|DELREF|ACKED)] [idmp(IDMPAUTO pid|IDMP pid_iid{pid iid})] "
                + "[trim{strategy(MAXLEN|MINID) [operator] threshold [LIMIT count:integer]}] id field_value{field value}...",
            Keys = KeyPositions.One("RW update"),
            KeyNotes = "UPDATE instead of INSERT because of the optional trimming feature",
            Group = "stream",
            Since = "5.0.0",
            Summary = "Append an entry to a stream",
            Complexity = "O(log(N)), plus O(M) where M is the number of entries trimmed",
            Tips = ["nondeterministic_output"],
        },
        new(Function.XRange)
        {
            Arguments = "key start end [COUNT count:integer]",
            Keys = KeyPositions.One("RO access"),
            Group = "stream",
            Since = "5.0.0",
            Summary = "Get the entries of a stream between two IDs",
            Complexity = "O(log(N)+M) for M entries",
        },
        new(Function.XRevRange)
        {
            Arguments = "key end start [COUNT count:integer]",
            Keys = KeyPositions.One("RO access"),
            Group = "stream",
            Since = "5.0.0",
            Summary = "Get the entries of a stream between two IDs, the newest first",
            Complexity = "O(log(N)+M) for M entries",
        },
        new(Function.XLen, CommandTraits.Fast)
        {
            Arguments = "key",
            Keys = KeyPositions.One("RO"),
            Group = "stream",
            Since = "5.0.0",
            Summary = "Get the number of entries in a stream",
            Complexity = "O(log(N))",
        },
        new(Function.XDel, CommandTraits.Fast)
        {
            Arguments = "key id...",
            Keys = KeyPositions.One("RW delete"),
            Group = "stream",
            Since = "5.0.0",
            Summary = "Remove entries from a stream",
            Complexity = "O(log(N)) for each entry",
        },
        new(Function.XDelEx, CommandTraits.Fast)
        {
            Arguments = "key [condition(KEEPREF|DELREF|ACKED)] IDS ids{numids:integer id...}",
            Keys = KeyPositions.One("RW delete"),
            Group = "stream",
            Since = "8.2.0",
            Summary = "Remove entries from a stream, with a policy for the consumer groups that refer to them",
            Complexity = "O(log(N)) for each entry and group",
        },
        new(Function.XCfgSet, CommandTraits.Fast)
        {
            Arguments = "key [IDMP-DURATION idmp-duration:integer] [IDMP-MAXSIZE idmp-maxsize:integer]",
            Keys = KeyPositions.One("RW update"),
            Group = "stream",
            Since = "8.6.0",
            Summary = "Set how many idempotent IDs a stream keeps, and for how long",
            Complexity = "O(M*log(N)) where M is the number of idempotent IDs removed",
        },
        new(Function.XIdmpRecord, CommandTraits.Fast)
        {
            Arguments = "key pid iid stream-id",
            Keys = KeyPositions.One("RW update"),
            Group = "stream",
            Since = "8.6.2",
            Summary = "Record an idempotent ID for an existing stream entry",
            Complexity = "O(log(N))",
        },
        new("xtrim", -4, CommandTraits.Write, FunctionCommands.Of(Function.XTrim))
        {
            Arguments = "key trim{strategy(MAXLEN|MINID) [operator] threshold [LIMIT count:integer] [condition(KEEPREF|DELREF|ACKED)]}",
            Keys = KeyPositions.One("RW delete"),
            Group = "stream",
            Since = "5.0.0",
            Summary = "Remove the oldest entries of a stream",
            Complexity = "O(M) where M is the number of entries removed",
            Tips = ["nondeterministic_output"],
        },
        new(Function.XSetId, CommandTraits.Fast)
        {
            Arguments = "key last-id [ENTRIESADDED entries_added:integer] [MAXDELETEDID max_deleted_entry_id]",
            Keys = KeyPositions.One("RW update"),
            Group = "stream",
            Since = "5.0.0",
            Summary = "Set the last ID of a stream",
            Complexity = "O(log(N))",
        },
        new("xread", -4, CommandTraits.ReadOnly | CommandTraits.Blocking, StreamCommands.Read)
        {
            Arguments = "[COUNT count:integer] [BLOCK milliseconds:integer] STREAMS streams{key... id...}",
            Keys = KeyPositions.OfStreams(1, "RO access"),
            IsPlainIf = StreamCommands.IsPlainRead,
            Group = "stream",
            Since = "5.0.0",
            Summary = "Read entries after the given IDs from streams, optionally blocking until entries arrive",
            Limits = "returns up to about 16 MiB of entries per call",
            Complexity = "O(log(N)+M) per stream, where M is the number of entries returned",
        },
        new("xinfo", -2, CommandTraits.None, CommandCommands.Help)
        {
            Group = "stream",
            Since = "5.0.0",
            Summary = "A container for commands that describe streams",
            Complexity = "Depends on subcommand.",
            Subcommands =
            [
                new(Function.XInfoConsumers)
                {
                    Arguments = "key groupname",
                    Keys = KeyPositions.Second("RO access"),
                    Group = "stream",
                    Since = "5.0.0",
                    Summary = "List the consumers of a group.",
                    Complexity = "O(M*log(N)) for M consumers",
                    Tips = ["nondeterministic_output"],
                },
                new(Function.XInfoGroups)
                {
                    Arguments = "key",
                    Keys = KeyPositions.Second("RO access"),
                    Group = "stream",
                    Since = "5.0.0",
                    Summary = "List the consumer groups of a stream.",
                    Complexity = "O(M*log(N)) for M groups",
                },
                new("help", 2, CommandTraits.Loading | CommandTraits.Stale, CommandCommands.Help)
                {
                    Group = "stream",
                    Since = "5.0.0",
                    Summary = "Show helpful text about the different subcommands.",
                },
                new(Function.XInfoStream)
                {
                    Arguments = "key [full{FULL [COUNT count:integer]}]",
                    Keys = KeyPositions.Second("RO access"),
                    Group = "stream",
                    Since = "5.0.0",
                    Summary = "Describe a stream.",
                    Complexity = "O(log(N)); with FULL, O(M) where M is the number of entries, groups and consumers returned",
                },
            ],
        },
    ];
}
