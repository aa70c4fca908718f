using Holdfast.Primitives;
using Holdfast.Redis;
using static Holdfast.Transfer.Replay.CommandWords;

namespace Holdfast.Transfer.Replay;

/// <summary>
/// Replays commands that a cluster lacks by reading their input from it and computing plain commands. That is exact because the
/// cluster holds what the source held before the command.
/// </summary>
internal sealed class Emulation(IReplayTarget target, MissingKeys missing)
{
    private const int PageSize = 1_000;

    public static bool IsNeeded(ReplayCommand command) => command.Name switch
    {
        "SWAPDB" => command.Words.Length == 3,
        "LMOVEM" => command.Words.Length == 5 || (command.Words.Length == 8 && Number(command.Words[6]) > 0),
        _ => false,
    };

    /// <summary>The commands that have the same effect.</summary>
    /// <exception cref="RedisErrorException">The input can't be read.</exception>
    public async Task<IEnumerable<ReplayCommand>> ExpandAsync(ReplayCommand command, CancellationToken cancellationToken)
    {
        if (command.Name == "SWAPDB")
        {
            return await SwapAsync(DatabaseOf(command.Words[1]), DatabaseOf(command.Words[2]), cancellationToken);
        }

        IEnumerable<byte[][]> steps = command.Name switch
        {
            "LMOVEM" => await MoveElementsAsync(command, cancellationToken),
            "JSON.DEL" or "JSON.FORGET" => await ReplicatedDocuments.KeepEmptyAsync(target, command, cancellationToken),
            _ => await LastIdEmulation.ExpandAsync(target, command, cancellationToken),
        };
        return steps.SelectMany(words => LargeCommands.Split(new ReplayCommand(words, command.Database)));
    }

    private static int DatabaseOf(byte[] word) => (int)Math.Clamp(Number(word) ?? int.MaxValue, 0, int.MaxValue);

    private async Task<RedisReply> ReadAsync(int database, byte[][] words, CancellationToken cancellationToken) =>
        (await target.CallAsync(database, [words], cancellationToken))[0].OrThrow();

    /// <summary>A cluster's own SWAPDB would move the record of the replay too, and takes few keys.</summary>
    private async Task<List<ReplayCommand>> SwapAsync(int first, int second, CancellationToken cancellationToken)
    {
        List<ReplayCommand> steps = [];
        if (first == second)
        {
            return steps;
        }

        HashSet<string> ofFirst = await KeysAsync(first, cancellationToken);
        HashSet<string> ofSecond = await KeysAsync(second, cancellationToken);
        byte[] aside = Word($"holdfast:swap:{Guid.NewGuid():N}");
        foreach (string name in ofFirst.Union(ofSecond))
        {
            byte[] key = new SourceKey(0, name).Bytes;
            steps.AddRange(
                !ofSecond.Contains(name) ? [new([Word("MOVE"), key, Word(second)], first)]
                : !ofFirst.Contains(name) ? [new([Word("MOVE"), key, Word(first)], second)]
                : (ReplayCommand[])
                [
                    new([Word("COPY"), key, aside, Word("DB"), Word(second)], first),
                    new([Word("COPY"), key, key, Word("DB"), Word(first), Word("REPLACE")], second),
                    new([Word("RENAME"), aside, key], second),
                ]);
        }

        return steps;
    }

    private async Task<HashSet<string>> KeysAsync(int database, CancellationToken cancellationToken)
    {
        List<byte[]> names = database < KeyDatabase.Count ? await ScanAsync(database, cancellationToken) : [];
        return
        [
            .. names.Select(name => new SourceKey(database, name)).Concat(missing.All)
                .Where(key => key.Database == database && key.Problem is null && !target.IsOwn(key)).Select(key => key.Name),
        ];
    }

    private async Task<List<byte[]>> ScanAsync(int database, CancellationToken cancellationToken)
    {
        List<byte[]> items = [];
        byte[] cursor = Word(0);
        do
        {
            RedisReply page = await ReadAsync(database, [Word("SCAN"), cursor, Word("COUNT"), Word(PageSize)], cancellationToken);
            cursor = page.Items[0].Bytes!;
            items.AddRange(page.Items[1].Items.Select(item => item.Bytes!));
        }
        while (!Is(cursor, "0"));
        return items;
    }

    // LMOVEM source destination LEFT|RIGHT LEFT|RIGHT [COUNT|EXACTLY count OBO|BULK]
    private async Task<IEnumerable<byte[][]>> MoveElementsAsync(ReplayCommand command, CancellationToken cancellationToken)
    {
        byte[][] words = command.Words;
        (bool fromLeft, bool toLeft, bool isBulk) = (Is(words[3], "LEFT"), Is(words[4], "LEFT"), Is(words[^1], "BULK"));
        long wanted = words.Length == 5 ? 1 : Number(words[6])!.Value;
        long length = (await ReadAsync(command.Database, [Word("LLEN"), words[1]], cancellationToken)).Number;
        long count = length < wanted && IndexOf(words, "EXACTLY", 5) > 0 ? 0 : Math.Min(length, wanted);
        long first = fromLeft ? 0 : length - count;
        List<byte[]> moved = [];
        for (long at = first; at < first + count; at += PageSize)
        {
            byte[][] range = [Word("LRANGE"), words[1], Word(at), Word(Math.Min(at + PageSize, first + count) - 1)];
            moved.AddRange((await ReadAsync(command.Database, range, cancellationToken)).Items.Select(static item => item.Bytes!));
        }

        // The order in which they end up.
        if (!isBulk && fromLeft == toLeft)
        {
            moved.Reverse();
        }

        // The list must not be empty in between, or it would lose its deadline.
        if (count == 0 || (fromLeft == toLeft && words[1].AsSpan().SequenceEqual(words[2])))
        {
            return isBulk ? [] : moved.Select((element, i) => (byte[][])[Word("LSET"), words[1], Word(first + i), element]);
        }

        return
        [
            [Word(toLeft ? "LPUSH" : "RPUSH"), words[2], .. toLeft ? Enumerable.Reverse(moved) : moved],
            [Word("LTRIM"), words[1], Word(fromLeft ? count : 0), Word(fromLeft ? -1 : -count - 1)],
        ];
    }
}
