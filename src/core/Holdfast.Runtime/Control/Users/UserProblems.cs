using Holdfast.Access;
using Holdfast.Wire.Control;

namespace Holdfast.Runtime.Control.Users;

/// <summary>Finds mistakes in the stored users, for the cluster's status.</summary>
internal static class UserProblems
{
    private const int MaxShownRules = 5;

    public static IEnumerable<(uint? Node, NodeProblem Problem)> Find(UserDirectory users)
    {
        if (users.UnknownRules.Count == 0)
        {
            yield break;
        }

        IEnumerable<string> shown = users.UnknownRules.Take(MaxShownRules)
            .Select(static found => $"{Deed.Quote(found.Rule.ToString())} of user {Deed.Quote(found.User)}");
        yield return (null, new NodeProblem
        {
            Code = "unknown-rule",
            What = $"some stored rules name no command, and so have no effect: {string.Join(", ", shown)}"
                + (users.UnknownRules.Count > MaxShownRules ? ", and more" : ""),
            Remedy = "replace the user's rules: 'holdfast user set NAME --rule nocommands --rule ...', or correct its 'user' line",
        });
    }
}
