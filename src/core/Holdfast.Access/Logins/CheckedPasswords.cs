using System.Collections.Concurrent;
using System.Text;

namespace Holdfast.Access;

/// <summary>
/// The results of this process's slow password checks, in memory only. Once a short password was confirmed, its fast hash decides all
/// later logins, right or wrong. Thread-safe.
/// </summary>
internal sealed class CheckedPasswords
{
    private const int MaxRejections = 4096;

    private readonly ConcurrentDictionary<SecretHash, SecretHash> _confirmed = new();
    private readonly ConcurrentDictionary<(SecretHash Secret, SecretHash Given), bool> _rejected = new();

    /// <summary>The user's secret that a password was confirmed for; null if there is none.</summary>
    public Secret? Find(User user, SecretHash given) =>
        user.Secrets.FirstOrDefault(secret => _confirmed.TryGetValue(secret.Hash, out SecretHash right) && right == given);

    /// <summary>Whether only <see cref="Check"/> can decide if a password is one of the user's.</summary>
    public bool IsUndecided(User user, SecretHash given) => Find(user, given) is null && Candidates(user, given).Any();

    /// <summary>Compares a password with the user's slow hashes. Takes a tenth of a second or more for each.</summary>
    public void Check(UserDirectory users, User user, byte[] password)
    {
        if (_rejected.Count >= MaxRejections)
        {
            _rejected.Clear();
        }

        foreach (SecretHash removed in _confirmed.Keys.Where(secret => users.HoldersOf(secret).Count == 0))
        {
            _confirmed.TryRemove(removed, out _);
        }

        SecretHash given = SecretHash.Of(password);
        string text = Encoding.UTF8.GetString(password);
        foreach (Secret secret in Candidates(user, given))
        {
            // PBKDF2 pads a password with zeros, and decoding replaces invalid bytes. Neither variant may be recorded as the right one.
            if (!text.EndsWith('\0') && SecretText.Hash(text) == given && secret.SlowHash!.IsOf(text))
            {
                _confirmed[secret.Hash] = given;
                return;
            }

            _rejected[(secret.Hash, given)] = true;
        }
    }

    private IEnumerable<Secret> Candidates(User user, SecretHash given) => user.Secrets.Where(
        secret => secret.SlowHash is not null && !_confirmed.ContainsKey(secret.Hash) && !_rejected.ContainsKey((secret.Hash, given)));
}
