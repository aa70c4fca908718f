using System.Buffers;

namespace Holdfast.Api;

/// <summary>What a step of counting found, as a reply to <see cref="Operation.CountRange"/> carries it.</summary>
/// <param name="Keys">How many keys.</param>
/// <param name="Bytes">The bytes of their values.</param>
/// <param name="Expiring">How many of them expire.</param>
/// <param name="Next">The first key that was not looked at; empty when none is left.</param>
/// <param name="HasNext">Whether that key counts, and only the step's limit kept it out.</param>
public readonly record struct KeyTally(long Keys, long Bytes, long Expiring, byte[] Next, bool HasNext)
{
    /// <summary>Encodes it as a result.</summary>
    public void Write(IBufferWriter<byte> output)
    {
        var result = new ResultWriter(output);
        result.Integer(Keys);
        result.Integer(Bytes);
        result.Integer(Expiring);
        result.Bytes(Next);
        result.Integer(HasNext ? 1 : 0);
    }

    /// <summary>Reads what <see cref="Write"/> wrote; false when the bytes are something else.</summary>
    public static bool TryRead(ReadOnlySpan<byte> source, out KeyTally count)
    {
        var reader = new ResultReader(source);
        bool whole = reader.TryRead(out ResultNode keys) & reader.TryRead(out ResultNode bytes) & reader.TryRead(out ResultNode expiring)
            & reader.TryRead(out ResultNode next) & reader.TryRead(out ResultNode hasNext);
        count = new KeyTally(keys.Number, bytes.Number, expiring.Number, next.Bytes.ToArray(), hasNext.Number != 0);
        return whole;
    }
}
