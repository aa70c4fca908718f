using System.IO.Pipelines;
using System.Runtime.CompilerServices;
using System.Text;

namespace Holdfast.Cli.Shell;

/// <summary>Splits a piped script into lines. Their bytes stay as they are, unless a byte order mark declares UTF-16 or UTF-32.</summary>
internal static class ScriptLines
{
    /// <summary>Returns each line as soon as it has arrived.</summary>
    public static async IAsyncEnumerable<byte[]> ReadAsync(Stream input, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var pipe = PipeReader.Create(input, new StreamPipeReaderOptions(leaveOpen: true));
        ReadResult start = await pipe.ReadAsync(cancellationToken);

        // The reader must not act on a UTF-8 mark, because it would then replace the bytes that are not UTF-8. Latin-1 preserves them.
        bool mayBeWide = start.Buffer.FirstSpan is [0xFF or 0xFE or 0, ..];
        pipe.AdvanceTo(start.Buffer.Start);
        using var reader = new StreamReader(pipe.AsStream(), Encoding.Latin1, detectEncodingFromByteOrderMarks: mayBeWide);
        while (await reader.ReadLineAsync(cancellationToken) is { } text)
        {
            byte[] line = (reader.CurrentEncoding.Equals(Encoding.Latin1) ? Encoding.Latin1 : Encoding.UTF8).GetBytes(text);

            // Concatenated files can have a mark on any line.
            yield return line.AsSpan().StartsWith(Encoding.UTF8.Preamble) ? line[Encoding.UTF8.Preamble.Length..] : line;
        }
    }
}
