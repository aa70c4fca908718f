using System.Buffers;
using System.IO.Pipelines;
using System.Text;
using Holdfast.Redis;
using Holdfast.Transfer.Files.Commands;
using Holdfast.Transfer.Input;
using Holdfast.Transfer.Replay;

namespace Holdfast.Transfer.Files;

/// <summary>The caller's options for reading a file, which its content doesn't determine.</summary>
internal sealed record ImportSource
{
    /// <summary>What the text is encoded in, unless it is marked; null for UTF-8.</summary>
    public Encoding? Encoding { get; init; }

    /// <summary>What the file is known to be; null to find out.</summary>
    public FileFormat? Form { get; init; }

    /// <summary>The columns of a CSV text without a header that names them.</summary>
    public IReadOnlyList<string>? Columns { get; init; }

    /// <summary>By which keys expire.</summary>
    public TimeProvider Clock { get; init; } = TimeProvider.System;

    /// <summary>The line to begin at, from 1.</summary>
    public long FromLine { get; init; } = 1;

    /// <summary>What the file's name and its neighbors say about it being an append-only file.</summary>
    public AppendOnlyRole Role { get; init; }

    /// <summary>Takes the keys and commands of a Redis that a cluster can't have.</summary>
    public SkipReport SkipReport { get; init; } = new(static _ => { });
}

/// <summary>Detects whether a file holds JSON, CSV, an RDB dump or Redis commands, and reads it as a stream.</summary>
internal static class ImportReader
{
    /// <summary>No record needs a longer text: a largest value, each byte of it escaped with six.</summary>
    private const int MaxRecordBytes = 512 * 1024 * 1024;

    /// <summary>Enough to tell how a CSV text is laid out.</summary>
    private const int HeadBytes = 64 * 1024;

    /// <summary>Opens a file.</summary>
    /// <exception cref="FormatException">It is neither JSON nor CSV; the message says what it is.</exception>
    /// <exception cref="BadLineException">It isn't clear how to read it. Reading on throws this too, where something is no record.</exception>
    /// <exception cref="RdbFormatException">It is a dump of Redis that is damaged.</exception>
    public static async Task<ImportContent> OpenAsync(Stream input, ImportSource source, UnknownFields unknown, CancellationToken cancellationToken)
    {
        (PipeReader content, byte[] start) = await TextInput.UnpackAsync(input, cancellationToken);
        if (RdbFileReader.IsOne(start))
        {
            return input.CanSeek
                ? await new DumpFile(input, source, unknown).OpenAsync(cancellationToken)
                : new ImportContent(new RdbRecordReader(unknown, source.SkipReport, source.Clock).ReadAsync(content.AsStream(), cancellationToken));
        }

        PipeReader text = await TextInput.OpenAsync(content, start, source.Encoding, cancellationToken);
        if (source.Columns is null && source.Form is null or FileFormat.Aof or FileFormat.Redis
            && await FirstAsync(text, cancellationToken) is not ('{' or '['))
        {
            string beginning = await HeadAsync(text, cancellationToken);
            if (KindOf(beginning, source) is var kind && kind != CommandFileKind.Script)
            {
                return Commands(beginning, kind);
            }
        }

        bool isCsv = source.Columns is not null || source.Form == FileFormat.Csv;
        if (!isCsv && (source.Form is FileFormat.Json or FileFormat.Consul || await FirstAsync(text, cancellationToken) is null or '{' or '['))
        {
            return From(new JsonRecordReader(new JsonSource(text, MaxRecordBytes), unknown, source.Form).ReadAsync(cancellationToken));
        }

        string head = await HeadAsync(text, cancellationToken);
        return isCsv ? await CsvAsync()
            : source.Form == FileFormat.Etcd || EtcdFields.IsOne(head) ? From(new EtcdFields(unknown).ReadAsync(text, cancellationToken))
            : source.Form == FileFormat.Redis || CommandNames.Begin(head) ? Commands(head, CommandFileKind.Script)
            : await CsvAsync();

        ImportContent Commands(string beginning, CommandFileKind kind) => new(AsyncEnumerable.Empty<KeyRecord>())
        {
            OpenCommands = () => Task.FromResult(new CommandFile(text, firstLine: 1, beginning, unknown) { Kind = kind }),
        };

        ImportContent From(IAsyncEnumerable<KeyRecord> records) => new(
            from record in records
            where record.Line >= source.FromLine
            select HasExpired(record, source.Clock) ? record with { Key = [] } : record into live
            where live.Key.Length > 0 || live.Other is not null
            select live);

        async Task<ImportContent> CsvAsync() => From(new CsvRecordReader(
            source.Columns is { } names ? await CsvLayout.FindAsync(head, names, source.FromLine) : await CsvLayout.FindAsync(head), unknown).ReadAsync(text, cancellationToken));
    }

    // The last part of a large collection must still be written, so that it removes the earlier ones.
    private static bool HasExpired(KeyRecord record, TimeProvider clock) =>
        record.DeadlineMs > 0 && record.DeadlineMs <= clock.GetUtcNow().ToUnixTimeMilliseconds() && !record.IsLaterPart;

    private static CommandFileKind KindOf(string head, ImportSource source)
    {
        const string Select = "*2\r\n$6\r\nSELECT\r\n";
        bool isNamed = source.Role is AppendOnlyRole.Last or AppendOnlyRole.Continued && head is "" or ['*', ..];
        return source.Form == FileFormat.Aof || isNamed || head.StartsWith("#TS:", StringComparison.Ordinal) ? CommandFileKind.AppendOnly
            : head.StartsWith(Select, StringComparison.Ordinal)
                || head.StartsWith("*1\r\n$5\r\nMULTI\r\n" + Select, StringComparison.Ordinal)
                ? CommandFileKind.LikeAppendOnly
            : CommandFileKind.Script;
    }

    /// <summary>The first character of a value; null when there is none as far as is looked. All stays unread.</summary>
    private static async Task<char?> FirstAsync(PipeReader text, CancellationToken cancellationToken)
    {
        while (true)
        {
            ReadResult result = await text.ReadAsync(cancellationToken);
            var ahead = new SequenceReader<byte>(result.Buffer);
            byte first = 0;
            bool found = JsonTrivia.TryPass(ref ahead, result.IsCompleted) && ahead.TryPeek(out first);
            bool ended = result.IsCompleted || result.Buffer.Length >= HeadBytes;
            text.AdvanceTo(result.Buffer.Start, found || ended ? result.Buffer.Start : result.Buffer.End);
            if (found || ended)
            {
                return found ? (char)first : null;
            }
        }
    }

    /// <summary>The beginning of a text, which stays unread.</summary>
    public static async Task<string> HeadAsync(PipeReader text, CancellationToken cancellationToken)
    {
        ReadResult result = await text.ReadAtLeastAsync(HeadBytes, cancellationToken);
        string head = Encoding.UTF8.GetString(result.Buffer.Slice(0, Math.Min(HeadBytes, result.Buffer.Length)));
        text.AdvanceTo(result.Buffer.Start);
        return head;
    }
}
