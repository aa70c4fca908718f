using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Redis;

namespace Holdfast.Resp.Settings;

/// <summary>
/// The setting <c>lua-number-text</c>: the text of numbers that scripts pass to commands. Such a text may be stored as a key or a
/// member, so only the cluster holds the setting, and a cluster from before 0.4.0 keeps the old text by default.
/// </summary>
internal static class LuaNumberSetting
{
    /// <summary>The value in effect.</summary>
    public static string ValueOf(RespServer server) => server.SharedSettings().Values.GetValueOrDefault(
        SharedSettings.LuaNumberText,
        server.FoundingLevel() >= FeatureLevels.NumberText ? SharedSettings.RedisNumbers : SharedSettings.LegacyNumbers);

    /// <summary>Writes a number into a buffer of <see cref="RedisDouble.MaxBytes"/>, and returns its text.</summary>
    public static ReadOnlySpan<byte> Format(double number, bool isLegacy, Span<byte> buffer) =>
        isLegacy && !(double.IsInteger(number) && Math.Abs(number) < 1e17)
            ? RedisDouble.Format17Digits(number, buffer)
            : RedisDouble.FormatArgument(number, buffer);
}
