using Holdfast.Access;

namespace Holdfast.Server;

/// <summary>A user that <c>requirepass</c> or a <c>user</c> line of a Redis configuration defines.</summary>
/// <param name="Name">The user's name.</param>
/// <param name="Rules">The rules of ACL SETUSER, which may contain passwords.</param>
public sealed record ConfiguredUser(string Name, IReadOnlyList<string> Rules)
{
    /// <summary>Where it is defined, such as a file and line, for messages.</summary>
    public string Source { get; init; } = "the configuration";

    /// <summary>Whether one of its passwords is short enough to be guessed.</summary>
    public bool HasShortPassword => Rules.Any(PasswordRules.IsShort);

    /// <summary>Whether the rules leave it enabled and without a password.</summary>
    public bool IsOpen =>
        Rules.Select(rule => rule.ToLowerInvariant()).ToArray() is var rules
        && Array.FindLast(rules, static rule => rule is "on" or "off" or "reset") is null or "on"
        && Array.FindLast(rules, static rule => rule is "nopass" or "resetpass" or "reset" or ['>' or '#', ..]) is null or "nopass";

    /// <summary>Why the rules are not valid; null if they are. Passwords are left out of the check, and so of the message.</summary>
    /// <param name="keepsUnknownCommands">Whether to accept rules for commands that don't exist.</param>
    public string? FindProblem(bool keepsUnknownCommands)
    {
        if (Rules.Where((rule, index) => rule is ['<', ..] && !Rules.Take(index).Contains(">" + rule[1..])).Any())
        {
            return "a '<' rule removes a password that the line doesn't add";
        }

        string[] rules = [.. UserWords.JoinSelectors(Rules).Where(rule => rule is not ['>' or '<', ..])];
        var change = new Api.UserChange { Kind = Api.UserChangeKind.Set, Name = Name, Rules = rules, Force = true };
        return UserChanges.Apply(UserDirectory.Open, change with { KeepsUnknownCommands = keepsUnknownCommands }).Fault?.Detail;
    }
}
