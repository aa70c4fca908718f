using System.Buffers;
using System.Text;
using Holdfast.Api;

namespace Holdfast.Runtime.Data.Transactions.Plans;

/// <summary>LMOVE: a pop from the source, and a push of that element to the destination.</summary>
internal sealed class ListMove(byte[] source, byte[] destination, bool takesFirst, bool putsFirst) : SplitOperation(steps: 2)
{
    private bool HasElement => Results[0] is { Value.Kind: ResultKind.Bytes };

    private bool IsRejected => HasElement && Results[1] is { Failed: true };

    /// <summary>Splits LMOVE with its two directions as the client wrote them.</summary>
    public static SplitOperation Of(byte[] source, byte[] destination, byte[] from, byte[] to)
    {
        // LMPOP reports an invalid direction with the same error.
        return Array.Find([from, to], end => !IsLeft(end) && !Ascii.EqualsIgnoreCase(end, "right"u8)) is { } invalid
            ? new FirstPop(Function.LMPop, [source], [invalid])
            : new ListMove(source, destination, IsLeft(from), IsLeft(to));
    }

    /// <inheritdoc/>
    public override void WriteItem(IBufferWriter<byte> output) => output.Write(Results[IsRejected ? 1 : 0]!.Encoded);

    /// <inheritdoc/>
    protected override void Guess(LocalReads reads) => Results[0] = reads.Query(Peek());

    /// <inheritdoc/>
    protected override byte[]?[] Derive() =>
    [
        IsRejected ? Peek() : Call(takesFirst ? Function.LPop : Function.RPop, source),
        HasElement ? Call(putsFirst ? Function.LPush : Function.RPush, destination, Results[0]!.Value.Bytes.ToArray()) : null,
    ];

    private static bool IsLeft(byte[] end) => Ascii.EqualsIgnoreCase(end, "left"u8);

    private byte[] Peek() => Call(Function.LIndex, source, (takesFirst ? "0"u8 : "-1"u8).ToArray());
}
