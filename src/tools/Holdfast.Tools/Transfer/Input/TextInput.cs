using System.IO.Compression;
using System.IO.Pipelines;
using System.Text;
using Holdfast.Primitives;

namespace Holdfast.Transfer.Input;

/// <summary>Opens input as UTF-8 without a byte order mark.</summary>
internal static class TextInput
{
    private const int StartBytes = 16;
    private const int LongestMarkBytes = 4;

    private static readonly UTF8Encoding Plain = new(encoderShouldEmitUTF8Identifier: false);

    private static readonly (byte[] Start, string Name, string Advice)[] Foreign =
    [
        ([0x50, 0x4B, 0x03, 0x04], "a ZIP archive or an Excel workbook", "unpack the archive, or save the workbook as CSV UTF-8"),
        ([0xD0, 0xCF, 0x11, 0xE0], "an old Excel workbook", "save the sheet as CSV UTF-8"),
        ([0xFD, 0x37, 0x7A, 0x58], "compressed by xz", "unpack it first: xz -d"),
        ([0x28, 0xB5, 0x2F, 0xFD], "compressed by zstd", "unpack it first: zstd -d"),
        ([0x42, 0x5A, 0x68], "compressed by bzip2", "unpack it first: bzip2 -d"),
        ("REDIS0"u8.ToArray(), "a Redis dump (RDB)", "only 'holdfast import' reads RDB dumps"),
        ("SQLite format"u8.ToArray(), "an SQLite database", "export the table as CSV or JSON"),
        ("PAR1"u8.ToArray(), "a Parquet file", "export it as CSV or JSON"),
        ("<?xml"u8.ToArray(), "XML", "save it as CSV or JSON"),
        ("<!"u8.ToArray(), "a web page", "check whether the download returned an error or a login page, and save the data as CSV or JSON"),
        ("```"u8.ToArray(), "wrapped in Markdown code fences (```)", "remove the opening and closing ``` lines"),
    ];

    /// <summary>What a stream holds, without gzip around it, and its first bytes, which stay unread.</summary>
    public static async Task<(PipeReader Content, byte[] Start)> UnpackAsync(Stream input, CancellationToken cancellationToken)
    {
        PipeReader reader = Over(input);
        byte[] start = await StartAsync(reader, LongestMarkBytes, cancellationToken);
        if (start is [0x1F, 0x8B, ..])
        {
            reader = Over(new GZipStream(reader.AsStream(), CompressionMode.Decompress));
            start = await StartAsync(reader, LongestMarkBytes, cancellationToken);
        }

        return (reader, start);
    }

    /// <summary>The text of what was unpacked.</summary>
    /// <param name="reader">It.</param>
    /// <param name="start">Its first bytes.</param>
    /// <param name="declared">What they are encoded in when nothing in them tells; null for UTF-8.</param>
    /// <param name="cancellationToken">Ends the wait for more.</param>
    /// <exception cref="FormatException">It is no text; the message says what it is.</exception>
    public static async Task<PipeReader> OpenAsync(PipeReader reader, byte[] start, Encoding? declared, CancellationToken cancellationToken)
    {
        foreach ((byte[] magic, string name, string advice) in Foreign)
        {
            if (start.AsSpan().StartsWith(magic))
            {
                throw new FormatException($"the file is {name}; {advice}");
            }
        }

        return await DecodeAsync(reader, declared, cancellationToken);
    }

    /// <summary>Skips the byte order mark, and converts other encodings. UTF-8 is not validated, since commands may be binary.</summary>
    /// <exception cref="InvalidTextException">The text is not valid in its encoding. Later reads can throw this too.</exception>
    public static Task<PipeReader> DecodeAsync(Stream input, CancellationToken cancellationToken) =>
        DecodeAsync(Over(input), declared: null, cancellationToken);

    /// <summary>Reads UTF-8 as characters. A read throws <see cref="InvalidTextException"/> at invalid bytes.</summary>
    public static StreamReader StrictReader(PipeReader utf8) =>
        new(new DecodedStream(utf8.AsStream(), StrictEncoding.Utf8), Plain, detectEncodingFromByteOrderMarks: false, bufferSize: 16 * 1024);

    private static async Task<PipeReader> DecodeAsync(PipeReader reader, Encoding? declared, CancellationToken cancellationToken)
    {
        // A short first line of ASCII must not wait for more input.
        byte[] start = await StartAsync(reader, 2, cancellationToken);
        start = start is [> 0 and < 0x80, ..] ? start : await StartAsync(reader, LongestMarkBytes, cancellationToken);
        (Encoding encoding, int mark) = StrictEncoding.Of(start, declared);
        if (mark == 0 && declared is null && start is [0, ..] or [_, 0, ..])
        {
            throw new InvalidTextException(1, "the text has zero bytes, like UTF-16 without a byte order mark", "utf-16");
        }

        ReadResult marked = await reader.ReadAsync(cancellationToken);
        reader.AdvanceTo(marked.Buffer.GetPosition(mark));
        return encoding is UTF8Encoding ? reader : Over(new DecodedStream(reader.AsStream(), encoding));
    }

    private static PipeReader Over(Stream stream) => PipeReader.Create(stream, new StreamPipeReaderOptions(bufferSize: 64 * 1024, leaveOpen: true));

    /// <summary>The first bytes, which stay unread.</summary>
    private static async Task<byte[]> StartAsync(PipeReader reader, int minBytes, CancellationToken cancellationToken)
    {
        ReadResult result = await reader.ReadAtLeastAsync(minBytes, cancellationToken);
        byte[] start = System.Buffers.BuffersExtensions.ToArray(result.Buffer.Slice(0, Math.Min(StartBytes, result.Buffer.Length)));
        reader.AdvanceTo(result.Buffer.Start);
        return start;
    }
}
