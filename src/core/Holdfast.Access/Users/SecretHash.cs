using System.Globalization;
using System.Runtime.InteropServices;
using System.Security.Cryptography;

namespace Holdfast.Access;

/// <summary>
/// The SHA-256 of a secret. Secrets are 256 random bits: nobody finds one from its hash, so a quick one without salt is enough, and logins are found
/// by it in one step that takes the same time whatever is wrong.
/// </summary>
public readonly record struct SecretHash
{
    private const int Bytes = SHA256.HashSizeInBytes;

    private readonly UInt128 _high;
    private readonly UInt128 _low;

    private SecretHash(ReadOnlySpan<byte> hash)
    {
        _high = MemoryMarshal.Read<UInt128>(hash);
        _low = MemoryMarshal.Read<UInt128>(hash[(Bytes / 2)..]);
    }

    /// <summary>The hash of a secret.</summary>
    public static SecretHash Of(ReadOnlySpan<byte> secret)
    {
        Span<byte> hash = stackalloc byte[Bytes];
        SHA256.HashData(secret, hash);
        return new SecretHash(hash);
    }

    /// <summary>Reads 64 hexadecimal digits; null when they are none.</summary>
    public static SecretHash? Read(string text)
    {
        Span<byte> hash = stackalloc byte[Bytes];
        return text.Length == 2 * Bytes && Convert.FromHexString(text, hash, out _, out _) == System.Buffers.OperationStatus.Done ? new SecretHash(hash) : null;
    }

    /// <inheritdoc/>
    public override string ToString()
    {
        Span<byte> hash = stackalloc byte[Bytes];
        MemoryMarshal.Write(hash, _high);
        MemoryMarshal.Write(hash[(Bytes / 2)..], _low);
        return Convert.ToHexStringLower(hash);
    }
}
