using System.Globalization;
using System.Security.Cryptography;
using System.Text;

namespace Holdfast.Access;

/// <summary>
/// The login of a browser, which keeps it as signed text, so any node accepts it. It is valid until it expires, or until
/// <see cref="UserSessions"/> says that it has ended.
/// </summary>
/// <param name="User">The user's name.</param>
/// <param name="BeganMs">When it began, in ms since the Unix epoch.</param>
/// <param name="EndsMs">When it ends, in ms since the Unix epoch.</param>
public sealed record BrowserSession(string User, long BeganMs, long EndsMs)
{
    /// <summary>Signatures by the same key that are made for something else must not pass for these.</summary>
    private const string Purpose = "holdfast session 1";

    /// <summary>Its text, signed by a key.</summary>
    public string Sign(ReadOnlySpan<byte> key)
    {
        string text = string.Create(CultureInfo.InvariantCulture, $"{BeganMs}.{EndsMs}.{Convert.ToHexStringLower(Encoding.UTF8.GetBytes(User))}");
        return $"{text}.{Signature(text, key)}";
    }

    /// <summary>Reads a text; null when it isn't signed by the key.</summary>
    public static BrowserSession? Read(string text, ReadOnlySpan<byte> key)
    {
        int dot = text.LastIndexOf('.');
        if (dot < 0 || !CryptographicOperations.FixedTimeEquals(Encoding.UTF8.GetBytes(text[(dot + 1)..]), Encoding.ASCII.GetBytes(Signature(text[..dot], key))))
        {
            return null;
        }

        string[] parts = text.Split('.');
        return new BrowserSession(
            Encoding.UTF8.GetString(Convert.FromHexString(parts[2])),
            long.Parse(parts[0], CultureInfo.InvariantCulture),
            long.Parse(parts[1], CultureInfo.InvariantCulture));
    }

    /// <summary>The user that a text names, whoever has signed it; null if the text is malformed.</summary>
    public static string? ClaimedUserOf(string text) =>
        text.Split('.') is [_, _, var name, _] && name.Length % 2 == 0 && name.All(char.IsAsciiHexDigit)
            ? Encoding.UTF8.GetString(Convert.FromHexString(name))
            : null;

    private static string Signature(string text, ReadOnlySpan<byte> key) =>
        Convert.ToHexStringLower(HMACSHA256.HashData(key, Encoding.UTF8.GetBytes($"{Purpose}.{text}")));
}
