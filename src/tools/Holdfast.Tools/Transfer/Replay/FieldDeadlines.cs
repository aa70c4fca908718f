using Holdfast.Api;
using Holdfast.Redis;
using static Holdfast.Transfer.Replay.CommandWords;

namespace Holdfast.Transfer.Replay;

/// <summary>Postpones the deadlines of hash fields in the commands that a replay repeats.</summary>
internal static class FieldDeadlines
{
    private const byte FirstRdbType = 22;

    /// <summary>Whether a command may have deadlines of fields.</summary>
    public static bool AreIn(ReplayCommand command) => command.Words.Length > 3 && command.Name switch
    {
        "HEXPIRE" or "HPEXPIRE" or "HEXPIREAT" or "HPEXPIREAT" or "HPERSIST" or "HSETEX" or "HGETEX" => true,
        "RESTORE" or "RESTORE-ASKING" => command.Words[3] is [>= FirstRdbType, ..],
        _ => false,
    };

    /// <summary>Whether the reply to a command on field deadlines shows that the server doesn't have them.</summary>
    public static bool AreRefusedBy(RedisReply reply) =>
        reply.IsError && reply.Text!.StartsWith("ERR unknown command", StringComparison.Ordinal);

    /// <summary>A command with later, absolute deadlines; the same array if it sets none, or an invalid one.</summary>
    public static byte[][] Postpone(ReplayCommand command, long nowMs)
    {
        byte[][] words = command.Words;
        byte[]? Deadline(byte[] word, bool isSeconds, bool isAbsolute) => Number(word) is > 0 and var number
            ? Word(PostponedDeadlines.OfFields.Move(
                (long)Int128.Min(((Int128)number * (isSeconds ? 1000 : 1)) + (isAbsolute ? 0 : nowMs), EditLog.MaxFieldDeadlineMs)))
            : null;

        switch (command.Name)
        {
            case "HEXPIRE" or "HPEXPIRE" or "HEXPIREAT" or "HPEXPIREAT":
                // The condition stays: Valkey also propagates the fields that didn't meet it.
                return Deadline(words[2], command.Name[1] == 'E', command.Name[^1] == 'T') is { } deadline
                    ? [Word("HPEXPIREAT"), words[1], deadline, .. words[3..]]
                    : words;
            case "HSETEX" or "HGETEX" when TimeOption(command) is > 0 and var at
                && Deadline(words[at + 1], (words[at][0] | 0x20) == 'e', words[at].Length == 4) is { } moved:
                return [.. words[..at], Word("PXAT"), moved, .. words[(at + 2)..]];
            case "RESTORE" or "RESTORE-ASKING" when ContentOf(command) is { } content:
                return WithPayload(words, EditLog.WithFieldDeadlines(content, PostponedDeadlines.OfFields.Move));
            default:
                return words;
        }
    }

    /// <summary>The words after <c>FIELDS count</c>. Redis 8 accepts options before and after them.</summary>
    public static Range? FieldsOf(byte[][] words, int wordsPerField) =>
        IndexOf(words, "FIELDS", 2) is > 0 and var at && at + 1 < words.Length
        && Number(words[at + 1]) is > 0 and var count && count <= (words.Length - at - 2) / wordsPerField
            ? new Range(at + 2, at + 2 + ((int)count * wordsPerField))
            : null;

    /// <summary>The index of EX, PX, EXAT or PXAT in HSETEX or HGETEX; -1 if there is none.</summary>
    private static int TimeOption(ReplayCommand command)
    {
        byte[][] words = command.Words;
        if (command.Name is not ("HSETEX" or "HGETEX") || FieldsOf(words, command.Name == "HSETEX" ? 2 : 1) is not { } fields)
        {
            return -1;
        }

        for (int i = 2; i < words.Length - 1; i++)
        {
            if ((i < fields.Start.Value || i >= fields.End.Value) && Upper(words[i]) is "EX" or "PX" or "EXAT" or "PXAT")
            {
                return i;
            }
        }

        return -1;
    }

    private static byte[]? ContentOf(ReplayCommand restore) =>
        DumpPayload.Read(restore.Words[3], Limits.MaxBatchBytes, out byte[] content) == RdbStatus.Done && EditLog.HasFieldExpiry(content)
            ? content
            : null;

    private static byte[][] WithPayload(byte[][] words, byte[] content) =>
        [.. words[..3], DumpPayload.Write(content).ToArray(), .. words[4..]];
}
