using System.Buffers;
using Holdfast.Primitives;

namespace Holdfast.Api;

/// <summary>
/// What scripts have read and written in one partition (<see cref="Operation.Effects"/>), read in place. Requests and the log share this
/// form, except that the operations are requests in one and commands in the other (little-endian):
/// <code>
/// receipts u32+bytes, listings u32+bytes, operations
/// </code>
/// </summary>
public ref struct ScriptEffects
{
    /// <summary>The bytes besides the three parts.</summary>
    public const int HeaderBytes = 2 * sizeof(uint);

    /// <summary>A sequence of <see cref="ScriptReceipt"/>.</summary>
    public ReadOnlySpan<byte> Receipts;

    /// <summary>A sequence of <see cref="ScriptListing"/>.</summary>
    public ReadOnlySpan<byte> Listings;

    /// <summary>Checks, puts, deletions, deadlines, edits and copies, in any number. All of them take effect or none.</summary>
    public ReadOnlySpan<byte> Operations;

    /// <summary>Reads one and validates its receipts and listings.</summary>
    public static bool TryRead(ReadOnlySpan<byte> source, out ScriptEffects effects)
    {
        var reader = new ByteReader(source);
        effects = new ScriptEffects { Receipts = reader.Bytes32(), Listings = reader.Bytes32() };
        effects.Operations = reader.Bytes((uint)reader.Remaining);
        ReadOnlySpan<byte> receipts = effects.Receipts;
        ReadOnlySpan<byte> listings = effects.Listings;
        while (ScriptReceipt.TryRead(ref receipts, out _) || ScriptListing.TryRead(ref listings, out _))
        {
            // Each stops in front of the first item that is malformed.
        }

        return !reader.Failed && receipts.IsEmpty && listings.IsEmpty;
    }

    /// <summary>Reads one that was validated before.</summary>
    public static ScriptEffects Read(ReadOnlySpan<byte> source)
    {
        Invariant.Require(TryRead(source, out ScriptEffects effects), "the effects of scripts were validated");
        return effects;
    }

    /// <summary>Encodes it.</summary>
    public readonly void Write(IBufferWriter<byte> output)
    {
        var writer = new ByteWriter(output.GetSpan(HeaderBytes + Receipts.Length + Listings.Length + Operations.Length));
        writer.Bytes32(Receipts);
        writer.Bytes32(Listings);
        writer.Bytes(Operations);
        output.Advance(writer.Written);
    }
}

/// <summary>
/// The reply to a forwarded <see cref="Operation.Script"/>, which the partition keeps for a retry. The effects fail if it has one already.
/// <code>
/// session u64, sequence u64, lowest open u64, reply u32+bytes
/// </code>
/// </summary>
public ref struct ScriptReceipt
{
    /// <summary>The bytes besides the reply.</summary>
    public const int HeaderBytes = (3 * sizeof(ulong)) + sizeof(uint);

    /// <summary>The longest reply. Scripts with longer results run at their caller's node.</summary>
    public const int MaxReplyBytes = 4 << 20;

    /// <summary>The request's number in the session of the node that forwarded it.</summary>
    public SessionNumber Number;

    /// <summary>The payload of its reply.</summary>
    public ReadOnlySpan<byte> Reply;

    /// <summary>Reads the first receipt and moves past it. False at the end, and if the bytes are not a receipt.</summary>
    public static bool TryRead(scoped ref ReadOnlySpan<byte> receipts, out ScriptReceipt receipt)
    {
        var reader = new ByteReader(receipts);
        receipt = new ScriptReceipt { Number = new(reader.UInt64(), reader.UInt64(), reader.UInt64()), Reply = reader.Bytes32() };
        bool isValid = !reader.Failed && receipt.Number.IsValid;
        receipts = isValid ? receipts[^reader.Remaining..] : receipts;
        return isValid;
    }

    /// <summary>Encodes it.</summary>
    public readonly void Write(IBufferWriter<byte> output)
    {
        var writer = new ByteWriter(output.GetSpan(HeaderBytes + Reply.Length));
        writer.UInt64(Number.Session);
        writer.UInt64(Number.Sequence);
        writer.UInt64(Number.LowestOpen);
        writer.Bytes32(Reply);
        output.Advance(writer.Written);
    }
}

/// <summary>
/// A range of keys that a script has listed with KEYS or SCAN. The effects fail if the range holds other names by now.
/// <code>
/// digest u64, from u64, to u64, start u16+bytes, end u16+bytes, and for a search: deadline u64
/// </code>
/// </summary>
public ref struct ScriptListing
{
    /// <summary>The sum of the hashes of the names, under the cluster's seed.</summary>
    public ulong Digest;

    /// <summary>The first cursor of a scan.</summary>
    public ScanCursor From;

    /// <summary>The cursor after a scan; zero if the range is given by names.</summary>
    public ScanCursor To;

    /// <summary>The first name; empty for no bound.</summary>
    public ReadOnlySpan<byte> Start;

    /// <summary>The name after the range; empty for no bound.</summary>
    public ReadOnlySpan<byte> End;

    /// <summary>For a search: when its index first loses a key or field, in ms since the Unix epoch. It fails from then on.</summary>
    public ulong DeadlineMs;

    /// <summary>The length of its encoding.</summary>
    public readonly int EncodedBytes => ((IsSearch ? 4 : 3) * sizeof(ulong)) + (2 * sizeof(ushort)) + Start.Length + End.Length;

    /// <summary>
    /// Whether it stands for a search of the range, which is a prefix. <see cref="From"/> is then one more than the revision that was
    /// searched, and <see cref="Digest"/> is the version of the index catalog. Only the leader can check that revision. It replaces
    /// it with <see cref="Outdated"/> if the range may have changed since.
    /// </summary>
    public readonly bool IsSearch => To == ScanCursor.Zero && From != ScanCursor.Zero;

    /// <summary>See <see cref="IsSearch"/>.</summary>
    public static ScanCursor Outdated => new(ulong.MaxValue);

    /// <summary>Reads the first listing and moves past it. False at the end, and if the bytes are not a listing.</summary>
    public static bool TryRead(scoped ref ReadOnlySpan<byte> listings, out ScriptListing listing)
    {
        var reader = new ByteReader(listings);
        listing = new ScriptListing
        {
            Digest = reader.UInt64(),
            From = new ScanCursor(reader.UInt64()),
            To = new ScanCursor(reader.UInt64()),
            Start = reader.Bytes16(),
            End = reader.Bytes16(),
        };
        listing.DeadlineMs = listing.IsSearch ? reader.UInt64() : 0;
        listings = reader.Failed ? listings : listings[^reader.Remaining..];
        return !reader.Failed;
    }

    /// <summary>Encodes it.</summary>
    public readonly void Write(IBufferWriter<byte> output)
    {
        var writer = new ByteWriter(output.GetSpan(EncodedBytes));
        writer.UInt64(Digest);
        writer.UInt64(From.Value);
        writer.UInt64(To.Value);
        writer.Bytes16(Start);
        writer.Bytes16(End);
        if (IsSearch)
        {
            writer.UInt64(DeadlineMs);
        }

        output.Advance(writer.Written);
    }
}
