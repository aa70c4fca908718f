using System.Text;
using Holdfast.Api;
using Holdfast.Resp.Protocol;

namespace Holdfast.Resp.Commands;

/// <summary>Where a command's keys stand among its arguments, and how it uses them.</summary>
/// <param name="First">The first key's argument; 0 when there is none.</param>
/// <param name="Last">The last key's argument; negative counts from the end.</param>
/// <param name="Step">From one key to the next.</param>
/// <param name="Access">The flags of the key specification, separated by spaces.</param>
internal readonly record struct KeyPositions(int First, int Last, int Step, string Access)
{
    /// <summary>The flag of names that stand where keys do, and are none: channels of shards.</summary>
    public const string NoKey = "not_key";

    /// <summary>Whether they are keys.</summary>
    public bool AreKeys => First > 0 && Access != NoKey;

    /// <summary>How it uses the keys after the first, when that is another way; else null.</summary>
    public string? OtherAccess { get; init; }

    /// <summary>What a user must be allowed to do with the first key.</summary>
    public KeyAccess Needs { get; } = ReadNeeds(Access);

    /// <summary>What a user must be allowed to do with the keys after the first.</summary>
    public KeyAccess OtherNeeds => OtherAccess is null ? Needs : ReadNeeds(OtherAccess);

    /// <summary>One key, right after the name.</summary>
    public static KeyPositions One(string access) => new(1, 1, 1, access);

    /// <summary>One key, after a name of two words.</summary>
    public static KeyPositions Second(string access) => new(2, 2, 1, access);

    /// <summary>All arguments are keys.</summary>
    public static KeyPositions All(string access) => new(1, -1, 1, access);

    /// <summary>All arguments but the last are keys.</summary>
    public static KeyPositions AllButLast(string access) => new(1, -2, 1, access);

    /// <summary>Every other argument is a key.</summary>
    public static KeyPositions Pairs(string access) => new(1, -1, 2, access);

    /// <summary>As many keys as an argument says, which stands before them.</summary>
    public static KeyPositions Counted(int countAt, string access) => new(countAt + 1, countAt + 1, 1, access) { CountAt = countAt };

    /// <summary>The first half of the arguments behind the word STREAMS, which stands at an argument or later.</summary>
    public static KeyPositions OfStreams(int from, string access) => new(from + 1, -1, 1, access) { StreamsFrom = from };

    /// <summary>A source and a destination.</summary>
    public static KeyPositions Two(string source, string destination) => new(1, 2, 1, source) { OtherAccess = destination };

    /// <summary>The argument that says how many keys follow it; 0 when none does.</summary>
    public int CountAt { get; init; }

    /// <summary>From which argument on the word STREAMS may stand; 0 when the keys don't follow it.</summary>
    public int StreamsFrom { get; init; }

    /// <summary>Whether no key has a fixed place.</summary>
    public bool AreAllMovable => AreAllCounted || StreamsFrom > 0;

    /// <summary>Keys among its options; null when there are none.</summary>
    public OptionKeys? Options { get; init; }

    /// <summary>Whether all keys are among those that are counted.</summary>
    public bool AreAllCounted => CountAt > 0 && First > CountAt;

    /// <summary>The keys' arguments in a command. One that says wrongly how many there are has none, or fewer.</summary>
    /// <param name="command">The command.</param>
    /// <param name="skipped">How many arguments stand before it.</param>
    public KeyArguments In(in RespCommand command, int skipped = 0) => Last == First && CountAt == 0 && Options is null
        ? new KeyArguments(First, First + Step, Step, First == 0 ? 0 : 1)
        : FindSeveral(command, skipped);

    private KeyArguments FindSeveral(in RespCommand command, int skipped)
    {
        int count = command.Count - skipped;
        if (Options?.Find(command, skipped) is { } option)
        {
            return new KeyArguments(First, option, 1, 2);
        }

        if (StreamsFrom > 0)
        {
            int first = FindStreams(command, skipped) + 1;
            return new KeyArguments(first, first + 1, 1, first < count && (count - first) % 2 == 0 ? (count - first) / 2 : 0);
        }

        if (CountAt == 0)
        {
            int last = Last < 0 ? count + Last : Last;
            return new KeyArguments(First, First + Step, Step, First == 0 ? 0 : ((last - First) / Step) + 1);
        }

        long counted = 0;
        bool isNumber = CountAt < count && IntegerText.TryParse(command[skipped + CountAt], out counted);
        int followed = isNumber ? (int)Math.Clamp(counted, 0, (count - CountAt - 1) / Step) : 0;
        return AreAllCounted
            ? new KeyArguments(First, First + Step, Step, followed)
            : new KeyArguments(First, CountAt + 1, 1, 1 + followed);
    }

    // A group or consumer may be called so, too.
    private static int FindStreams(in RespCommand command, int skipped)
    {
        int at = skipped + 1;
        while (at < command.Count && !Ascii.EqualsIgnoreCase(command[at], "streams"u8))
        {
            at += Ascii.EqualsIgnoreCase(command[at], "group"u8) ? 3 : 1;
        }

        return at - skipped;
    }

    /// <summary>As Redis concludes it from the flags.</summary>
    private static KeyAccess ReadNeeds(string flags) =>
        (flags.Contains("access", StringComparison.Ordinal) ? KeyAccess.Read : KeyAccess.None)
        | (flags.Split(' ').Any(flag => flag is "insert" or "update" or "delete") ? KeyAccess.Write : KeyAccess.None);
}

/// <summary>Which arguments of a command are its keys.</summary>
internal readonly record struct KeyArguments(int First, int Second, int Step, int Count)
{
    /// <summary>The argument that is the key of an index.</summary>
    public int this[int index] => index == 0 ? First : Second + ((index - 1) * Step);

    /// <summary>Whether an argument is a key.</summary>
    public bool Has(int argument) => Count > 0 && (argument == First
        || (argument >= Second && argument <= this[Count - 1] && (argument - Second) % Step == 0));
}
