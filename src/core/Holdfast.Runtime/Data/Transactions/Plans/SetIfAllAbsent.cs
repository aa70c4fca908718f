using System.Buffers;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Runtime.Data.Transactions.Plans;

/// <summary>MSETNX: the same command on each key by itself. If one of these steps sets nothing, it is the only step.</summary>
internal sealed class SetIfAllAbsent(byte[][] keys, byte[][] values) : SplitOperation(keys.Length)
{
    private int FirstRefused => Array.FindIndex(
        Results, static result => result is { Failed: true } or { Value: { Kind: ResultKind.Integer, Number: 0 } });

    /// <inheritdoc/>
    public override void WriteItem(IBufferWriter<byte> output) => output.Write(Results[Math.Max(FirstRefused, 0)]!.Encoded);

    /// <inheritdoc/>
    protected override byte[]?[] Derive()
    {
        int refused = FirstRefused;
        var seen = new HashSet<byte[]>(BytesComparer.Instance);
        byte[]?[] steps = new byte[]?[keys.Length];
        for (int i = 0; i < keys.Length; i++)
        {
            // A key that is given again overwrites its first value.
            bool isFirst = seen.Add(keys[i]);
            steps[i] = refused >= 0 && i != refused ? null
                : isFirst ? Call(Function.MSetNx, keys[i], values[i])
                : Encode(new Request { Operation = Operation.Put, Key = keys[i], Value = values[i] });
        }

        return steps;
    }
}
