using System.Buffers;
using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;
using Holdfast.Redis;
using static Holdfast.Transfer.Replay.CommandWords;

namespace Holdfast.Transfer.Replay;

/// <summary>How a source runs JSON.DEL. The numbers are in migration records.</summary>
internal enum DocumentModule
{
    /// <summary>Deleting the last child of the root deletes the key, as in Holdfast.</summary>
    Redis8 = 0,

    /// <summary>The empty document stays. The command is replicated only if it has removed something.</summary>
    RedisJson2 = 1,

    /// <summary>Valkey's module, or an unknown one. The empty document stays.</summary>
    Other = 2,
}

/// <summary>Translates the JSON commands whose effect on the source differs from that in a cluster.</summary>
internal static partial class ReplicatedDocuments
{
    [GeneratedRegex(@"^(\$\.|\.)?(?<name>[A-Za-z_][A-Za-z0-9_]*)\z", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Member { get; }

    [GeneratedRegex(@"^([$.]\z|(\$\.|\.)?[A-Za-z_][A-Za-z0-9_]*[.\[])", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex RootOrNested { get; }

    /// <summary>Whether a command may remove the last child of a document's root.</summary>
    public static bool MayEmpty(ReplayCommand command) =>
        command is { Name: "JSON.DEL" or "JSON.FORGET", Words: [_, _, var path] } && !RootOrNested.IsMatch(Encoding.Latin1.GetString(path));

    /// <summary>A deletion of a member of the root becomes a merge, which keeps the key and needs no read. The member must exist.</summary>
    public static ReplayCommand AsMerge(ReplayCommand command) =>
        MayEmpty(command) && Member.Match(Encoding.Latin1.GetString(command.Words[2])) is { Success: true } path
            ? new([Word("JSON.MERGE"), command.Words[1], Word("$"), Word($"{{\"{path.Groups["name"].Value}\":null}}")], command.Database)
            {
                After = command.After,
                Line = command.Line,
            }
            : command;

    /// <summary>The deletion, and the commands that recreate the empty document if the cluster has removed the key.</summary>
    /// <exception cref="RedisErrorException">The document can't be read.</exception>
    public static async Task<byte[][][]> KeepEmptyAsync(IReplayTarget target, ReplayCommand deletion, CancellationToken cancellationToken)
    {
        byte[] key = deletion.Words[1];
        IReadOnlyList<RedisReply> replies =
            await target.CallAsync(deletion.Database, [[Word("JSON.TYPE"), key], [Word("PEXPIRETIME"), key]], cancellationToken);
        if (replies[0].OrThrow().Text is not ("object" or "array"))
        {
            return [deletion.Words];
        }

        byte[][] recreation = [Word("JSON.SET"), key, Word("$"), Word(replies[0].Text == "object" ? "{}" : "[]"), Word("NX")];
        return replies[1].OrThrow().Number is > 0 and var deadlineMs
            ? [deletion.Words, recreation, [Word("PEXPIREAT"), key, Word(deadlineMs)]]
            : [deletion.Words, recreation];
    }

    /// <summary>JSON.SET without the option FPHA, and with the numbers that the option makes Redis store.</summary>
    public static byte[][] WithoutFloatType(byte[][] words)
    {
        if (IndexOf(words, "FPHA", 4) is not (> 0 and var at) || at + 1 == words.Length
            || !Enum.TryParse(Upper(words[at + 1]), out FloatType type))
        {
            return words;
        }

        try
        {
            return [.. words[..3], RoundArrays(words[3], type), .. words[4..at], .. words[(at + 2)..]];
        }
        catch (JsonException)
        {
            // The cluster refuses the command.
            return words;
        }
    }

    private static byte[] RoundArrays(ReadOnlySpan<byte> json, FloatType type)
    {
        var rounded = new ArrayBufferWriter<byte>();
        int copied = 0;
        bool rounds = false;
        for (var reader = new Utf8JsonReader(json, new JsonReaderOptions { MaxDepth = 256 }); reader.Read();)
        {
            // Redis rounds the numbers of an array up to its first value of another kind.
            rounds = reader.TokenType == JsonTokenType.StartArray || (rounds && reader.TokenType == JsonTokenType.Number);
            if (rounds && reader.TokenType == JsonTokenType.Number && reader.TryGetDouble(out double number))
            {
                rounded.Write(json[copied..(int)reader.TokenStartIndex]);
                rounded.Write(Word(NarrowFloats.TextOf(number, type)));
                copied = (int)reader.BytesConsumed;
            }
        }

        return [.. rounded.WrittenSpan, .. json[copied..]];
    }
}
