using Holdfast.Access;
using Holdfast.Runtime;

namespace Holdfast.Server.Users;

/// <summary>Finds the parts of a node's configured users and secrets that have no effect. For one thread, which may block.</summary>
internal sealed class UserConfigurationCheck(IReadOnlyList<ConfiguredUser> users, FirstAdministrator? admin)
{
    // Comparing a short password is slow, so it is repeated only when the user's secrets have changed.
    private readonly Dictionary<string, (SecretHash[] Stored, bool Differs)> _compared = [];

    /// <summary>Why a node must not create a cluster with its configured users; null if it may, or if its cluster exists.</summary>
    public static string? RefuseNewCluster(ServerOptions options) =>
        options.CreatesCluster ? FindMistypedRules(options.Users).FirstOrDefault() : null;

    /// <summary>Compares the configuration with the stored users.</summary>
    public IEnumerable<HostProblem> FindProblems(UserDirectory stored)
    {
        if (FindMistypedRules(users).ToArray() is { Length: > 0 } mistyped)
        {
            yield return new HostProblem(
                "unknown-rule",
                $"is configured with a rule that has no effect ({string.Join("; ", mistyped)})",
                "correct the rule, and restart the node");
        }

        if (users.Where(user => HasOtherPassword(user, stored)).Select(user => Deed.Quote(user.Name)).ToArray() is { Length: > 0 } names)
        {
            yield return new HostProblem(
                "secret-ignored",
                $"ignores the configured password of user {string.Join(", ", names)}, because it differs from the stored secrets",
                "put the current password into the configuration, or add the configured one with ACL SETUSER");
        }

        if (admin?.IsStoredIn(stored) == false)
        {
            yield return new HostProblem(
                "secret-ignored",
                "ignores the secret in HOLDFAST_ADMIN_SECRET, because it differs from the stored secrets",
                "set the variable to an administrator's current secret, or add it with 'ACL SETUSER admin >SECRET'");
        }

        if (admin is not null && !stored.Default.IsProtected)
        {
            yield return new HostProblem(
                "anonymous-refused",
                "requires a login because HOLDFAST_ADMIN_SECRET is set, although the user 'default' needs no secret",
                "run 'holdfast user set default --off', or remove the variable to allow anonymous clients");
        }
    }

    private static IEnumerable<string> FindMistypedRules(IEnumerable<ConfiguredUser> users) =>
        from user in users
        let problem = user.FindProblem(keepsUnknownCommands: false)
        where problem is not null
        select $"{user.Source}: {problem}";

    private bool HasOtherPassword(ConfiguredUser configured, UserDirectory stored)
    {
        User user = stored.Find(configured.Name) ?? new User(configured.Name);
        SecretHash[] secrets = [.. user.Secrets.Select(static secret => secret.Hash)];
        if (!_compared.TryGetValue(user.Name, out (SecretHash[] Stored, bool Differs) last) || !last.Stored.SequenceEqual(secrets))
        {
            List<string> rules = PasswordRules.Hash(user, configured.Rules, ConfiguredUsers.NewSalt);
            User? wanted = UserWords.Apply(new User(user.Name), rules, keepsUnknownCommands: true).User;
            _compared[user.Name] = last = (secrets, wanted?.Secrets.All(secret => secrets.Contains(secret.Hash)) != true);
        }

        return last.Differs;
    }
}
