using Holdfast.Api;
using Holdfast.Resp.Transactions;

namespace Holdfast.Resp.Commands;

/// <summary>The rows of commands on channels.</summary>
internal static class PubSubRows
{
    private const CommandTraits Asking = CommandTraits.PubSub | CommandTraits.Loading | CommandTraits.Stale;
    private const CommandTraits Listening = Asking | CommandTraits.NoScript;
    private const CommandTraits Saying = Asking | CommandTraits.Fast;

    /// <summary>The rows.</summary>
    public static IReadOnlyList<CommandSpec> All { get; } =
    [
        Listen(new("psubscribe", -2, Listening, PubSubCommands.PatternSubscribe)
        {
            Arguments = "pattern{pattern:pattern}...",
            Channels = new ChannelPositions(ChannelKind.Pattern, IsFirstAlone: false),
            Group = "pubsub",
            Since = "2.0.0",
            Summary = "Listen for messages published to channels matching the given patterns",
            Complexity = "O(N) where N is the number of patterns the client is already subscribed to.",
        }),
        new("publish", 3, Saying, PubSubCommands.Publish)
        {
            Arguments = "channel message",
            Channels = new ChannelPositions(ChannelKind.Channel, IsFirstAlone: true),
            InTransaction = TransactionRule.Afterwards,
            OnQueued = PubSubCommands.CheckQueued,
            Group = "pubsub",
            Since = "2.0.0",
            Summary = "Post a message to a channel",
            Complexity = "O(N+M) where N is the number of clients subscribed to the receiving channel and M is the total number of subscribed patterns (by any client).",
        },
        new("pubsub", -2, CommandTraits.None, CommandCommands.Help)
        {
            Group = "pubsub",
            Since = "2.8.0",
            Summary = "A container for Pub/Sub commands",
            Complexity = "Depends on subcommand.",
            Subcommands =
            [
                Ask("channels", -2, PubSubCommands.Channels, "2.8.0", "[pattern:pattern]", "List active channels", "O(N) where N is the number of active channels, and assuming constant time pattern matching (relatively short channels and patterns)"),
                new("help", 2, CommandTraits.Loading | CommandTraits.Stale, CommandCommands.Help)
                {
                    Group = "pubsub",
                    Since = "6.2.0",
                    Summary = "Show helpful text about the different subcommands",
                },
                Ask("numpat", 2, PubSubCommands.CountPatterns, "2.8.0", "",
                    "Get the number of unique patterns that clients subscribe to", "O(1)"),
                Ask("numsub", -2, PubSubCommands.CountListeners, "2.8.0", "[channel...]", "Get the count of subscribers for channels", "O(N) for the NUMSUB subcommand, where N is the number of requested channels"),
                Ask("shardchannels", -2, PubSubCommands.ShardChannels, "7.0.0", "[pattern:pattern]", "List active shard channels", "O(N) where N is the number of active shard channels, and assuming constant time pattern matching (relatively short shard channels)."),
                Ask("shardnumsub", -2, PubSubCommands.CountShardListeners, "7.0.0", "[shardchannel...]", "Get the count of subscribers for shard channels", "O(N) for the SHARDNUMSUB subcommand, where N is the number of requested shard channels"),
            ],
        },
        Listen(new("punsubscribe", -1, Listening, PubSubCommands.PatternUnsubscribe)
        {
            Arguments = "[pattern:pattern...]",
            Group = "pubsub",
            Since = "2.0.0",
            Summary = "Stop listening for messages posted to channels matching the given patterns",
            Complexity = "O(N+M) where N is the number of patterns that the client subscribes to, "
                + "and M is the number of patterns that all clients subscribe to.",
        }),
        new("spublish", 3, Saying, PubSubCommands.ShardPublish)
        {
            Arguments = "shardchannel message",
            Keys = KeyPositions.One(KeyPositions.NoKey),
            Channels = new ChannelPositions(ChannelKind.Shard, IsFirstAlone: true),
            InTransaction = TransactionRule.Afterwards,
            OnQueued = PubSubCommands.CheckQueued,
            Group = "pubsub",
            Since = "7.0.0",
            Summary = "Post a message to a shard channel",
            Complexity = "O(N) where N is the number of clients subscribed to the receiving shard channel.",
        },
        Listen(new("ssubscribe", -2, Listening, PubSubCommands.ShardSubscribe)
        {
            Arguments = "shardchannel...",
            Keys = KeyPositions.All(KeyPositions.NoKey),
            Channels = new ChannelPositions(ChannelKind.Shard, IsFirstAlone: false),
            Group = "pubsub",
            Since = "7.0.0",
            Summary = "Listen for messages published to the given shard channels",
            Complexity = "O(N) where N is the number of shard channels to subscribe to.",
        }),
        Listen(new("subscribe", -2, Listening, PubSubCommands.Subscribe)
        {
            Arguments = "channel...",
            Channels = new ChannelPositions(ChannelKind.Channel, IsFirstAlone: false),
            Group = "pubsub",
            Since = "2.0.0",
            Summary = "Listen for messages published to the given channels",
            Complexity = "O(N) where N is the number of channels to subscribe to.",
        }),
        Listen(new("sunsubscribe", -1, Listening, PubSubCommands.ShardUnsubscribe)
        {
            Arguments = "[shardchannel...]",
            Keys = KeyPositions.All(KeyPositions.NoKey),
            IsServedAnywhere = true,
            Group = "pubsub",
            Since = "7.0.0",
            Summary = "Stop listening for messages posted to the given shard channels",
            Complexity = "O(N) where N is the number of clients already subscribed to a shard channel.",
        }),
        Listen(new("unsubscribe", -1, Listening, PubSubCommands.Unsubscribe)
        {
            Arguments = "[channel...]",
            Group = "pubsub",
            Since = "2.0.0",
            Summary = "Stop listening for messages posted to the given channels",
            Complexity = "O(N) where N is the number of clients already subscribed to a channel.",
        }),
    ];

    private static CommandSpec Listen(CommandSpec spec) => spec with
    {
        AsksKeyByKey = true,
        ComesAfterReplies = true,
        IsForListeners = true,
        RunsAt = RunsAt.FirstEngine,
        InTransaction = TransactionRule.Afterwards,
    };

    private static CommandSpec Ask(string name, int arity, CommandHandler handler, string since, string arguments, string summary, string complexity) => new(name, arity, Asking, handler)
    {
        Arguments = arguments,
        InTransaction = TransactionRule.Afterwards,
        Group = "pubsub",
        Since = since,
        Summary = summary,
        Complexity = complexity,
    };
}
