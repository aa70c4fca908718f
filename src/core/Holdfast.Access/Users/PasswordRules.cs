namespace Holdfast.Access;

/// <summary>Replaces the ACL rules that contain a password with rules that contain its hash, so that no log or message has it.</summary>
public static class PasswordRules
{
    /// <summary>Whether a rule adds or removes a short password, which makes <see cref="Hash"/> slow.</summary>
    public static bool IsShort(string rule) => rule is ['>' or '<', ..] && rule.Length <= SecretText.LeastLength;

    /// <summary>The rules for a user, with hashes. A short password that the user already has keeps its hash, and so its logins.</summary>
    public static List<string> Hash(User user, IEnumerable<string> rules, Func<byte[]> newSalt)
    {
        List<PasswordHash> known = [.. user.Secrets.Select(secret => secret.SlowHash).OfType<PasswordHash>()];
        List<string> hashed = [];
        foreach (string rule in rules)
        {
            if (rule is not [('>' or '<') and var sign, .. var password])
            {
                hashed.Add(rule);
                continue;
            }

            PasswordHash? slow = IsShort(rule) ? known.Find(hash => hash.IsOf(password)) : null;
            if (slow is null && sign == '>' && IsShort(rule))
            {
                slow = PasswordHash.Make(password, newSalt());
                known.Add(slow);
            }

            hashed.Add((sign == '>' ? "#" : "!") + (slow?.ToString() ?? SecretText.Hash(password).ToString()));
        }

        return hashed;
    }
}
