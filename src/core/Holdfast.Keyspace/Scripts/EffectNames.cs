using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Search;

namespace Holdfast.Keyspace;

/// <summary>The names that the effects of scripts lock besides the keys of their operations.</summary>
public static class EffectNames
{
    /// <summary>Gives the listed ranges, and a name for each receipt, so two attempts of a script are never prepared together.</summary>
    public static void Visit<TVisitor>(in ScriptEffects effects, ref TVisitor visitor)
        where TVisitor : INameVisitor
    {
        Span<byte> name = stackalloc byte[2 + (2 * sizeof(ulong))];
        for (ReadOnlySpan<byte> rest = effects.Receipts; ScriptReceipt.TryRead(ref rest, out ScriptReceipt receipt);)
        {
            var writer = new ByteWriter(name);
            writer.Bytes([0xFF, 0xFF]);
            writer.UInt64(receipt.Number.Session);
            writer.UInt64(receipt.Number.Sequence);
            visitor.Visit(name, isWritten: true);
        }

        for (ReadOnlySpan<byte> rest = effects.Listings; ScriptListing.TryRead(ref rest, out ScriptListing listing);)
        {
            visitor.VisitRange(listing.Start, listing.End, isWritten: false);
            if (listing.IsSearch)
            {
                visitor.VisitRange(CatalogRequests.KeyPrefix, CatalogRequests.EndOfKeys, isWritten: false);
            }
        }
    }
}
