using System.Globalization;
using System.Security.Cryptography;

namespace Holdfast.Access;

/// <summary>
/// A password that a person chose, hashed slowly (PBKDF2), since it can be guessed.
/// It is a console password, or a short Redis password.
/// </summary>
public sealed record PasswordHash
{
    /// <summary>The fewest characters of a password.</summary>
    public const int LeastLength = 10;

    /// <summary>How many random bytes a password is salted with.</summary>
    public const int SaltBytes = 16;

    /// <summary>What OWASP recommends for PBKDF2 with HMAC-SHA256.</summary>
    private const int NewRounds = 600_000;

    private const int MostRounds = 10_000_000;
    private const string Scheme = "pbkdf2-sha256";

    private readonly int _rounds;
    private readonly byte[] _salt;
    private readonly byte[] _hash;

    private PasswordHash(int rounds, byte[] salt, byte[] hash)
    {
        _rounds = rounds;
        _salt = salt;
        _hash = hash;
    }

    /// <summary>The hash of no password: to find that out takes as long as with any other.</summary>
    public static PasswordHash OfNobody { get; } = new(NewRounds, new byte[SaltBytes], new byte[SHA256.HashSizeInBytes]);

    /// <summary>The hash of a new password. Takes a tenth of a second or so.</summary>
    public static PasswordHash Make(string password, byte[] salt) => new(NewRounds, salt, Derive(password, salt, NewRounds));

    /// <summary>Reads the text of a hash; null when it is none.</summary>
    public static PasswordHash? Read(string text)
    {
        string[] parts = text.Split('$');
        Span<byte> salt = stackalloc byte[SaltBytes];
        Span<byte> hash = stackalloc byte[SHA256.HashSizeInBytes];
        return parts is [Scheme, var rounds, var saltText, var hashText]
            && int.TryParse(rounds, NumberStyles.None, CultureInfo.InvariantCulture, out int count) && count is > 0 and <= MostRounds
            && Convert.TryFromBase64String(saltText, salt, out int saltLength) && saltLength == salt.Length
            && Convert.TryFromBase64String(hashText, hash, out int hashLength) && hashLength == hash.Length
            ? new PasswordHash(count, salt.ToArray(), hash.ToArray())
            : null;
    }

    /// <summary>Whether this is the hash of a password. Takes a tenth of a second or so, whatever the answer.</summary>
    public bool IsOf(string password) => CryptographicOperations.FixedTimeEquals(Derive(password, _salt, _rounds), _hash);

    /// <inheritdoc/>
    public override string ToString() =>
        string.Create(CultureInfo.InvariantCulture, $"{Scheme}${_rounds}${Convert.ToBase64String(_salt)}${Convert.ToBase64String(_hash)}");

    private static byte[] Derive(string password, byte[] salt, int rounds) =>
        Rfc2898DeriveBytes.Pbkdf2(password, salt, rounds, HashAlgorithmName.SHA256, SHA256.HashSizeInBytes);
}
