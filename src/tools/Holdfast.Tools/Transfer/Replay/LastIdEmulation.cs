using System.Buffers;
using System.Globalization;
using Holdfast.Api;
using Holdfast.Redis;
using static Holdfast.Transfer.Replay.CommandWords;

namespace Holdfast.Transfer.Replay;

/// <summary>
/// Replays XSETID. Early versions of Redis accept an ID below the stream's highest deleted ID, which a cluster refuses like later
/// versions. The highest deleted ID is then lowered to the new ID first. It only affects the lag that XINFO reports.
/// </summary>
internal static class LastIdEmulation
{
    private static readonly byte[] HighestId = Word(new StreamId(ulong.MaxValue, ulong.MaxValue).ToString());

    public static bool IsNeeded(ReplayCommand command) => command.Name == "XSETID" && command.Words.Length > 2;

    /// <summary>The commands that have the same effect.</summary>
    /// <exception cref="RedisErrorException">The stream can't be read.</exception>
    public static async Task<byte[][][]> ExpandAsync(IReplayTarget target, ReplayCommand command, CancellationToken cancellationToken)
    {
        byte[] key = command.Words[1];
        async Task<RedisReply> ReadAsync(params byte[][] words) =>
            (await target.CallAsync(command.Database, [words], cancellationToken))[0].OrThrow();

        StreamId id = ParseId(command.Words[2]);
        RedisReply info = await ReadAsync(Word("XINFO"), Word("STREAM"), key);
        if (id >= ParseId(info.Items.Chunk(2).First(static pair => pair[0].Text == "max-deleted-entry-id")[1].Bytes!))
        {
            return [command.Words];
        }

        if (id != StreamId.Zero)
        {
            return [[Word("XSETID"), key, HighestId, Word("MAXDELETEDID"), Word(id.ToString())], command.Words];
        }

        // MAXDELETEDID 0-0 changes nothing, so the stream is replaced. It has no entries, or the source would have refused the ID.
        byte[] payload = WithoutDeletedId((await ReadAsync(Word("DUMP"), key)).Bytes ?? []);
        long deadlineMs = Math.Max(0, (await ReadAsync(Word("PEXPIRETIME"), key)).Number);
        return [[Word("RESTORE"), key, Word(deadlineMs), payload, Word("REPLACE"), Word("ABSTTL")], command.Words];
    }

    private static StreamId ParseId(byte[] word) => Upper(word).Split('-') is { Length: <= 2 } parts
        && ulong.TryParse(parts[0], NumberStyles.None, CultureInfo.InvariantCulture, out ulong time)
        && ulong.TryParse(parts is [_, var second] ? second : "0", NumberStyles.None, CultureInfo.InvariantCulture, out ulong sequence)
            ? new StreamId(time, sequence)
            : throw new RedisErrorException("ERR Invalid stream ID specified as stream command argument");

    private static byte[] WithoutDeletedId(byte[] payload)
    {
        if (DumpPayload.Read(payload, Limits.MaxBatchBytes, out byte[] content) != RdbStatus.Done)
        {
            throw new RedisErrorException("ERR the stream is too large to reset its last ID");
        }

        var changed = new ArrayBufferWriter<byte>(content.Length);
        EditLog.Begin(KeyType.Stream, changed);
        for (var reader = new EditReader(content); reader.TryRead(out EditItem step);)
        {
            if (StreamItem.TryRead(step, out StreamItem item) && item.Part == StreamPart.Counters)
            {
                (item with { MaxDeletedId = StreamId.Zero }).AddTo(changed, step.Step);
            }
            else
            {
                EditLog.Add(step, changed);
            }
        }

        return DumpPayload.Write(changed.WrittenSpan).ToArray();
    }
}
