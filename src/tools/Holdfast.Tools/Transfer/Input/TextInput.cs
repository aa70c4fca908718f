using System.IO.Compression;
using System.IO.Pipelines;
using System.Text;

namespace Holdfast.Transfer.Input;

/// <summary>
/// Text as people save it, as UTF-8 without a byte-order mark: gzip is unpacked, UTF-16 and UTF-32 are known by their mark or by the
/// zeros of their first character.
/// </summary>
internal static class TextInput
{
    private const int StartBytes = 16;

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

    /// <summary>The text of a stream, which is read as the text is.</summary>
    /// <param name="input">The bytes.</param>
    /// <param name="declared">What they are encoded in when nothing in them tells; null for UTF-8.</param>
    /// <param name="cancellationToken">Ends the wait for the first bytes.</param>
    /// <exception cref="FormatException">It is no text; the message says what it is.</exception>
    public static async Task<PipeReader> OpenAsync(Stream input, Encoding? declared, CancellationToken cancellationToken)
    {
        (PipeReader reader, byte[] start) = await UnpackAsync(input, cancellationToken);
        return await OpenAsync(reader, start, declared, cancellationToken);
    }

    /// <summary>What a stream holds, without gzip around it, and its first bytes, which stay unread.</summary>
    public static async Task<(PipeReader Content, byte[] Start)> UnpackAsync(Stream input, CancellationToken cancellationToken)
    {
        PipeReader reader = Over(input);
        byte[] start = await StartAsync(reader, cancellationToken);
        if (start is [0x1F, 0x8B, ..])
        {
            reader = Over(new GZipStream(reader.AsStream(), CompressionMode.Decompress));
            start = await StartAsync(reader, cancellationToken);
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

        (Encoding? encoding, int mark) = EncodingOf(start);
        ReadResult marked = await reader.ReadAsync(cancellationToken);
        reader.AdvanceTo(marked.Buffer.GetPosition(mark));
        return (encoding ?? declared) is null or UTF8Encoding
            ? reader
            : Over(Encoding.CreateTranscodingStream(reader.AsStream(), Strict(encoding ?? declared!), Plain));
    }

    /// <summary>The encoding, null for UTF-8 or none that shows, and the length of its mark.</summary>
    private static (Encoding? Encoding, int Mark) EncodingOf(ReadOnlySpan<byte> start) => start switch
    {
        [0xEF, 0xBB, 0xBF, ..] => (Encoding.UTF8, 3),
        [0xFF, 0xFE, 0, 0, ..] => (Encoding.UTF32, 4),
        [0, 0, 0xFE, 0xFF, ..] => (new UTF32Encoding(bigEndian: true, byteOrderMark: false), 4),
        [0xFF, 0xFE, ..] => (Encoding.Unicode, 2),
        [0xFE, 0xFF, ..] => (Encoding.BigEndianUnicode, 2),
        [not 0, 0, 0, 0, ..] => (Encoding.UTF32, 0),
        [0, 0, 0, not 0, ..] => (new UTF32Encoding(bigEndian: true, byteOrderMark: false), 0),
        [not 0, 0, ..] => (Encoding.Unicode, 0),
        [0, not 0, ..] => (Encoding.BigEndianUnicode, 0),
        _ => (null, 0),
    };

    /// <summary>The same, but bytes that are no text of it are an error instead of a question mark.</summary>
    private static Encoding Strict(Encoding encoding)
    {
        var strict = (Encoding)encoding.Clone();
        strict.DecoderFallback = DecoderFallback.ExceptionFallback;
        return strict;
    }

    private static PipeReader Over(Stream stream) => PipeReader.Create(stream, new StreamPipeReaderOptions(bufferSize: 64 * 1024, leaveOpen: true));

    /// <summary>The first bytes, which stay unread.</summary>
    private static async Task<byte[]> StartAsync(PipeReader reader, CancellationToken cancellationToken)
    {
        ReadResult result = await reader.ReadAtLeastAsync(4, cancellationToken);
        byte[] start = System.Buffers.BuffersExtensions.ToArray(result.Buffer.Slice(0, Math.Min(StartBytes, result.Buffer.Length)));
        reader.AdvanceTo(result.Buffer.Start);
        return start;
    }
}
