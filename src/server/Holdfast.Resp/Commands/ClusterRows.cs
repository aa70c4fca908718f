namespace Holdfast.Resp.Commands;

/// <summary>The rows of commands for clients that know where keys live.</summary>
internal static class ClusterRows
{
    private const string PerNode = "O(N) where N is the total number of Cluster nodes";

    private static readonly string[] Changing = ["nondeterministic_output"];

    /// <summary>The rows.</summary>
    public static IReadOnlyList<CommandSpec> All { get; } =
    [
        Switch("asking", CommandTraits.Fast, ClusterCommands.Asking, "Sent by cluster clients after an -ASK redirect"),
        new("cluster", -2, CommandTraits.None, CommandCommands.Help)
        {
            Group = "cluster",
            Since = "3.0.0",
            Summary = "A container for cluster commands",
            Complexity = "Depends on subcommand.",
            Subcommands =
            [
                Sub("countkeysinslot", 3, ClusterCommands.CountKeysInSlot, "Return the number of local keys in the specified hash slot") with
                {
                    Arguments = "slot:integer",
                    Complexity = "O(N) where N is the number of keys in the slot",
                },
                Sub("getkeysinslot", 4, ClusterCommands.GetKeysInSlot, "Return local key names in the specified hash slot") with
                {
                    Arguments = "slot:integer count:integer",
                    Complexity = "O(N) where N is the number of requested keys",
                    Tips = Changing,
                },
                new("help", 2, CommandTraits.Loading | CommandTraits.Stale, CommandCommands.Help)
                {
                    Group = "cluster",
                    Since = "5.0.0",
                    Summary = "Show helpful text about the different subcommands",
                },
                Sub("info", 2, ClusterCommands.Info, "Provides info about Redis Cluster node state") with { Tips = Changing },
                Sub("keyslot", 3, ClusterCommands.KeySlot, "Returns the hash slot of the specified key") with
                {
                    Arguments = "key:string",
                    Complexity = "O(N) where N is the number of bytes in the key",
                },
                Sub("myid", 2, ClusterCommands.MyId, "Return the node id"),
                Sub("myshardid", 2, ClusterCommands.MyShardId, "Return the id of the node's shard")
                    with { Since = "7.2.0", Tips = Changing },
                Sub("nodes", 2, ClusterCommands.Nodes, "Get Cluster config for the node") with { Complexity = PerNode, Tips = Changing },
                Sub("shards", 2, ClusterCommands.Shards, "Get the shards of the cluster, with their hash slots and nodes") with
                {
                    Complexity = "O(N) where N is the total number of cluster nodes",
                    Since = "7.0.0",
                    Tips = Changing,
                },
                Sub("slots", 2, ClusterCommands.Slots,
                    "Get the mapping of hash slots to nodes") with { Complexity = PerNode, Tips = Changing },
            ],
        },
        Switch(
            "readonly",
            CommandTraits.Loading | CommandTraits.Stale | CommandTraits.Fast,
            ClusterCommands.ReadOnly,
            "Enables read queries for a connection to a cluster replica node"),
        Switch(
            "readwrite",
            CommandTraits.Loading | CommandTraits.Stale | CommandTraits.Fast,
            ClusterCommands.ReadWrite,
            "Disables read queries for a connection to a cluster replica node"),
    ];

    private static CommandSpec Switch(string name, CommandTraits flags, CommandHandler handler, string summary) => new(name, 1, flags, handler)
    {
        Group = "cluster",
        Since = "3.0.0",
        Summary = summary,
    };

    private static CommandSpec Sub(string name, int arity, CommandHandler handler, string summary) => new(name, arity, CommandTraits.Stale, handler)
    {
        Group = "cluster",
        Since = "3.0.0",
        Summary = summary,
    };
}
