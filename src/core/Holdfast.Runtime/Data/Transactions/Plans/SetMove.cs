using System.Buffers;
using Holdfast.Api;

namespace Holdfast.Runtime.Data.Transactions.Plans;

/// <summary>SMOVE: a removal from the source, and an addition to the destination if the source had the member.</summary>
internal sealed class SetMove(byte[] source, byte[] destination, byte[] member) : SplitOperation(steps: 2)
{
    // As in Redis, the destination's type matters if the source exists, even without the member.
    private bool HasSource => Results[0] is null or { Found: true, Failed: false };

    private bool IsRejected => HasSource && Results[1] is { Failed: true };

    /// <inheritdoc/>
    public override void WriteItem(IBufferWriter<byte> output) => output.Write(Results[IsRejected ? 1 : 0]!.Encoded);

    /// <inheritdoc/>
    protected override void Guess(LocalReads reads) => Results[0] = reads.Query(Call(Function.SIsMember, source, member));

    /// <inheritdoc/>
    protected override byte[]?[] Derive() =>
    [
        Call(IsRejected ? Function.SIsMember : Function.SRem, source, member),
        !HasSource ? null
            : Results[0] is { Value.Number: 0 } ? Call(Function.SCard, destination)
            : Call(Function.SAdd, destination, member),
    ];
}
