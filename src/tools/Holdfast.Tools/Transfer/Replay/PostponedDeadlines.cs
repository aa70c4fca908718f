using static Holdfast.Transfer.Replay.CommandWords;

namespace Holdfast.Transfer.Replay;

/// <summary>
/// Postpones deadlines during a replay. A Redis deletes an expired key with a command of its own, so the key must not expire before
/// the commands that still found it: one that extended its life, for instance. <see cref="DeadlineRestorer"/> moves them back.
/// </summary>
/// <param name="ByMs">How much later keys expire.</param>
/// <param name="LimitMs">Deadlines from this one on are too distant to matter, and stay as they are.</param>
internal sealed record PostponedDeadlines(long ByMs, long LimitMs = 1L << 62)
{
    /// <summary>
    /// Moves all deadlines before the year 2248 into a range after the year 21,000. An append-only file may be of any age, and the
    /// range tells its keys from the others in the cluster, under whatever names they end up.
    /// </summary>
    public static PostponedDeadlines OfImport { get; } = new(613_000_000_000_000, 1L << 43);

    /// <summary>
    /// Moves the deadlines of hash fields into the years 3554 to 3833, because they can't be later than 4199. The range tells a postponed
    /// deadline from one that a client has set since, which the revision of a hash can't.
    /// </summary>
    public static PostponedDeadlines OfFields { get; } = new(50_000_000_000_000, 1L << 43);

    public long Move(long deadlineMs) => deadlineMs > 0 && deadlineMs < LimitMs ? deadlineMs + ByMs : deadlineMs;

    /// <summary>The inverse of <see cref="Move"/>.</summary>
    public long MoveBack(long deadlineMs) => deadlineMs > ByMs && deadlineMs - ByMs < LimitMs ? deadlineMs - ByMs : deadlineMs;

    /// <summary>The command with a later, absolute deadline; the same array if it sets none, or an invalid one.</summary>
    /// <param name="name">The command's name in capitals.</param>
    /// <param name="words">The command.</param>
    /// <param name="nowMs">The base of relative times, which versions before 7 replicate.</param>
    public byte[][] In(string name, byte[][] words, long nowMs)
    {
        byte[]? Deadline(byte[] word, bool isSeconds, bool isAbsolute) => Number(word) is > 0 and var number
            ? Word(Move((long)Int128.Min(((Int128)number * (isSeconds ? 1000 : 1)) + (isAbsolute ? 0 : nowMs), long.MaxValue)))
            : null;

        switch (name)
        {
            case "EXPIRE" or "PEXPIRE" or "EXPIREAT" or "PEXPIREAT" when words.Length >= 3:
                // Redis writes PEXPIREAT only if its condition was met, and GT or LT would compare a moved deadline with a distant one.
                return Deadline(words[2], name[0] == 'E', name.EndsWith("AT", StringComparison.Ordinal)) is { } expiry
                    ? [Word("PEXPIREAT"), words[1], expiry, .. name == "PEXPIREAT" ? [] : words[3..]]
                    : words;
            case "SETEX" or "PSETEX" when words.Length == 4 && Deadline(words[2], name == "SETEX", isAbsolute: false) is { } deadline:
                return [Word("SET"), words[1], words[3], Word("PXAT"), deadline];
            case "RESTORE" when words.Length >= 4:
                bool isAbsolute = IndexOf(words, "ABSTTL", 4) > 0;
                return Deadline(words[2], isSeconds: false, isAbsolute) is not { } restored ? words
                    : [words[0], words[1], restored, .. words[3..], .. isAbsolute ? [] : (byte[][])[Word("ABSTTL")]];
            case "SET" or "GETEX":
                // A value may read like an option, so only what follows it is searched.
                for (int i = name == "SET" ? 3 : 2; i < words.Length - 1; i++)
                {
                    if (Upper(words[i]) is "EX" or "PX" or "EXAT" or "PXAT"
                        && Deadline(words[i + 1], (words[i][0] | 0x20) == 'e', words[i].Length == 4) is { } moved)
                    {
                        return [.. words[..i], Word("PXAT"), moved, .. words[(i + 2)..]];
                    }
                }

                return words;
            default:
                return words;
        }
    }
}
