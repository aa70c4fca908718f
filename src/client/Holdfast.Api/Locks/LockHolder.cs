using System.Buffers.Text;
using System.Globalization;
using System.Text;

namespace Holdfast.Api;

/// <summary>Who has a lock, or wants it: 16 hexadecimal digits that no other attempt has, so that one asked twice gets the lock once, and a name for people behind a space.</summary>
public static class LockHolder
{
    /// <summary>The longest name, in bytes of UTF-8.</summary>
    public const int MaxNameBytes = 256;

    private const int IdDigits = 16;

    /// <summary>The holder of an attempt.</summary>
    public static byte[] Of(ulong attempt, string name) =>
        Encoding.UTF8.GetBytes(string.Create(CultureInfo.InvariantCulture, $"{attempt:x16} {name}"));

    /// <summary>The name for people; all of a holder that has another form.</summary>
    public static string NameOf(ReadOnlySpan<byte> holder) => Encoding.UTF8.GetString(IsOfAttempt(holder) ? holder[(IdDigits + 1)..] : holder);

    /// <summary>Whether it has the form that <see cref="Of"/> gives.</summary>
    public static bool IsOfAttempt(ReadOnlySpan<byte> holder) =>
        holder.Length > IdDigits && holder[IdDigits] == ' '
        && Utf8Parser.TryParse(holder[..IdDigits], out ulong _, out int digits, 'x') && digits == IdDigits;
}
