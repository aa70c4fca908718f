using System.Buffers;
using Holdfast.Api;

namespace Holdfast.Runtime.Data.Transactions.Plans;

/// <summary>
/// An operation that needs its keys whole, such as RENAME or SUNIONSTORE, in a batch that also pops or moves. Only its own keys are
/// copied. Each has four steps: two read its content and its deadline, one names its events, and one writes the result.
/// </summary>
internal sealed class CopiedOperation : SplitOperation
{
    /// <summary>The operation runs in one piece here. Larger keys are left to a run on copies of the whole batch, which can pause.</summary>
    private const int MaxCopiedBytes = 1 << 20;

    private readonly BatchBuilder _operation = new();
    private readonly byte[][] _keys;
    private readonly Func<KeyReading, ScratchRun> _newRun;
    private byte[] _item = [];

    public CopiedOperation(in Request operation, byte[][] keys, Func<KeyReading, ScratchRun> newRun)
        : base(4 * keys.Length)
    {
        _operation.Add(operation);
        (_keys, _newRun) = (keys, newRun);
    }

    /// <inheritdoc/>
    public override void WriteItem(IBufferWriter<byte> output) => output.Write(_item);

    /// <inheritdoc/>
    protected override byte[]?[] Derive()
    {
        byte[]?[] steps = new byte[]?[Results.Length];
        for (int i = 0; i < _keys.Length; i++)
        {
            steps[2 * i] = Call(Function.Describe, _keys[i]);
            steps[(2 * i) + 1] = Encode(new Request { Operation = Operation.Deadline, Key = _keys[i] });
        }

        if (Results[0] is not null)
        {
            HasFailed = Array.Exists(Results, result => result is { Failed: true })
                || Results.Sum(result => result?.Encoded.Length ?? 0L) > MaxCopiedBytes
                || !TryDeriveWrites(steps);
        }

        return steps;
    }

    private static Reply ReplyOf(StepResult read) => new()
    {
        Flags = read.Found ? ReplyFlags.Found : ReplyFlags.None,
        Revision = read.Item.Revision,
        Number = (long)read.Item.DeadlineMs,
        Payload = read.Item.Payload,
    };

    private bool TryDeriveWrites(byte[]?[] steps)
    {
        Request batch = _operation.ToRequest(_keys[0], sequential: true);
        KeyReading reading = KeyReading.Of(batch);
        for (int i = 0; i < _keys.Length; i++)
        {
            reading.Find(_keys[i]).Take(Operation.Query, ReplyOf(Results[2 * i]!));
            reading.Find(_keys[i]).Take(Operation.Deadline, ReplyOf(Results[(2 * i) + 1]!));
        }

        using ScratchRun run = _newRun(reading);
        _ = Reply.TryRead(run.Run(batch, reading, default).Span, out Reply reply, out _);
        if (reply.Fault != FaultCode.None)
        {
            // The operation exceeds a limit. The run on copies of the whole batch reports that.
            return false;
        }

        _item = reply.Payload.ToArray();

        // A key without a copy has expired by this node's clock, but not yet in its partition.
        if (reading.Keys.Any(key => key.Revision != default && key.Copy == default) || run.DescribeChanges(reading) is not { } changes)
        {
            return false;
        }

        ReadOnlySpan<byte> rest = changes.ToRequest(default).Value;
        for (int key = 0; Request.TryRead(rest, out Request change, out int consumed) == OperationStatus.Done; rest = rest[consumed..])
        {
            // Changes come in the order of the keys. They need no conditions, since the steps before them read the keys.
            while (!change.Key.SequenceEqual(_keys[key]))
            {
                key++;
            }

            (change.Flags, change.Revision) = (RequestFlags.None, default);
            bool isNotify = change.Operation == Operation.Call && CallBody.FunctionOf(change.Value) == Function.Notify;
            steps[(2 * (_keys.Length + key)) + (isNotify ? 0 : 1)] = change.Operation == Operation.Check ? null : Encode(change);
        }

        return true;
    }
}
