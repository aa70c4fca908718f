using System.Buffers;
using Holdfast.Api;

namespace Holdfast.Runtime.Data.Transactions.Plans;

/// <summary>LMPOP or ZMPOP: the same pop on each key by itself, up to the first key that exists.</summary>
internal sealed class FirstPop(Function function, byte[][] keys, byte[][] options) : SplitOperation(keys.Length)
{
    // The first key that is not known to be absent, or else the last one.
    private int Chosen => Array.FindIndex(Results, result => !IsAbsent(result)) is >= 0 and var first ? first : keys.Length - 1;

    /// <inheritdoc/>
    public override void WriteItem(IBufferWriter<byte> output) => output.Write(Results[Chosen]!.Encoded);

    /// <inheritdoc/>
    protected override void Guess(LocalReads reads)
    {
        for (int i = 0; i < keys.Length && (i == 0 || IsAbsent(Results[i - 1])); i++)
        {
            Results[i] = reads.Query(Count(i));
        }
    }

    /// <inheritdoc/>
    protected override byte[]?[] Derive()
    {
        int chosen = Chosen;
        byte[]?[] steps = new byte[]?[keys.Length];
        for (int i = 0; i < keys.Length; i++)
        {
            // While the chosen key is unknown, the later keys are counted too, so that the next round is the last.
            steps[i] = i <= chosen ? Call(function, [keys[i], .. options]) : Results[chosen] is null ? Count(i) : null;
        }

        return steps;
    }

    private static bool IsAbsent(StepResult? result) => result is { Found: false, Failed: false };

    private byte[] Count(int key) => Call(function == Function.LMPop ? Function.LLen : Function.ZCard, keys[key]);
}
