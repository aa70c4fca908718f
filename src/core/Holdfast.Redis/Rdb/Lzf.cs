namespace Holdfast.Redis;

/// <summary>Unpacks LZF, in which Redis keeps longer strings: runs of bytes, and references of 3 to 264 bytes to what came before.</summary>
internal static class Lzf
{
    private const int MaxRun = 32;
    private const int LongReference = 7;

    /// <summary>The most bytes that one can stand for.</summary>
    public const int MaxGrowth = 88;

    /// <summary>Unpacks a string of a known length; false when it is another, or the source is wrong.</summary>
    public static bool TryUnpack(ReadOnlySpan<byte> source, Span<byte> output)
    {
        int written = 0;
        while (!source.IsEmpty)
        {
            int control = source[0];
            source = source[1..];
            if (control < MaxRun)
            {
                int run = control + 1;
                if (run > source.Length || run > output.Length - written)
                {
                    return false;
                }

                source[..run].CopyTo(output[written..]);
                source = source[run..];
                written += run;
                continue;
            }

            int length = control >> 5;
            if (source.Length < (length == LongReference ? 2 : 1))
            {
                return false;
            }

            if (length == LongReference)
            {
                length += source[0];
                source = source[1..];
            }

            int from = written - (((control & 31) << 8) | source[0]) - 1;
            source = source[1..];
            length += 2;
            if (from < 0 || length > output.Length - written)
            {
                return false;
            }

            // What is referred to may reach into what it becomes.
            for (int i = 0; i < length; i++)
            {
                output[written++] = output[from++];
            }
        }

        return written == output.Length;
    }
}
