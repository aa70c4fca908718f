using System.Globalization;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Resp.Protocol;

namespace Holdfast.Resp.Listings;

/// <summary>
/// Converts between a position in the keyspace (<see cref="ScanCursor"/>, 16 digits) and the cursor of SCAN, which must survive the 14
/// digits of Lua's <c>tostring</c>. The position is rounded down. That repeats no key, because pages end only at a wide enough gap.
/// </summary>
/// <param name="foundingLevel">The feature level at which the cluster was created.</param>
internal readonly struct CursorText(uint foundingLevel)
{
    // Lua writes numbers from here on with an exponent.
    private const double FirstWithExponent = 1e14;

    private const long Limit = (long)Slot.Count << ScanCursor.HashBits;

    // The clients of an older cluster may hold unscaled positions, which can't be told from short cursors. Such a cluster therefore
    // keeps that scale, and makes the last two digits zero.
    private bool IsShort => foundingLevel >= FeatureLevels.NumberText;

    /// <summary>Reads a cursor; false if it is invalid.</summary>
    public bool TryParse(ReadOnlySpan<byte> text, out long position)
    {
        long scale = IsShort ? ScanCursor.PageGap : 1;
        bool isValid = (IntegerText.TryParse(text, out long cursor) || TryParseExponent(text, out cursor))
            && cursor >= 0 && cursor < Limit / scale;
        position = isValid ? cursor * scale : 0;
        return isValid;
    }

    /// <summary>The cursor of a page that ends before this position.</summary>
    public string Format(long next) => (IsShort ? next / ScanCursor.PageGap : next - (next % 100)).ToString(CultureInfo.InvariantCulture);

    private static bool TryParseExponent(ReadOnlySpan<byte> text, out long cursor)
    {
        bool isValid = double.TryParse(
                text, NumberStyles.AllowDecimalPoint | NumberStyles.AllowExponent, CultureInfo.InvariantCulture, out double number)
            && number is >= FirstWithExponent and < Limit && double.IsInteger(number);
        cursor = isValid ? (long)number : 0;
        return isValid;
    }
}
