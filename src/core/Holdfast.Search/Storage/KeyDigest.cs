using System.Runtime.InteropServices;

namespace Holdfast.Search;

/// <summary>Hashes all that an index reads of a key. That is much cheaper than analyzing it, and shows whether a change matters.</summary>
internal static class KeyDigest
{
    /// <summary>It matches no key.</summary>
    public const ulong Unknown = 0;

    public static ulong Of(IndexDefinition definition, IStoredValue stored, IIndexHost host, long maxBytes)
    {
        var reader = new FieldReader(stored, host, maxBytes);
        ulong digest = stored.NextDeadlineMs;
        try
        {
            foreach (FieldSource source in definition.IndexedSources)
            {
                host.Meter(IndexLayout.LookupSteps / 2);
                digest = Add(host, digest, source, ref reader);
            }

            return digest;
        }
        catch (FormatException)
        {
            // The analysis reports the limit.
            return Unknown;
        }
    }

    private static ulong Add(IIndexHost host, ulong digest, FieldSource source, ref FieldReader reader)
    {
        if (source.Path is null)
        {
            return reader.Stored.TryGetField(source.Identifier, out ReadOnlySpan<byte> value)
                ? Add(host, digest, value)
                : Add(host, digest, number: 0);
        }

        List<byte[]> matches = reader.Document.Select(source.Path);
        foreach (byte[] match in matches)
        {
            digest = Add(host, digest, match);
        }

        return Add(host, digest, (ulong)matches.Count);
    }

    private static ulong Add(IIndexHost host, ulong digest, ReadOnlySpan<byte> value)
    {
        host.Meter(2 + (value.Length / (IndexLayout.BytesPerStep / 2)));
        return Add(host, digest, host.HashOf(value));
    }

    private static ulong Add(IIndexHost host, ulong digest, ulong number) => host.HashOf(MemoryMarshal.AsBytes([digest, number]));
}
