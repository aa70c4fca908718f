using System.Buffers;
using System.Buffers.Binary;
using Holdfast.Primitives;

namespace Holdfast.Api;

/// <summary>
/// A follower's statement that it was in a term when it forwarded a read. The leader counts it like the reply to a heartbeat
/// (docs/adr/0067). It exists only in the encoded request, so that it can't be copied into a request for another partition.
/// </summary>
public readonly record struct ReadWitness(ReplicaId Follower, Term Term)
{
    private const int FieldBytes = RequestExtension.FieldHeaderBytes + (2 * sizeof(ulong));

    /// <summary>Whether an encoded read can take a witness: it has no other fields, and is far from the size limit.</summary>
    public static bool Fits(ReadOnlySpan<byte> encoded) => encoded.Length <= ushort.MaxValue && Request.ExtensionOf(encoded).IsEmpty;

    /// <summary>Reads the witness of an encoded request; false if it has none.</summary>
    public static bool TryRead(ReadOnlySpan<byte> encoded, out ReadWitness witness)
    {
        ReadOnlySpan<byte> fields = Request.ExtensionOf(encoded);
        if (fields is not [RequestExtension.WitnessType, 2 * sizeof(ulong), 0, ..] || fields.Length != FieldBytes)
        {
            witness = default;
            return false;
        }

        ReadOnlySpan<byte> field = fields[RequestExtension.FieldHeaderBytes..];
        witness = new ReadWitness(
            new ReplicaId(BinaryPrimitives.ReadUInt64LittleEndian(field)), new Term(BinaryPrimitives.ReadUInt64LittleEndian(field[8..])));
        return true;
    }

    /// <summary>As <c>Request.Forward</c>, for a read that <see cref="Fits"/>. Adds this witness to it.</summary>
    public void Forward(ReadOnlySpan<byte> encoded, ulong id, uint timeoutMs, IBufferWriter<byte> output)
    {
        Span<byte> span = Request.CopyWithRoom(encoded, id, timeoutMs, FieldBytes, output);
        Span<byte> fields = span[Request.HeaderBytes..];
        Span<byte> field = RequestExtension.Field(ref fields, RequestExtension.WitnessType, 2 * sizeof(ulong));
        BinaryPrimitives.WriteUInt64LittleEndian(field, Follower.Value);
        BinaryPrimitives.WriteUInt64LittleEndian(field[8..], Term.Value);
        output.Advance(span.Length);
    }
}
