using Holdfast.Redis;
using Holdfast.Resp.Protocol;

namespace Holdfast.Resp.Pending;

/// <summary>Writes the result of a <see cref="ListingQuery"/> as the reply to its command.</summary>
/// <param name="Kind">The command.</param>
/// <param name="Cursors">Formats the cursor of SCAN.</param>
/// <param name="From">The position at which SCAN has started.</param>
internal readonly record struct ListingReply(ListingKind Kind, CursorText Cursors = default, long From = 0)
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
                writer.Bulk(Cursors.Format(From, number));
                WriteNames(writer, names);
                break;
            default:
                WriteNames(writer, names);
                break;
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
        while (ListedNames.TryRead(ref names, out ReadOnlySpan<byte> name))
        {
            writer.Bulk(name);
        }
    }
}
