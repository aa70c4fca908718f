using System.Buffers;
using Holdfast.Api;

namespace Holdfast.Runtime.Data.Transactions.Plans;

/// <summary>XREAD or XREADGROUP: a read of each stream by itself. If one stream fails, none delivers entries.</summary>
/// <param name="function">Which of the two.</param>
/// <param name="keys">The streams.</param>
/// <param name="options">The arguments before the IDs. For XREADGROUP the first is the group.</param>
/// <param name="ids">For each stream, the ID after which it is read.</param>
internal sealed class StreamsRead(Function function, byte[][] keys, byte[][] options, byte[][] ids) : SplitOperation(keys.Length)
{
    private int FirstFailed => Array.FindIndex(Results, result => result is { Failed: true });

    /// <summary>Splits a call; null if its arguments are not those of a read that does not wait.</summary>
    public static StreamsRead? TryCreate(Function function, byte[][] keys, byte[][] others)
    {
        int options = function == Function.XRead ? 2 : 4;
        return others.Length == options + keys.Length && others[options - 1] is [var flags, ..]
            && (flags & (byte)StreamReadOptions.HasWaited) == 0
            ? new StreamsRead(function, keys, others[..options], others[options..])
            : null;
    }

    /// <inheritdoc/>
    public override void WriteItem(IBufferWriter<byte> output)
    {
        StepResult?[] served = Array.FindAll(Results, result => result is { Value.Kind: ResultKind.Array });
        if (FirstFailed >= 0 || served.Length == 0)
        {
            output.Write(Results[Math.Max(FirstFailed, 0)]!.Encoded);
            return;
        }

        var payload = new ArrayBufferWriter<byte>();
        new ResultWriter(payload).Array(served.Length);
        foreach (StepResult? stream in served)
        {
            payload.Write(stream!.Item.Payload[ResultWriter.HeadBytes..]);
        }

        BatchItem item = served[0]!.Item;
        item.Flags |= Array.Exists(served, stream => stream!.Changed) ? BatchItemFlags.Changed : BatchItemFlags.None;
        item.Payload = payload.WrittenSpan;
        item.Write(output);
    }

    /// <inheritdoc/>
    protected override byte[]?[] Derive()
    {
        int failed = FirstFailed;
        byte[]?[] steps = new byte[]?[keys.Length];
        for (int i = 0; i < keys.Length; i++)
        {
            steps[i] = failed < 0 || i == failed ? Call(function, [keys[i], .. options, ids[i]]) : i < failed ? Validate(i) : null;
        }

        return steps;
    }

    private byte[] Validate(int stream) => function == Function.XRead
        ? Call(Function.XPeek, keys[stream], ids[stream])
        : Call(Function.XPeek, keys[stream], ids[stream], options[0]);
}
