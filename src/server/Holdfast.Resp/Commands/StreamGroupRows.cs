using Holdfast.Api;

namespace Holdfast.Resp.Commands;

/// <summary>The rows of commands on the consumer groups of streams.</summary>
internal static class StreamGroupRows
{
    /// <summary>The rows.</summary>
    public static IReadOnlyList<CommandSpec> All { get; } =
    [
        new("xgroup", -2, CommandTraits.None, CommandCommands.Help)
        {
            Group = "stream",
            Since = "5.0.0",
            Summary = "A container for commands on consumer groups",
            Complexity = "Depends on subcommand.",
            Subcommands =
            [
                new(Function.XGroupCreate)
                {
                    Arguments = "key groupname id [MKSTREAM] [ENTRIESREAD entries_read:integer]",
                    Keys = KeyPositions.Second("RW insert"),
                    Group = "stream",
                    Since = "5.0.0",
                    Summary = "Create a consumer group.",
                    Complexity = "O(log(N))",
                },
                new(Function.XGroupCreateConsumer)
                {
                    Arguments = "key groupname consumername",
                    Keys = KeyPositions.Second("RW insert"),
                    Group = "stream",
                    Since = "6.2.0",
                    Summary = "Add a consumer to a group.",
                    Complexity = "O(log(N))",
                },
                new(Function.XGroupDelConsumer)
                {
                    Arguments = "key groupname consumername",
                    Keys = KeyPositions.Second("RW delete"),
                    Group = "stream",
                    Since = "5.0.0",
                    Summary = "Remove a consumer from a group.",
                    Complexity = "O(M*log(N)) where M is the number of pending entries of the consumer",
                },
                new(Function.XGroupDestroy)
                {
                    Arguments = "key groupname",
                    Keys = KeyPositions.Second("RW delete"),
                    Group = "stream",
                    Since = "5.0.0",
                    Summary = "Remove a consumer group.",
                    Complexity = "O(M) where M is the number of pending entries of the group",
                },
                new("help", 2, CommandTraits.Loading | CommandTraits.Stale, CommandCommands.Help)
                {
                    Group = "stream",
                    Since = "5.0.0",
                    Summary = "Show helpful text about the different subcommands.",
                },
                new(Function.XGroupSetId)
                {
                    Arguments = "key groupname id [ENTRIESREAD entries_read:integer]",
                    Keys = KeyPositions.Second("RW update"),
                    Group = "stream",
                    Since = "5.0.0",
                    Summary = "Set the ID of the last entry delivered to a consumer group.",
                    Complexity = "O(log(N))",
                },
            ],
        },
        new("xreadgroup", -7, CommandTraits.Write | CommandTraits.Blocking, StreamCommands.ReadGroup)
        {
            Arguments = "GROUP group_consumer{group consumer} [COUNT count:integer] [BLOCK milliseconds:integer] "
                + "[CLAIM min-idle-time:integer] [NOACK] STREAMS streams{key... id...}",
            Keys = KeyPositions.OfStreams(4, "RO access"),
            IsPlainIf = StreamCommands.IsPlainGroupRead,
            Group = "stream",
            Since = "5.0.0",
            Summary = "Read stream entries as a consumer of a group, optionally blocking until entries arrive",
            Limits = "returns at most about 16 MiB of entries per call",
            Complexity = "O(M*log(N)) for M entries",
        },
        new(Function.XAck, CommandTraits.Fast)
        {
            Arguments = "key group id...",
            Keys = KeyPositions.One("RW update"),
            Group = "stream",
            Since = "5.0.0",
            Summary = "Acknowledge entries, so that they are no longer pending in a group",
            Complexity = "O(log(N)) for each entry",
        },
        new(Function.XAckDel, CommandTraits.Fast)
        {
            Arguments = "key group [condition(KEEPREF|DELREF|ACKED)] IDS ids{numids:integer id...}",
            Keys = KeyPositions.One("RW update delete"),
            Group = "stream",
            Since = "8.2.0",
            Summary = "Acknowledge entries and remove them from the stream",
            Complexity = "O(log(N)) for each entry and group",
        },
        new(Function.XNack, CommandTraits.Fast)
        {
            Arguments = "key group mode(SILENT|FAIL|FATAL) IDS ids{numids:integer id...} [RETRYCOUNT count:integer] [FORCE]",
            Keys = KeyPositions.One("RW update"),
            Group = "stream",
            Since = "8.8.0",
            Summary = "Release pending entries, so that any consumer can claim them immediately",
            Complexity = "O(log(N)) for each entry, including the entries that earlier calls released",
        },
        new(Function.XPending)
        {
            Arguments = "key group [filters{[IDLE min-idle-time:integer] start end count:integer [consumer]}]",
            Keys = KeyPositions.One("RO access"),
            Group = "stream",
            Since = "5.0.0",
            Summary = "Get the entries that were delivered to a consumer group but not yet acknowledged",
            Complexity = "O(M) where M is the number of pending entries examined",
            Tips = ["nondeterministic_output"],
        },
        new(Function.XClaim, CommandTraits.Fast)
        {
            Arguments = "key group consumer min-idle-time id... [IDLE ms:integer] [TIME unix-time-milliseconds:unix-time] [RETRYCOUNT count:integer] [FORCE] [JUSTID] [LASTID lastid]",
            Keys = KeyPositions.One("RW update"),
            Group = "stream",
            Since = "5.0.0",
            Summary = "Transfer pending entries to another consumer",
            Complexity = "O(log(N)) for each entry",
            Tips = ["nondeterministic_output"],
        },
        new(Function.XAutoClaim, CommandTraits.Fast)
        {
            Arguments = "key group consumer min-idle-time start [COUNT count:integer] [JUSTID]",
            Keys = KeyPositions.One("RW delete"),
            Group = "stream",
            Since = "6.2.0",
            Summary = "Transfer pending entries that have been idle for a given time to another consumer",
            Complexity = "O(M*log(N)) where M is the number of pending entries examined",
            Tips = ["nondeterministic_output"],
        },
    ];
}
