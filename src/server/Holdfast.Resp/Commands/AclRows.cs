namespace Holdfast.Resp.Commands;

/// <summary>The rows of commands on users.</summary>
internal static class AclRows
{
    private const CommandTraits Asking = CommandTraits.NoScript | CommandTraits.Loading | CommandTraits.Stale;
    private const CommandTraits Ruling = CommandTraits.Admin | Asking;

    /// <summary>The rows.</summary>
    public static IReadOnlyList<CommandSpec> All { get; } =
    [
        new("acl", -2, CommandTraits.None, CommandCommands.Help)
        {
            Group = "server",
            Since = "6.0.0",
            Summary = "A container for Access List Control commands",
            Complexity = "Depends on subcommand.",
            Subcommands =
            [
                Sub("cat", -2, Asking, AclCommands.Categories, "List the ACL categories or the commands inside a category", "[categoryname]"),
                Sub("deluser", -3, Ruling, AclCommands.DeleteUsers, "Remove the specified ACL users and the associated rules", "username..."),
                Sub("dryrun", -4, Ruling, AclCommands.DryRun, "Returns whether the user can execute the given command without executing the command.", "username command [arg...]") with
                {
                    Since = "7.0.0",
                },
                Sub("genpass", -2, Asking, AclCommands.GeneratePassword, "Generate a pseudorandom secure password to use for ACL users", "[bits:integer]"),
                Sub("getuser", 3, Ruling, AclCommands.GetUser, "Get the rules for a specific ACL user", "username"),
                Sub("help", 2, CommandTraits.Loading | CommandTraits.Stale, CommandCommands.Help, "Show helpful text about the different subcommands"),
                Sub("list", 2, Ruling, AclCommands.List, "List the current ACL rules in ACL config file format"),
                Sub("load", 2, Ruling, AclCommands.Load, "Reload the ACLs from the configured ACL file"),
                Sub("log", -2, Ruling, AclCommands.Log,
                    "List the recent commands and logins that the ACL rules denied", "[operation{count:integer|RESET}]"),
                Sub("save", 2, Ruling, AclCommands.Save, "Save the current ACL rules in the configured ACL file"),
                Sub("setuser", -3, Ruling, AclCommands.SetUser, "Modify or create the rules for a specific ACL user", "username [rule...]"),
                Sub("users", 2, Ruling, AclCommands.Names, "List the names of all ACL users"),
                Sub("whoami", 2, Asking, AclCommands.WhoAmI, "Return the name of the user of the current connection"),
            ],
        },
    ];

    private static CommandSpec Sub(string name, int arity, CommandTraits traits, CommandHandler handler, string summary, string arguments = "") =>
        new(name, arity, traits, handler)
        {
            Arguments = arguments,
            Group = "server",
            Since = "6.0.0",
            Summary = summary,
        };
}
