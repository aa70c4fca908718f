using System.Globalization;
using Holdfast.Rest.Diagnostics;

namespace Holdfast.Cli.Diagnostics;

/// <summary>Formats the keys and counts of reports.</summary>
internal static class KeyText
{
    /// <summary>A key's name. If it is not UTF-8, its bytes outside printable ASCII are written as <c>\xNN</c>.</summary>
    public static string Of(KeyNameBody key) => key.Encoding is null ? key.Name : string.Concat(
        Convert.FromBase64String(key.Name).Select(static one => one is >= 0x20 and < 0x7F ? $"{(char)one}" : $"\\x{one:X2}"));

    /// <summary>A number with thousands separators.</summary>
    public static string Count(double number) => number.ToString("N0", CultureInfo.InvariantCulture);
}
