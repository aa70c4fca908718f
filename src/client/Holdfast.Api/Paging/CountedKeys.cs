using Holdfast.Primitives;

namespace Holdfast.Api;

/// <summary>
/// Which keys a <see cref="Operation.CountRange"/> counts, read in place: those before an end that match one of some patterns. Each is its length, as a varint, and so
/// many bytes: the end first (empty: to the last key), then the patterns (none: all keys match).
/// </summary>
public readonly ref struct CountedKeys
{
    /// <summary>The most bytes that it may have: a step goes through all patterns for each key.</summary>
    public const int MaxBytes = 64 * 1024;

    private readonly ReadOnlySpan<byte> _patterns;

    private CountedKeys(ReadOnlySpan<byte> end, ReadOnlySpan<byte> patterns, int count)
    {
        End = end;
        _patterns = patterns;
        PatternCount = count;
    }

    /// <summary>The first key that isn't counted any more; empty when there is none.</summary>
    public ReadOnlySpan<byte> End { get; }

    /// <summary>How many patterns there are.</summary>
    public int PatternCount { get; }

    /// <summary>The patterns (<see cref="GlobPattern"/>).</summary>
    public ArgumentReader Patterns => new(_patterns, PatternCount);

    /// <summary>Encodes an end and patterns.</summary>
    public static byte[] Write(ReadOnlySpan<byte> end, params ReadOnlySpan<byte[]> patterns)
    {
        int size = CallBodyWriter.SizeOf(end);
        foreach (byte[] pattern in patterns)
        {
            size += CallBodyWriter.SizeOf(pattern);
        }

        byte[] output = new byte[size];
        var writer = new ByteWriter(output);
        writer.Varint((uint)end.Length);
        writer.Bytes(end);
        foreach (byte[] pattern in patterns)
        {
            writer.Varint((uint)pattern.Length);
            writer.Bytes(pattern);
        }

        return output;
    }

    /// <summary>Reads what <see cref="Write"/> wrote; false when the bytes are something else.</summary>
    public static bool TryRead(ReadOnlySpan<byte> source, out CountedKeys keys)
    {
        var reader = new ByteReader(source);
        ReadOnlySpan<byte> end = reader.Bytes(reader.Varint());
        ReadOnlySpan<byte> patterns = source[^reader.Remaining..];
        int count = 0;
        for (; !reader.Failed && !reader.IsAtEnd; count++)
        {
            reader.Bytes(reader.Varint());
        }

        bool valid = !reader.Failed && source.Length <= MaxBytes && end.Length <= Limits.MaxKeyBytes;
        keys = valid ? new CountedKeys(end, patterns, count) : default;
        return valid;
    }

    /// <summary>Whether a key before the end counts.</summary>
    public bool Match(ReadOnlySpan<byte> key)
    {
        ArgumentReader patterns = Patterns;
        while (patterns.Left > 0)
        {
            if (GlobPattern.Matches(patterns.Next(), key))
            {
                return true;
            }
        }

        return PatternCount == 0;
    }
}
