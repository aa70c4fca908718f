using System.Runtime.CompilerServices;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Cli.Pairs;

/// <summary>The keys of an RDB file, as Redis and Valkey dump them.</summary>
internal sealed class RdbPairs(UnknownFields unknown, TimeProvider clock)
{
    private const int MinBuffer = 1 << 20;

    /// <summary>What can't be passed over in this much isn't read: the value of a module.</summary>
    private const int MaxBuffer = 1 << 30;

    /// <summary>How much later keys expire than the file says.</summary>
    public TimeSpan Later { get; init; }

    /// <summary>Whether libraries of functions come another way.</summary>
    public bool PassesLibraries { get; init; }

    /// <summary>Reads a file to its end, so that a damaged one changes nothing.</summary>
    /// <param name="input">The file.</param>
    /// <param name="cancellationToken">Ends the wait for it.</param>
    /// <param name="goesOn">Told at which byte and line something else follows, if so; without it nothing may.</param>
    /// <exception cref="RdbFormatException">It is damaged.</exception>
    public static async Task CheckAsync(Stream input, CancellationToken cancellationToken, Action<long, long>? goesOn = null)
    {
        await foreach (RdbFileItem _ in ItemsAsync(input, goesOn, cancellationToken))
        {
            // What it has is of no interest yet.
        }
    }

    /// <summary>Whether something else may follow the file's end.</summary>
    public bool MayGoOn { get; init; }

    /// <summary>The keys in their order. Those that have expired are left out.</summary>
    /// <exception cref="RdbFormatException">It is damaged.</exception>
    public async IAsyncEnumerable<Pair> ReadAsync(Stream input, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        bool isFirstPart = true;
        bool isOver = false;
        Action<long, long> ignore = static (_, _) => { };
        await foreach (RdbFileItem item in ItemsAsync(input, MayGoOn ? ignore : null, cancellationToken))
        {
            if (item.Kind == RdbItemKind.UnknownKey || (item.Kind == RdbItemKind.Library && !PassesLibraries) || item.Left.Length > 0)
            {
                unknown.Add(item.Kind == RdbItemKind.Library ? "libraries of functions" : item.Kind == RdbItemKind.UnknownKey ? $"keys of the type {item.Left}" : item.Left);
            }

            if (item.Kind != RdbItemKind.Key)
            {
                continue;
            }

            long deadlineMs = item.DeadlineMs == 0 ? 0 : item.DeadlineMs + (long)Later.TotalMilliseconds;

            // All parts of a key are taken or none, and it must not expire before the last has come.
            isOver = isFirstPart ? deadlineMs > 0 && deadlineMs <= clock.GetUtcNow().ToUnixTimeMilliseconds() : isOver;
            isFirstPart = item.IsLast;
            if (!isOver)
            {
                yield return new Pair([.. KeyDatabase.Prefix(item.Database), .. item.Key], item.Value, null, Line: 0) { Type = item.Type, DeadlineMs = item.IsLast ? deadlineMs : 0 };
            }
        }
    }

    private static async IAsyncEnumerable<RdbFileItem> ItemsAsync(Stream input, Action<long, long>? goesOn, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var reader = new RdbFileReader(Limits.DefaultMaxValueBytes);
        byte[] buffer = new byte[MinBuffer];
        (int start, int end) = (0, 0);
        long line = 1;
        while (true)
        {
            RdbFileItem? item = reader.Read(buffer.AsSpan(start, end - start), out int consumed);
            line += buffer.AsSpan(start, consumed).Count((byte)'\n');
            start += consumed;
            if (item is not null)
            {
                yield return item;
                if (item.Kind == RdbItemKind.End)
                {
                    break;
                }

                continue;
            }

            // What is left goes to the beginning, and into a larger buffer if it fills this one.
            byte[] next = end - start < buffer.Length / 2 ? buffer : buffer.Length < MaxBuffer ? new byte[buffer.Length * 2] : throw new RdbFormatException(reader.Offset, "a single value takes more than 1 GiB");
            buffer.AsSpan(start, end - start).CopyTo(next);
            (buffer, start, end) = (next, 0, end - start);
            int read = await input.ReadAsync(buffer.AsMemory(end), cancellationToken);
            end = read > 0 ? end + read : throw new RdbFormatException(reader.Offset, "it ends in the middle: it was cut off");
        }

        if (start < end || await input.ReadAsync(buffer.AsMemory(0, 1), cancellationToken) > 0)
        {
            (goesOn ?? throw new RdbFormatException(reader.Offset, "more follows its end, as in an append-only file: name the file, since standard input can't be read twice"))(reader.Offset, line);
        }
    }
}
