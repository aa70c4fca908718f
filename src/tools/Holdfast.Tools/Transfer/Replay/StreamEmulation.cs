using System.Globalization;
using Holdfast.Api;
using Holdfast.Redis;
using static Holdfast.Transfer.Replay.CommandWords;

namespace Holdfast.Transfer.Replay;

/// <summary>The <see cref="Emulation"/> of one stream command of Redis 8 whose effect depends on consumer groups.</summary>
internal sealed class StreamEmulation(IReplayTarget target, ReplayCommand command, CancellationToken cancellationToken)
{
    private const int PageSize = 100;

    private readonly byte[] _key = command.Words[1];
    private readonly List<byte[][]> _steps = [];
    private (byte[] Name, StreamId LastDelivered)[] _groups = [];

    public static bool IsNeeded(ReplayCommand command) => command.Name switch
    {
        "XADD" or "XTRIM" => command.Words.Length > 3 && ReplicatedStreams.OptionsOf(command.Words).Mode is not null,
        "XDELEX" => ReplicatedStreams.IdsOf(command.Words, 2) is not null && ReplicatedStreams.ModeOf(command.Words, 2) is not null,
        "XACKDEL" => ReplicatedStreams.IdsOf(command.Words, 3) is { } ids
            && (ids.Length > 1 || ReplicatedStreams.ModeOf(command.Words, 3) is not null),
        _ => false,
    };

    public async Task<List<byte[][]>> ExpandAsync()
    {
        byte[][] words = command.Words;
        RedisReply groups = (await target.CallAsync(command.Database, [[Word("XINFO"), Word("GROUPS"), _key]], cancellationToken))[0];
        _groups = [.. groups.Items.Select(group => (Field(group, "name"), ParseId(Field(group, "last-delivered-id"))))];
        switch (command.Name)
        {
            case "XDELEX":
                Add([Word("XDEL"), _key], await ReleaseAsync(IdsOf(2), ReplicatedStreams.ModeOf(words, 2), acknowledgedBy: null));
                break;
            case "XACKDEL":
                StreamId[] pending = [.. await PendingAsync(words[2], IdsOf(3))];
                Add([Word("XACK"), _key, words[2]], pending);
                Add([Word("XDEL"), _key], await ReleaseAsync(pending, ReplicatedStreams.ModeOf(words, 3), words[2]));
                break;
            default:
                await TrimAsync(ReplicatedStreams.OptionsOf(words));
                break;
        }

        return _steps;
    }

    public static byte[] Field(RedisReply map, string name) => map.Items.Chunk(2).First(pair => pair[0].Text == name)[1].Bytes!;

    public static StreamId ParseId(byte[] word) => Upper(word).Split('-') is { Length: <= 2 } parts
        && ulong.TryParse(parts[0], NumberStyles.None, CultureInfo.InvariantCulture, out ulong time)
        && ulong.TryParse(parts is [_, var second] ? second : "0", NumberStyles.None, CultureInfo.InvariantCulture, out ulong sequence)
            ? new StreamId(time, sequence)
            : throw new RedisErrorException("ERR Invalid stream ID specified as stream command argument");

    private static byte[] IdWord(StreamId id) => Word(id.ToString());

    private StreamId[] IdsOf(int from) => [.. ReplicatedStreams.IdsOf(command.Words, from)!.Select(ParseId)];

    private void Add(byte[][] head, IReadOnlyCollection<StreamId> ids)
    {
        if (ids.Count > 0)
        {
            _steps.Add([.. head, .. ids.Select(IdWord)]);
        }
    }

    /// <summary>Those of some entries that are pending in a group.</summary>
    private async Task<HashSet<StreamId>> PendingAsync(byte[] group, IReadOnlyList<StreamId> ids)
    {
        var pending = new HashSet<StreamId>();
        foreach (StreamId[] page in ids.Chunk(PageSize))
        {
            IReadOnlyList<RedisReply> replies = await target.CallAsync(
                command.Database, [.. page.Select(id => (byte[][])[Word("XPENDING"), _key, group, IdWord(id), IdWord(id), Word(1)])],
                cancellationToken);
            foreach (RedisReply entry in replies.SelectMany(reply => reply.OrThrow().Items))
            {
                pending.Add(ParseId(entry.Items[0].Bytes!));
            }
        }

        return pending;
    }

    /// <summary>
    /// Returns the entries that may be deleted. DELREF acknowledges them in all groups; ACKED spares those that a group needs.
    /// </summary>
    private async Task<List<StreamId>> ReleaseAsync(IEnumerable<StreamId> ids, string? mode, byte[]? acknowledgedBy)
    {
        List<StreamId> free = [.. ids];
        foreach ((byte[] group, StreamId lastDelivered) in _groups)
        {
            if (mode == "DELREF")
            {
                Add([Word("XACK"), _key, group], free);
            }
            else if (mode == "ACKED")
            {
                free.RemoveAll(id => id > lastDelivered);
                bool isAcknowledged = acknowledgedBy is not null && group.AsSpan().SequenceEqual(acknowledgedBy);
                free.RemoveAll((await PendingAsync(group, isAcknowledged ? [] : free)).Contains);
            }
        }

        return free;
    }

    private async Task TrimAsync(TrimOptions options)
    {
        StreamId? added = null;
        if (command.Name == "XADD")
        {
            _steps.Add([command.Words[0], _key, .. options.Identity, .. options.Rest]);
            added = ParseId(options.Rest.FirstOrDefault(word => !Is(word, "NOMKSTREAM")) ?? []);
        }

        byte[] threshold = options.Trim[options.Trim[1] is [(byte)'=' or (byte)'~'] ? 2 : 1];
        StreamId? minId = Is(options.Trim[0], "MINID") ? ParseId(threshold) : null;
        long length = (await target.CallAsync(command.Database, [[Word("XLEN"), _key]], cancellationToken))[0].OrThrow().Number;
        long excess = minId is null ? length + (added is null ? 0 : 1) - (Number(threshold) ?? long.MaxValue) : long.MaxValue;

        // With ACKED nothing after the slowest group can go.
        StreamId? last = options.Mode == "ACKED" && _groups.Length > 0 ? _groups.MinBy(group => group.LastDelivered).LastDelivered : null;
        byte[] start = Word("-");
        for (bool hasMore = true; hasMore && excess > 0;)
        {
            long count = options.Mode == "ACKED" ? PageSize : Math.Min(excess, PageSize);
            byte[][] range = [Word("XRANGE"), _key, start, Word("+"), Word("COUNT"), Word(count)];
            RedisReply page = (await target.CallAsync(command.Database, [range], cancellationToken))[0].OrThrow();
            List<StreamId> ids = [.. page.Items.Select(entry => ParseId(entry.Items[0].Bytes!))];
            hasMore = ids.Count == count;
            start = hasMore ? Word($"({ids[^1]}") : start;
            ids.AddRange(!hasMore && added is { } newest ? [newest] : []);
            hasMore &= ids.RemoveAll(id => id >= minId || id > last) == 0;
            StreamId[] deleted =
                [.. (await ReleaseAsync(ids, options.Mode, acknowledgedBy: null)).Take((int)Math.Min(excess, int.MaxValue))];
            Add([Word("XDEL"), _key], deleted);
            excess -= deleted.Length;
        }
    }
}
