using System.Text;
using Holdfast.Api;
using Holdfast.Resp.Protocol;
using Holdfast.Resp.Replies;

namespace Holdfast.Resp.Commands;

/// <summary>The options of SET and GETEX, with the combinations that Redis allows.</summary>
internal struct SetOptions
{
    /// <summary>The conditions, and whether the old value is asked for.</summary>
    public RequestFlags Flags;

    /// <summary>Whether a word stands where a time could: KEEPTTL of SET, PERSIST of GETEX.</summary>
    public bool HasWordForTime;

    /// <summary>Which argument holds the expiry; 0 when none does.</summary>
    public int ExpiryArgument;

    /// <summary>What that argument counts.</summary>
    public TimeUnit Unit;

    /// <summary>The shape of the reply of SET.</summary>
    public readonly ReplyShape Shape =>
        (Flags & RequestFlags.ReturnOld) != RequestFlags.None ? ReplyShape.OldValue : ReplyShape.OkOrNull;

    /// <summary>Reads the options of SET; false for an unknown one, or one that excludes another.</summary>
    public static bool TryParse(in RespCommand command, out SetOptions options) => TryParse(command, 3, "keepttl"u8, out options);

    /// <summary>Reads the options of GETEX; false for an unknown one, or one that excludes another.</summary>
    public static bool TryParseOfGet(in RespCommand command, out SetOptions options) =>
        TryParse(command, 2, "persist"u8, out options) && options.Flags == RequestFlags.None;

    /// <summary>Whether a SET has an option that compares the old value.</summary>
    public static bool HasComparison(in RespCommand command)
    {
        for (int i = 3; i < command.Count; i++)
        {
            if (Is(command[i], "ifeq"u8) || Is(command[i], "ifne"u8) || Is(command[i], "ifdeq"u8) || Is(command[i], "ifdne"u8))
            {
                return true;
            }
        }

        return false;
    }

    private static bool TryParse(in RespCommand command, int first, ReadOnlySpan<byte> wordForTime, out SetOptions options)
    {
        options = default;
        for (int i = first; i < command.Count; i++)
        {
            if (TimeUnits.TryOfOption(command[i], out TimeUnit unit) && i + 1 < command.Count)
            {
                if (!options.TakeTime(unit, ++i))
                {
                    return false;
                }
            }
            else if (!options.TakeWord(command[i], wordForTime))
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>A time may come again in the same unit; the last one counts.</summary>
    private bool TakeTime(TimeUnit unit, int argument)
    {
        bool fits = !HasWordForTime && (ExpiryArgument == 0 || Unit == unit);
        ExpiryArgument = argument;
        Unit = unit;
        return fits;
    }

    private bool TakeWord(ReadOnlySpan<byte> option, ReadOnlySpan<byte> wordForTime)
    {
        if (Is(option, "nx"u8) && (Flags & RequestFlags.IfPresent) == RequestFlags.None)
        {
            Flags |= RequestFlags.IfAbsent;
        }
        else if (Is(option, "xx"u8) && (Flags & RequestFlags.IfAbsent) == RequestFlags.None)
        {
            Flags |= RequestFlags.IfPresent;
        }
        else if (Is(option, "get"u8))
        {
            Flags |= RequestFlags.ReturnOld;
        }
        else if (Is(option, wordForTime) && ExpiryArgument == 0)
        {
            HasWordForTime = true;
        }
        else
        {
            return false;
        }

        return true;
    }

    private static bool Is(ReadOnlySpan<byte> option, ReadOnlySpan<byte> name) => Ascii.EqualsIgnoreCase(option, name);
}
