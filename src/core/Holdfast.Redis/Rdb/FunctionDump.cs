using System.Buffers;
using Holdfast.Api;

namespace Holdfast.Redis;

/// <summary>What FUNCTION DUMP gives and FUNCTION RESTORE takes: libraries as RDB files have them, with the end of a <see cref="DumpPayload"/>.</summary>
public static class FunctionDump
{
    /// <summary>Stands before each library.</summary>
    private const byte Library = 245;

    /// <summary>Makes one.</summary>
    public static ReadOnlySpan<byte> Write(IEnumerable<ReadOnlyMemory<byte>> texts)
    {
        var output = new ArrayBufferWriter<byte>();
        foreach (ReadOnlyMemory<byte> text in texts)
        {
            output.Write([Library]);
            RdbValueWriter.WriteString(text.Span, output);
        }

        return DumpPayload.End(output);
    }

    /// <summary>Reads one.</summary>
    public static RdbStatus Read(ReadOnlySpan<byte> payload, out IReadOnlyList<byte[]> texts)
    {
        List<byte[]> read = [];
        texts = read;
        if (!DumpPayload.TryTakeEnd(ref payload, out _))
        {
            return RdbStatus.Unsound;
        }

        var reader = new RdbReader(payload, FunctionLibraries.MaxBytes);
        while (!reader.IsAtEnd)
        {
            if (reader.Byte() != Library)
            {
                return RdbStatus.Unknown;
            }

            byte[] text = reader.String().ToArray();
            if (reader.Failed)
            {
                return reader.IsTooLarge ? RdbStatus.TooLarge : RdbStatus.Broken;
            }

            read.Add(text);
        }

        return RdbStatus.Done;
    }
}
