using System.CommandLine;
using System.CommandLine.Parsing;
using Holdfast.Api;
using Holdfast.Cli.Hosting;
using Holdfast.Cli.Settings;
using Holdfast.Rest.Users;

namespace Holdfast.Cli.Commands;

/// <summary>The commands about users, and the flags by which they say what a user may do.</summary>
internal static class UserCommands
{
    private static readonly string[] Roles = ["reader", "writer", "admin", "standby"];

    private static readonly Option<string?> Role = RoleOption();

    private static readonly Option<string[]> Prefixes = new("--prefix")
    {
        Description = "Limit --role to keys with this prefix. May be repeated. [default: all keys]",
        HelpName = "prefix",
    };

    private static readonly Option<string[]> Rules = new("--rule")
    {
        Description = "Redis ACL SETUSER rule, such as ~app/* or +get, applied after the role. May be repeated.",
        HelpName = "rule",
    };

    private static readonly Option<int?> MaxRequests = Limit("--max-requests",
        "Maximum requests per second on each node. 0 means no limit. New users have no limit.");

    private static readonly Option<long?> MaxBytes = Switches.Parsed(
        "--max-bytes", "Maximum bytes per second on each node, such as 10MiB. 0 means no limit. New users have no limit.", "n",
        (string text, out long value) => Parsers.Bytes(text, out value) || text == "0", "a number of bytes such as 10MiB, or 0");

    private static readonly Option<int?> MaxConnections = Limit("--max-connections",
        "Maximum connections to each node. 0 means no limit. New users have no limit.");

    /// <summary><c>user</c> with all its commands.</summary>
    public static Command Of(CliHost host) => new("user", "Manage users, their permissions and their secrets")
    {
        new UserListCommand(host),
        new UserShowCommand(host),
        new UserAddCommand(host),
        new UserSetCommand(host),
        new UserRemoveCommand(host),
        new Command("secret", "Add and remove a user's secrets (API keys)")
        {
            new UserSecretAddCommand(host),
            new UserSecretRemoveCommand(host),
        },
        new UserPasswordCommand(host),
        new UserLogoutAllCommand(host),
        new UserResetCommand(host),
    };

    /// <summary>Adds the flags that say what a user may do.</summary>
    public static void AddRights(this Command command)
    {
        foreach (Option option in new Option[] { Role, Prefixes, Rules, MaxRequests, MaxBytes, MaxConnections })
        {
            command.Options.Add(option);
        }

        command.Validators.Add(result =>
        {
            if (result.GetValue(Prefixes) is { Length: > 0 } prefixes)
            {
                // A script whose variable is empty gives no right to all keys.
                string? problem = prefixes.Contains("") ? "--prefix is empty: omit it to allow all keys"
                    : result.GetResult(Role) is null
                        ? "--prefix limits a role to certain keys: add --role, or give key patterns with --rule"
                    : null;
                if (problem is not null)
                {
                    result.AddError(problem);
                }
            }
        });
    }

    /// <summary>Whether a command line says what a user may do.</summary>
    public static bool HasRights(this SymbolResult flags) => flags.GetResult(Role) is not null || flags.GetResult(Rules) is not null;

    /// <summary>Whether a command line says how much of a node a user may take.</summary>
    public static bool HasLimits(this SymbolResult flags) =>
        flags.GetResult(MaxRequests) is not null || flags.GetResult(MaxBytes) is not null || flags.GetResult(MaxConnections) is not null;

    /// <summary>Adds what a command line says a user may do.</summary>
    /// <param name="changes">What else is to change.</param>
    /// <param name="flags">The command line.</param>
    /// <param name="limits">The limits that hold where it says none; null when none is to change.</param>
    public static T WithRights<T>(this T changes, ParseResult flags, UserLimits? limits)
        where T : UserChangeBody => changes with
        {
            Role = flags.GetValue(Role),
            Prefixes = flags.GetValue(Prefixes) is { Length: > 0 } prefixes ? new(prefixes) : null,
            Rules = flags.GetValue(Rules) is { Length: > 0 } rules ? new(rules) : null,
            Limits = limits is null ? null : new UserLimits(
                flags.GetValue(MaxRequests) ?? limits.Requests, flags.GetValue(MaxBytes) ?? limits.Bytes, flags.GetValue(MaxConnections) ?? limits.Connections),
        };

    private static Option<int?> Limit(string name, string description) =>
        Switches.Parsed(name, description, "n", Parsers.Between(0, int.MaxValue), "a non-negative integer");

    private static Option<string?> RoleOption() =>
        new Option<string?>("--role")
        {
            Description = "Role of the user: reader, writer, admin, or standby for the link of a standby cluster",
            HelpName = "role",
        }.OneOf(Roles);
}
