using System.Buffers;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Runtime.Data.Transactions.Plans;

/// <summary>MSETNX: the same command on each key by itself. If one of these steps sets nothing, it is the only step.</summary>
internal sealed class SetIfAllAbsent(KeyValuePair<byte[], byte[]>[] pairs) : SplitOperation(pairs.Length)
{
    private int FirstRefused => Array.FindIndex(Results, static result => result is { Failed: true } or { Value.Number: 0 });

    /// <summary>Splits MSETNX. A key that is given twice gets its last value.</summary>
    public static SetIfAllAbsent Of(byte[][] keys, byte[][] values)
    {
        var pairs = new OrderedDictionary<byte[], byte[]>(BytesComparer.Instance);
        for (int i = 0; i < keys.Length; i++)
        {
            pairs[keys[i]] = values[i];
        }

        return new SetIfAllAbsent([.. pairs]);
    }

    /// <inheritdoc/>
    public override void WriteItem(IBufferWriter<byte> output) => output.Write(Results[Math.Max(FirstRefused, 0)]!.Encoded);

    /// <inheritdoc/>
    protected override byte[]?[] Derive()
    {
        int refused = FirstRefused;
        return [.. pairs.Select((pair, i) => refused < 0 || i == refused ? Call(Function.MSetNx, pair.Key, pair.Value) : null)];
    }
}
