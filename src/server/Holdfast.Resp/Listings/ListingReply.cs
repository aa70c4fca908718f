using Holdfast.Redis;
using Holdfast.Resp.Protocol;

namespace Holdfast.Resp.Listings;

/// <summary>Writes the result of a <see cref="ListingQuery"/> as the reply to its command.</summary>
/// <param name="Kind">The command.</param>
/// <param name="Cursors">Formats the cursor of SCAN.</param>
internal readonly record struct ListingReply(ListingKind Kind, CursorText Cursors = default)
{
    /// <summary>Writes the reply from the number and the payload of the result.</summary>
    public void Write(RespWriter writer, long number, ReadOnlySpan<byte> names)
    {
        switch (Kind)
        {
            case ListingKind.Count:
                writer.Integer(number);
                break;
            case ListingKind.Random when ListedNames.TryRead(ref names, out ReadOnlySpan<byte> name):
                writer.Bulk(name);
                break;
            case ListingKind.Random:
                writer.Null();
                break;
            case ListingKind.Scan:
                writer.Array(2);
                writer.Bulk(Cursors.Format(number));
                WriteNames(writer, names);
                break;
            default:
                WriteNames(writer, names);
                break;
        }
    }

    /// <summary>Writes the names in several payloads of <see cref="ListedNames"/>, without a header. None may be empty or change.</summary>
    public static void WritePages(RespWriter writer, ReadOnlyMemory<byte>[] pages)
    {
        if (!writer.TryWriteLater(pages.Sum(static page => page.Length), parts => EncodeInParts(pages, parts)))
        {
            foreach (ReadOnlyMemory<byte> page in pages)
            {
                WriteEach(writer, page.Span);
            }
        }
    }

    private static void WriteNames(RespWriter writer, ReadOnlySpan<byte> names)
    {
        int count = 0;
        for (ReadOnlySpan<byte> rest = names; ListedNames.TryRead(ref rest, out _);)
        {
            count++;
        }

        writer.Array(count);
        if (!writer.TryWriteLater(names, static (shared, parts) => EncodeInParts([shared], parts)))
        {
            WriteEach(writer, names);
        }
    }

    private static void WriteEach(RespWriter writer, ReadOnlySpan<byte> names)
    {
        while (ListedNames.TryRead(ref names, out ReadOnlySpan<byte> name))
        {
            writer.Bulk(name);
        }
    }

    private static IEnumerable<ReadOnlyMemory<byte>> EncodeInParts(ReadOnlyMemory<byte>[] pages, ReplyParts parts)
    {
        for (int i = 0; i < pages.Length; i++)
        {
            for (ReadOnlyMemory<byte> rest = pages[i]; !rest.IsEmpty;)
            {
                rest = rest[^FillPart(rest.Span, parts)..];
                if (parts.IsFull || (rest.IsEmpty && i == pages.Length - 1))
                {
                    foreach (ReadOnlyMemory<byte> part in parts.End(longString: default))
                    {
                        yield return part;
                    }
                }
            }
        }
    }

    // Returns the length of the names that are left.
    private static int FillPart(ReadOnlySpan<byte> names, ReplyParts parts)
    {
        while (!parts.IsFull && ListedNames.TryRead(ref names, out ReadOnlySpan<byte> name))
        {
            parts.Writer.Bulk(name);
        }

        return names.Length;
    }
}
