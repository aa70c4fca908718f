using System.IO.Pipelines;
using System.Runtime.CompilerServices;
using Holdfast.Redis;
using Holdfast.Transfer.Files.Commands;
using Holdfast.Transfer.Input;
using Holdfast.Transfer.Replay;

namespace Holdfast.Transfer.Files;

/// <summary>A dump of Redis on disk, perhaps with commands behind it: so an append-only file begins.</summary>
internal sealed class DumpFile(Stream input, ImportSource source, UnknownFields unknown)
{
    /// <exception cref="RdbFormatException">It is damaged.</exception>
    public async Task<ImportContent> OpenAsync(CancellationToken cancellationToken)
    {
        // A damaged file is to change nothing.
        PipeReader dump = await BeginAsync(cancellationToken);
        DumpSummary summary = await RdbRecordReader.CheckAsync(dump.AsStream(), cancellationToken);
        bool isAppendOnly = summary.Tail is not null || source.Role != AppendOnlyRole.None;
        bool hasCommands = summary.Tail is not null || source.Role == AppendOnlyRole.Continued;
        var records = new RdbRecordReader(unknown, source.SkipReport, source.Clock)
        {
            MayGoOn = true,
            IsPartOfLog = isAppendOnly,
            Later = hasCommands ? PostponedDeadlines.OfImport : null,
        };
        var content = new ImportContent(RecordsAsync(records, cancellationToken)) { HasPostponedDeadlines = hasCommands };
        if (summary.Tail is not { } tail)
        {
            return content;
        }

        CommandFile commands = await CommandsAsync(tail, summary, new UnknownFields(), cancellationToken);
        return (source.FromLine > tail.Line ? content with { Records = AsyncEnumerable.Empty<KeyRecord>() } : content) with
        {
            OpenCommands = () => CommandsAsync(tail, summary, unknown, cancellationToken),
            Mark = await commands.FindMarkAsync(cancellationToken),
        };
    }

    private async Task<PipeReader> BeginAsync(CancellationToken cancellationToken)
    {
        input.Position = 0;
        return (await TextInput.UnpackAsync(input, cancellationToken)).Content;
    }

    private async IAsyncEnumerable<KeyRecord> RecordsAsync(RdbRecordReader records, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        PipeReader dump = await BeginAsync(cancellationToken);
        await foreach (KeyRecord record in records.ReadAsync(dump.AsStream(), cancellationToken))
        {
            yield return record;
        }
    }

    /// <summary>What follows the dump.</summary>
    private async Task<CommandFile> CommandsAsync(
        (long Offset, long Line) tail, DumpSummary summary, UnknownFields skipReport, CancellationToken cancellationToken)
    {
        PipeReader text = await BeginAsync(cancellationToken);
        for (long left = tail.Offset; left > 0;)
        {
            ReadResult result = await text.ReadAsync(cancellationToken);
            long passed = Math.Min(left, result.Buffer.Length);
            text.AdvanceTo(result.Buffer.GetPosition(passed));
            left -= passed;
        }

        string head = await ImportReader.HeadAsync(text, cancellationToken);
        return CommandNames.Begin(head)
            ? new CommandFile(text, tail.Line, head, skipReport) { Kind = CommandFileKind.AppendOnly, Documents = summary.Documents }
            : throw new RdbFormatException(tail.Offset,
                "unexpected data follows the end of the RDB dump, and that data is not in the append-only file format");
    }
}
