using Holdfast.Primitives;

namespace Holdfast.Keyspace.Tests.Hashing;

public sealed class VectorSumTests
{
    [Theory]
    [InlineData(0)]
    [InlineData(StateSum.PieceSize)]
    public void A_long_value_has_the_sum_of_its_single_pieces(int from)
    {
        var random = new SeededRandom(1);
        for (int length = VectorSum.Bytes - 1; length < 4 * VectorSum.Bytes; length++)
        {
            // Bytes of all ones cause the most carries.
            bool isRandom = length % 2 == 0;
            byte[] value = [.. Enumerable.Range(0, length).Select(_ => isRandom ? (byte)random.NextUInt64() : byte.MaxValue)];
            ulong keyHash = isRandom ? random.NextUInt64() : 0;
            ulong expected = 0;
            for (int start = from; start < length; start += StateSum.PieceSize)
            {
                expected += StateSum.OfValue(keyHash, value.AsSpan(0, Math.Min(length, start + StateSum.PieceSize)), start);
            }

            Assert.Equal(expected, StateSum.OfValue(keyHash, value, from));
        }
    }
}
