using System.Collections.Concurrent;
using System.Security.Cryptography;
using Holdfast.Access;

namespace Holdfast.Rest.Sessions;

/// <summary>
/// One-time tokens that this process hands out, so that whoever sees its output can open the console without a secret. Each is good for one login in the next ten
/// minutes, as the default user while that needs none. Thread-safe.
/// </summary>
/// <param name="clock">The time.</param>
public sealed class LoginLinks(IAccessClock clock)
{
    private const long LastsMs = 600_000;

    private readonly ConcurrentDictionary<SecretHash, long> _ends = new();

    /// <summary>A new token.</summary>
    public string Make()
    {
        string token = Convert.ToHexStringLower(RandomNumberGenerator.GetBytes(SecretText.RandomBytes));
        _ends[SecretText.Hash(token)] = clock.MonotonicMs + LastsMs;
        return token;
    }

    /// <summary>Uses a token up; false when it is none, was used, or is too old.</summary>
    public bool TryUse(string token) => _ends.TryRemove(SecretText.Hash(token), out long ends) && clock.MonotonicMs < ends;
}
