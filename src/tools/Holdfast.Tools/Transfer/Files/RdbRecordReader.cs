using System.Runtime.CompilerServices;
using System.Text;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Redis;
using Holdfast.Transfer.Inventory;
using Holdfast.Transfer.Replay;

namespace Holdfast.Transfer.Files;

/// <summary>Reads the keys of an RDB file that Redis or Valkey wrote.</summary>
internal sealed class RdbRecordReader(UnknownFields unknown, SkipReport skipReport, TimeProvider clock)
{
    private const int MinBuffer = 1 << 20;

    /// <summary>The largest piece that is read or skipped at once. A string of Redis has at most 512 MiB by default.</summary>
    private const int MaxBuffer = 1 << 30;

    /// <summary>How deadlines are postponed because commands follow; null if none do.</summary>
    public PostponedDeadlines? Later { get; init; }

    /// <summary>Whether it is read as the start of an append-only file.</summary>
    public bool IsPartOfLog { get; init; }

    /// <summary>Whether the caller has loaded the function libraries. Otherwise they come as records.</summary>
    public bool SkipsLibraries { get; init; }

    /// <summary>Whether the caller creates the search indexes.</summary>
    public bool SkipsIndexes { get; init; }

    /// <summary>Gets each key of a type that clusters lack, with the type's name.</summary>
    public Action<SourceKey, string>? OnUnknownKey { get; init; }

    /// <summary>Whether something else may follow the file's end.</summary>
    public bool MayGoOn { get; init; }

    /// <summary>Reads a file to its end, so that a damaged one changes nothing.</summary>
    /// <exception cref="RdbFormatException">It is damaged.</exception>
    public static async Task<DumpSummary> CheckAsync(Stream input, CancellationToken cancellationToken)
    {
        var summary = new DumpSummary();
        await foreach (RdbFileItem item in ItemsAsync(input, nowMs: 0, (end, line) => summary.Tail = (end, line), cancellationToken))
        {
            summary.Keys += item is { Kind: RdbItemKind.Key or RdbItemKind.UnknownKey, IsLast: true } ? 1 : 0;
            summary.Libraries.AddRange(item.Kind == RdbItemKind.Library ? [item.Value] : []);
            summary.HasIndexes |= item.Kind == RdbItemKind.Indexes;
            summary.Documents = DocumentsOf(item) ?? summary.Documents;
            summary.IsAppendOnlyBase |= IsAppendOnlyBase(item);
            summary.StreamDatabase = (int)(Property(item, "repl-stream-db"u8) ?? summary.StreamDatabase);
        }

        return summary;
    }

    /// <summary>The keys in their order. Those that have expired are left out.</summary>
    /// <exception cref="RdbFormatException">It is damaged.</exception>
    public async IAsyncEnumerable<KeyRecord> ReadAsync(Stream input, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        (bool isFirstPart, bool isSkipped, bool isBase) = (true, false, false);
        Action<long, long> ignore = static (_, _) => { };
        await foreach (RdbFileItem item in ItemsAsync(input, Later is null ? NowMs : 0, MayGoOn ? ignore : null, cancellationToken))
        {
            isBase |= IsAppendOnlyBase(item);
            if (item.Kind == RdbItemKind.UnknownKey)
            {
                unknown.Add($"keys of type {item.Left}", InventoryItem.Keys);
                OnUnknownKey?.Invoke(new SourceKey(item.Database, item.Key), item.Left);
            }
            else if (item.Left.Length > 0)
            {
                ReportSkipped(item);
            }

            if (item.Kind == RdbItemKind.Library && !SkipsLibraries)
            {
                yield return new KeyRecord([], [], null, Line: 0) { Other = LibraryOf(item.Value) };
            }

            if (item.Kind == RdbItemKind.Indexes && !SkipsIndexes)
            {
                unknown.Add("search indexes", InventoryItem.Indexes);
                skipReport.Warn("skipped the definitions of search indexes: run FT.CREATE again, or use 'holdfast migrate follow'");
            }

            if (item.Kind != RdbItemKind.Key)
            {
                continue;
            }

            // All parts of a key are taken or none, and it must not expire before the last has come.
            long deadlineMs = Later?.Move(item.DeadlineMs) ?? item.DeadlineMs;
            isSkipped = isFirstPart ? Skips(item, deadlineMs, warnsOfExpiry: isBase && !SkipsLibraries && !IsPartOfLog) : isSkipped;
            isFirstPart = item.IsLast;
            if (!isSkipped)
            {
                byte[] value = Later is not null && item.Type == KeyType.Hash && EditLog.HasFieldExpiry(item.Value)
                    ? EditLog.WithFieldDeadlines(item.Value, PostponedDeadlines.OfFields.Move)
                    : item.Value;
                yield return new KeyRecord(KeyDatabase.KeyOf(item.Database, item.Key), value, null, Line: 0)
                {
                    Type = item.Type,
                    DeadlineMs = item.IsLast ? deadlineMs : 0,
                };
            }
        }
    }

    private long NowMs => clock.GetUtcNow().ToUnixTimeMilliseconds();

    /// <summary>The code starts with a line such as <c>#!lua name=shop</c>.</summary>
    private static InventoryRecord LibraryOf(byte[] code) =>
        new(InventoryItem.Functions, Encoding.UTF8.GetString(code).Split('\n', 2)[0].Split("name=")[^1].Trim()) { Code = code };

    private static bool IsAppendOnlyBase(RdbFileItem item) => (Property(item, "aof-base"u8) ?? Property(item, "aof-preamble"u8)) == 1;

    private static DocumentModule? DocumentsOf(RdbFileItem item) =>
        item.Kind != RdbItemKind.Property || !"redis-ver"u8.SequenceEqual(item.Key) ? null
        : item.Value is [< (byte)'8', (byte)'.', ..] ? DocumentModule.RedisJson2
        : DocumentModule.Redis8;

    private static long? Property(RdbFileItem item, ReadOnlySpan<byte> name) =>
        item.Kind == RdbItemKind.Property && name.SequenceEqual(item.Key) ? CommandWords.Number(item.Value) : null;

    /// <summary>Reports it as a skipped command, because a migration records those until the switch.</summary>
    private void ReportSkipped(RdbFileItem item)
    {
        (string command, byte[] subject, string why) =
            item.Kind == RdbItemKind.Key ? ("XIDMPRECORD", item.Key, $"Holdfast can't store {item.Left}")
            : item.Left == "scdtype00" ? ("FT.DICTADD", CommandWords.Word("*"), "Holdfast has no spelling dictionaries")
            : ("MODULE-DATA", CommandWords.Word(item.Left), "Holdfast can't store the data of this module");
        skipReport.AddCommand(new ReplayCommand([CommandWords.Word(command), subject], item.Database), why);
    }

    private bool Skips(RdbFileItem item, long deadlineMs, bool warnsOfExpiry)
    {
        if (deadlineMs > 0 && deadlineMs <= NowMs)
        {
            if (warnsOfExpiry)
            {
                unknown.Add("expired keys (the .incr.aof file may give them a later expiry)");
            }

            return true;
        }

        var key = new SourceKey(item.Database, item.Key);
        if (key.Problem is { } problem)
        {
            skipReport.AddKey(key, problem);
        }

        return key.Problem is not null;
    }

    private static async IAsyncEnumerable<RdbFileItem> ItemsAsync(
        Stream input, long nowMs, Action<long, long>? goesOn, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var reader = new RdbFileReader(MaxBuffer, nowMs);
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
            byte[] next = end - start < buffer.Length / 2 ? buffer
                : buffer.Length < MaxBuffer ? new byte[buffer.Length * 2]
                : throw new RdbFormatException(reader.Offset, "a single value is larger than 1 GiB");
            buffer.AsSpan(start, end - start).CopyTo(next);
            (buffer, start, end) = (next, 0, end - start);
            int read = await input.ReadAsync(buffer.AsMemory(end), cancellationToken);
            end = read > 0 ? end + read : throw new RdbFormatException(reader.Offset, "the file is truncated");
        }

        if (start < end || await input.ReadAsync(buffer.AsMemory(0, 1), cancellationToken) > 0)
        {
            (goesOn ?? throw new RdbFormatException(reader.Offset,
                "the input looks like an append-only file with an RDB preamble. Such a file must be read twice: "
                + "pass the path of the file instead of using standard input"))(reader.Offset, line);
        }
    }
}
