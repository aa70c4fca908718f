using System.Text;
using Holdfast.Api;

namespace Holdfast.Keyspace;

/// <summary>Parses the arguments of the commands on field deadlines, with the errors of Redis 8 in their order.</summary>
internal ref struct FieldArguments
{
    /// <summary>The call, positioned at the first field.</summary>
    public CallContext Fields;

    /// <summary>The number of fields.</summary>
    public int Count;

    /// <summary>NX, XX, GT or LT of the HEXPIRE family.</summary>
    public DeadlineCondition Condition;

    /// <summary>The new deadline; null if none was given.</summary>
    public ulong? DeadlineMs;

    /// <summary>PERSIST of HGETEX, or KEEPTTL of HSETEX.</summary>
    public bool HasTtlFlag;

    /// <summary>True for FXX, false for FNX.</summary>
    public bool? FieldsMustExist;

    /// <summary>True for Valkey's XX of HSETEX, false for its NX.</summary>
    public bool? KeyMustExist;

    /// <summary>Reads <c>FIELDS numfields field...</c>, which must be all that is left.</summary>
    public static ApplyStatus ReadCount(ref CallContext call) =>
        !Ascii.EqualsIgnoreCase(call.Next(), "fields"u8)
            ? call.Refuse("Mandatory argument FIELDS is missing or not at the right position"u8)
        : !DecimalInteger.TryParse(call.Next(), out long count) || count < 1 ? call.Refuse("Number of fields must be a positive integer"u8)
        : count != call.ArgumentsLeft ? call.Refuse("The `numfields` parameter must match the number of arguments"u8)
        : ApplyStatus.Applied;

    /// <summary>Reads what follows the key of HEXPIRE or one of its variants.</summary>
    public ApplyStatus ReadExpire(CallContext call, string command, int unitMs, bool isRelative)
    {
        ApplyStatus status = ReadDeadline(ref call, command, unitMs, isRelative);
        while (status == ApplyStatus.Applied && call.ArgumentsLeft > 0)
        {
            ReadOnlySpan<byte> word = call.Next();
            DeadlineCondition condition = Ascii.EqualsIgnoreCase(word, "nx"u8) ? DeadlineCondition.IfUnset
                : Ascii.EqualsIgnoreCase(word, "xx"u8) ? DeadlineCondition.IfSet
                : Ascii.EqualsIgnoreCase(word, "gt"u8) ? DeadlineCondition.IfLater
                : Ascii.EqualsIgnoreCase(word, "lt"u8) ? DeadlineCondition.IfEarlier
                : DeadlineCondition.None;
            Condition |= condition;
            status = condition != DeadlineCondition.None ? ApplyStatus.Applied
                : !Ascii.EqualsIgnoreCase(word, "fields"u8) ? RefuseUnknown(call, word)
                : Count == 0 && call.ArgumentsLeft < 2 ? call.Refuse("FIELDS requires at least numfields and one field argument"u8)
                : SkipFields(ref call, width: 1, "Parameter `numFields` should be greater than 0"u8);
        }

        return status != ApplyStatus.Applied ? status
            : Count == 0 ? call.Refuse("missing FIELDS argument"u8)
            : byte.PopCount((byte)Condition) > 1 ? call.Refuse("Multiple condition flags specified"u8)
            : ApplyStatus.Applied;
    }

    /// <summary>Reads what follows the key of HSETEX, or else of HGETEX.</summary>
    public ApplyStatus ReadOptions(CallContext call, bool isSet)
    {
        ApplyStatus status = ApplyStatus.Applied;
        while (status == ApplyStatus.Applied && call.ArgumentsLeft > 0)
        {
            status = ReadOption(ref call, isSet);
        }

        return status == ApplyStatus.Applied && Count == 0 ? call.Refuse("missing FIELDS argument"u8) : status;
    }

    private static ApplyStatus Refuse(in CallContext call, string why) => call.Refuse(Encoding.ASCII.GetBytes(why));

    // Redis prints the word as a C string, and keeps the reply on one line.
    private static ApplyStatus RefuseUnknown(in CallContext call, ReadOnlySpan<byte> word)
    {
        const int MaxShownBytes = 1024;
        int length = Math.Min(word.IndexOf((byte)0) is >= 0 and int end ? end : word.Length, MaxShownBytes);
        byte[] text = [.. "unknown argument: "u8, .. word[..length]];
        text.AsSpan().Replace((byte)'\r', (byte)' ');
        text.AsSpan().Replace((byte)'\n', (byte)' ');
        return call.Refuse(text);
    }

    private static ApplyStatus SetOnce(in CallContext call, ref bool? option, bool value, string names)
    {
        bool isRepeated = option is not null;
        option = value;
        return isRepeated ? Refuse(call, $"Only one of {names} arguments can be specified") : ApplyStatus.Applied;
    }

    private ApplyStatus ReadOption(scoped ref CallContext call, bool isSet)
    {
        const int LongestOption = 7;
        string command = isSet ? "hsetex" : "hgetex";
        ReadOnlySpan<byte> word = call.Next();
        string option = word.Length <= LongestOption ? Encoding.ASCII.GetString(word).ToUpperInvariant() : "";
        string ttlFlag = isSet ? "KEEPTTL" : "PERSIST";
        bool isTime = option is "EX" or "PX" or "EXAT" or "PXAT";
        if ((isTime || option == ttlFlag) && (DeadlineMs is not null || HasTtlFlag))
        {
            return Refuse(call, $"Only one of EX, PX, EXAT, PXAT or {ttlFlag} arguments can be specified");
        }

        HasTtlFlag |= option == ttlFlag;
        return option switch
        {
            "FIELDS" when Count == 0 && call.ArgumentsLeft == 0 => Refuse(call, $"wrong number of arguments for '{command}' command"),
            "FIELDS" => SkipFields(ref call, width: isSet ? 2 : 1, "invalid number of fields"u8),
            "FNX" or "FXX" when isSet => SetOnce(call, ref FieldsMustExist, option == "FXX", "FXX or FNX"),
            "NX" or "XX" when isSet => SetOnce(call, ref KeyMustExist, option == "XX", "XX or NX"),
            _ when isTime && call.ArgumentsLeft == 0 => call.Refuse("missing expire time"u8),
            _ when isTime => ReadDeadline(ref call, command, unitMs: option[0] == 'E' ? 1000 : 1, isRelative: option is "EX" or "PX"),
            _ => option == ttlFlag ? ApplyStatus.Applied : RefuseUnknown(call, word),
        };
    }

    private ApplyStatus ReadDeadline(scoped ref CallContext call, string command, int unitMs, bool isRelative)
    {
        if (!DecimalInteger.TryParse(call.Next(), out long time))
        {
            return ApplyStatus.NotAnInteger;
        }

        if (time < 0)
        {
            return call.Refuse("invalid expire time, must be >= 0"u8);
        }

        Int128 deadlineMs = ((Int128)time * unitMs) + (isRelative ? call.NowMs : 0);
        DeadlineMs = (ulong)deadlineMs;
        return deadlineMs > EditLog.MaxFieldDeadlineMs
            ? Refuse(call, $"invalid expire time in '{command}' command")
            : ApplyStatus.Applied;
    }

    // Options may follow the fields.
    private ApplyStatus SkipFields(scoped ref CallContext call, int width, scoped ReadOnlySpan<byte> invalidCount)
    {
        if (Count > 0)
        {
            return call.Refuse("FIELDS keyword specified multiple times"u8);
        }

        if (!DecimalInteger.TryParse(call.Next(), out long count) || count is < 1 or > int.MaxValue)
        {
            return call.Refuse(invalidCount);
        }

        if (count * width > call.ArgumentsLeft)
        {
            return call.Refuse("wrong number of arguments"u8);
        }

        Fields = call;
        Count = (int)count;
        for (long i = 0; i < count * width; i++)
        {
            call.Next();
        }

        return ApplyStatus.Applied;
    }
}
