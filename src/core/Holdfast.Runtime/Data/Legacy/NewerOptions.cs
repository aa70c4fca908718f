using System.Text;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Redis;

namespace Holdfast.Runtime.Data.Legacy;

/// <summary>
/// Recognizes the arguments that released functions accept only from a later feature level on. Below that level, the function would
/// report a syntax error, which doesn't tell the user to upgrade.
/// </summary>
/// <remarks>Delete it once clusters below level 19 can no longer be upgraded.</remarks>
internal static class NewerOptions
{
    /// <summary>The level that a call's arguments need; zero if they need none.</summary>
    public static uint LevelOf(in CallBody call) =>
        StreamSettings.AreTakenBy(call.Function) && call.ArgumentCount > 1
        && StreamSettings.Read(Skip(call.Arguments, 1).Next()) is not null
            ? FeatureLevels.StreamSettings
            : call.Function == Function.XReadGroup && HasByteLimit(call, optionsAt: 3) ? FeatureLevels.ResultLimits
            : (call.Function == Function.XRead && HasByteLimit(call, optionsAt: 1)) || HasClaimLimit(call) ? FeatureLevels.WholeStreamReads
            : AreOfRedis8(call) ? FeatureLevels.NewerRedis : 0;

    private static bool HasByteLimit(in CallBody call, int optionsAt) => call.HasRequiredArguments
        && Skip(call.Arguments, call.KeyCount + optionsAt).Next() is [var options, _, ..]
        && (options & (byte)StreamReadOptions.HasByteLimit) != 0;

    private static bool HasClaimLimit(in CallBody call) =>
        ClaimLimit.IsTakenBy(call.Function) && call.HasRequiredArguments && ClaimLimit.Read(Skip(call.Arguments, 1).Next()) is not null;

    private static bool AreOfRedis8(in CallBody call)
    {
        ArgumentReader arguments = call.Arguments;
        for (int i = 0; i < call.KeyCount; i++)
        {
            arguments.Next();
        }

        return call.HasRequiredArguments && call.Function switch
        {
            Function.BitOp => IsAny(arguments.Next(), "diff", "diff1", "andor", "one"),
            Function.XAdd or Function.XTrim or Function.XTrimStep => HasStreamOption(arguments),
            Function.XReadGroup => Skip(arguments, 3).Next().Length > 1,
            Function.ZUnionStore or Function.ZInterStore => Has(arguments, "count"),
            Function.GeoSearchStore => IsAny(arguments.Next(), "bypolygon"),
            Function.Edit or Function.Restore => EditLog.HasNewerStreamItems(arguments.Next()),
            _ => false,
        };
    }

    // The options end at the ID, which is the first word that is neither an option nor the argument of one.
    private static bool HasStreamOption(ArgumentReader arguments)
    {
        for (bool isArgument = false; arguments.Left > 0;)
        {
            ReadOnlySpan<byte> word = arguments.Next();
            bool takesArgument = IsAny(word, "maxlen", "minid", "limit", "~", "=");
            if (!isArgument && !takesArgument && !IsAny(word, "nomkstream"))
            {
                return IsAny(word, "keepref", "delref", "acked", "idmp", "idmpauto");
            }

            isArgument = takesArgument;
        }

        return false;
    }

    private static ArgumentReader Skip(ArgumentReader arguments, int count)
    {
        for (int i = 0; i < count; i++)
        {
            arguments.Next();
        }

        return arguments;
    }

    private static bool Has(ArgumentReader arguments, string option)
    {
        while (arguments.Left > 0)
        {
            if (IsAny(arguments.Next(), option))
            {
                return true;
            }
        }

        return false;
    }

    private static bool IsAny(ReadOnlySpan<byte> word, params ReadOnlySpan<string> options)
    {
        foreach (string option in options)
        {
            if (Ascii.EqualsIgnoreCase(word, option))
            {
                return true;
            }
        }

        return false;
    }
}
