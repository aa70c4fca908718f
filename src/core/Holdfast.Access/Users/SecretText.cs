using System.Text;

namespace Holdfast.Access;

/// <summary>The secrets that the server makes.</summary>
public static class SecretText
{
    /// <summary>How many random bytes a secret is made of.</summary>
    public const int RandomBytes = 32;

    /// <summary>A shorter secret could be guessed from a fast hash, so it gets a slow one.</summary>
    public const int LeastLength = 32;

    /// <summary>Secret scanners find it by this where it must not be.</summary>
    private const string Prefix = "hf_user_";

    /// <summary>The secret of random bytes.</summary>
    public static string Of(ReadOnlySpan<byte> random) => Prefix + Convert.ToHexStringLower(random);

    /// <summary>The hash of a secret's text.</summary>
    public static SecretHash Hash(string secret) => SecretHash.Of(Encoding.UTF8.GetBytes(secret));
}
