using System.Globalization;
using System.Text;
using Holdfast.Primitives;

namespace Holdfast.Placement;

/// <summary>
/// The name under which a tool builds a collection that takes several writes. One rename then publishes it, so the real key never holds
/// only a part, however the tool ends. The name starts with the key, so the same access rules cover it.
/// </summary>
public static class StagingKey
{
    /// <summary>Leaves room for the suffix within the key limit of every feature level.</summary>
    private const int MaxKeptBytes = 4_000;

    /// <summary>Five hexadecimal digits reach every slot.</summary>
    private const int Digits = 5;

    /// <summary>For each slot, the first number whose digits hash to it.</summary>
    private static readonly int[] NumbersByChecksum = FindNumbers();

    /// <summary>
    /// The name for a key. It has the key's slot under every <see cref="PartitionBy"/>, which a rename needs to take any size. The only
    /// exception is a hash tag or first level that ends beyond the first 4,000 bytes.
    /// </summary>
    /// <param name="key">The real key.</param>
    /// <param name="writer">Keeps different writers apart. It has no brace and no slash.</param>
    public static byte[] Of(ReadOnlySpan<byte> key, string writer)
    {
        // The suffix adds no hash tag and no level. Its digits matter only if the whole name is hashed.
        ReadOnlySpan<byte> kept = key[..Math.Min(key.Length, MaxKeptBytes)];
        byte[] name = [.. kept, .. Encoding.ASCII.GetBytes($":staging-{writer}-"), .. new byte[Digits]];
        Span<byte> digits = name.AsSpan(^Digits);

        // The checksum is linear, so the digits change it by their own checksum.
        int difference = (SlotHash.Crc16(name) ^ SlotHash.Crc16(key)) % Slot.Count;
        WriteDigits(NumbersByChecksum[difference], digits);
        return name;
    }

    private static void WriteDigits(int number, Span<byte> digits) => number.TryFormat(digits, out _, "x5", CultureInfo.InvariantCulture);

    private static int[] FindNumbers()
    {
        int[] numbers = new int[Slot.Count];
        Span<byte> digits = stackalloc byte[Digits];
        for (int number = (1 << (4 * Digits)) - 1; number >= 0; number--)
        {
            WriteDigits(number, digits);
            numbers[SlotHash.Crc16(digits) % Slot.Count] = number;
        }

        return numbers;
    }
}
