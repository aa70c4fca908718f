using System.Text;
using Holdfast.Primitives;

namespace Holdfast.Search;

/// <summary>The state of an index in one partition.</summary>
public sealed record IndexStatus
{
    /// <summary>The keys that queries can find.</summary>
    public long Keys { get; init; }

    /// <summary>The keys that have an invalid value, or exceed a limit.</summary>
    public long InvalidKeys { get; init; }

    /// <summary>The terms and vectors of all keys.</summary>
    public long Records { get; init; }

    public long Bytes { get; init; }

    /// <summary>The finished part of the build, from 0 to 1.</summary>
    public double Progress { get; init; }

    /// <summary>Why the index could not be built; otherwise empty.</summary>
    public string Failure { get; init; } = "";

    public string LastError { get; init; } = "";

    public byte[] LastErrorKey { get; init; } = [];

    /// <summary>The part of <see cref="Bytes"/> in the codes and graphs of vectors.</summary>
    public long VectorBytes { get; init; }

    /// <inheritdoc cref="IndexVectors.GraphVectors"/>
    public long GraphVectors { get; init; }

    /// <inheritdoc cref="IndexVectors.WaitingVectors"/>
    public long WaitingVectors { get; init; }

    public static IndexStatus Read(ReadOnlySpan<byte> encoded)
    {
        var reader = new ByteReader(encoded);
        return new IndexStatus
        {
            Keys = (long)reader.Varint(),
            InvalidKeys = (long)reader.Varint(),
            Records = (long)reader.Varint(),
            Bytes = (long)reader.Varint(),
            Progress = BitConverter.UInt64BitsToDouble(reader.UInt64()),
            Failure = Encoding.UTF8.GetString(ByteBuffer.ReadCounted(ref reader)),
            LastError = Encoding.UTF8.GetString(ByteBuffer.ReadCounted(ref reader)),
            LastErrorKey = ByteBuffer.ReadCounted(ref reader).ToArray(),

            // The status of an older node ends here, so these read as zero.
            VectorBytes = (long)reader.Varint(),
            GraphVectors = (long)reader.Varint(),
            WaitingVectors = (long)reader.Varint(),
        };
    }

    public ArraySegment<byte> Encode()
    {
        var output = new ByteBuffer();
        Array.ForEach([Keys, InvalidKeys, Records, Bytes], output.AddVarint);
        output.AddDouble(Progress);
        output.AddCounted(Encoding.UTF8.GetBytes(Failure));
        output.AddCounted(Encoding.UTF8.GetBytes(LastError));
        output.AddCounted(LastErrorKey);
        Array.ForEach([VectorBytes, GraphVectors, WaitingVectors], output.AddVarint);
        return output.Segment;
    }
}
