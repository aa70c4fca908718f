using System.Buffers;
using Holdfast.Api;
using Holdfast.Keyspace;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Scripting;
using Holdfast.Runtime.Data.Scripting.Copies;
using Holdfast.Runtime.Data.Scripting.Remote;

namespace Holdfast.Runtime.Data.Transactions.Plans;

/// <summary>
/// An operation that needs its keys whole, such as RENAME or SUNIONSTORE, in a batch that also pops or moves. Only its own keys are
/// copied. Each has five steps: two read its content and its deadline, one names its events, one writes the result, and one checks that
/// the result has not expired.
/// </summary>
/// <remarks>
/// An operation such as SINTERSTORE needs only a part of a large key, so it is left to a draft if it has one. Keys without a replica on
/// this engine are measured first, in a round of their own.
/// </remarks>
internal sealed class CopiedOperation : SplitOperation
{
    /// <summary>The operation runs in one piece here. Larger keys are left to a draft of the whole batch, which can pause.</summary>
    private const int MaxCopiedBytes = 1 << 20;

    private readonly BatchBuilder _operation = new();
    private readonly byte[][] _keys;
    private readonly ScriptServices _services;
    private byte[] _item = [];
    private bool _mustMeasure;

    private CopiedOperation(in Request operation, byte[][] keys, ScriptServices services)
        : base(5 * keys.Length)
    {
        _operation.Add(operation);
        (_keys, _services) = (keys, services);
    }

    /// <summary>Null if this engine's replicas show that the keys are too large. No partition then describes them in vain.</summary>
    public static CopiedOperation? TryCreate(in Request operation, ScriptServices services)
    {
        byte[][] keys = [.. RequestNames.KeysOf(operation)];
        bool needsSmallKeys = KeyRoles.NeedsOnlyParts(KeyRoles.FunctionOf(operation));
        bool hasUnknownKey = false;
        long bytes = 0;
        foreach (byte[] key in keys)
        {
            Slot slot = services.SlotOf(key);
            if (services.Table.LocalReplica(services.PartitionOf(slot)) is not { IsOpen: true } replica
                || !replica.Machine.Slots.Contains(slot))
            {
                hasUnknownKey = true;
            }
            else if (replica.Machine.State.TryGet(slot, key, out ValueView value))
            {
                if (needsSmallKeys && KeyContent.CopyCost(value) > services.Options.MaxFetchCost)
                {
                    return null;
                }

                bytes += value.Bytes;
            }
        }

        return bytes <= MaxCopiedBytes
            ? new CopiedOperation(operation, keys, services) { _mustMeasure = needsSmallKeys && hasUnknownKey }
            : null;
    }

    /// <inheritdoc/>
    public override void WriteItem(IBufferWriter<byte> output) => output.Write(_item);

    /// <inheritdoc/>
    protected override byte[]?[] Derive()
    {
        if (_mustMeasure && Results[0] is not null)
        {
            _mustMeasure = false;
            HasFailed = Array.Exists(Results, result => result?.Item.Length * KeyContent.ElementCost > _services.Options.MaxFetchCost);
            Array.Clear(Results);
        }

        byte[]?[] steps = new byte[]?[Results.Length];
        for (int i = 0; i < _keys.Length; i++)
        {
            steps[2 * i] = _mustMeasure
                ? Encode(new Request { Operation = Operation.Measure, Key = _keys[i] })
                : Call(Function.Describe, _keys[i]);
            steps[(2 * i) + 1] = Encode(new Request { Operation = Operation.Deadline, Key = _keys[i] });
        }

        if (Results[0] is not null)
        {
            HasFailed = Array.Exists(Results, result => result is { Failed: true })
                || Array.Exists(Results[(4 * _keys.Length)..], static result => result is { Found: false })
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
        using var memory = new RoundMemory(_services);
        using var sources = new KeySources(_services, memory, deadlineMicros: 0, prefersLeaders: false) { IsSupplied = true };
        for (int i = 0; i < _keys.Length; i++)
        {
            sources.Supply(_keys[i], ReplyOf(Results[2 * i]!), ReplyOf(Results[(2 * i) + 1]!));
        }

        if (sources.HasFailed)
        {
            return false;
        }

        using var workspace = new Workspace(_services, sources, version: 0, requestsAfterMiss: 0, _services.Clock.UnixMs);
        workspace.BeginScript();
        Reply reply = workspace.Execute(_operation.ToRequest(_keys[0], sequential: true));
        _item = reply.Payload.ToArray();
        AddExpiryChecks(workspace, steps);

        // A draft of the whole batch reports a limit, and handles a key that has expired by this node's clock but not in its partition.
        var commit = new RoundCommit(_services, workspace);
        return reply.Fault == FaultCode.None && workspace is { LacksKey: false, NeedsCommit: false }
            && commit.TryAddScript(replyBytes: 0, out _) && TryPlace(commit.ToOperations(), steps);
    }

    // A partition's time can be ahead of this node's clock. A key that gets a deadline there could expire in the middle of the batch.
    private void AddExpiryChecks(Workspace workspace, byte[]?[] steps)
    {
        for (int i = 0; i < _keys.Length; i++)
        {
            var read = new Request { Operation = Operation.Deadline, Key = _keys[i] };
            bool hasDeadline = workspace.Execute(read) is { Number: > 0 } reply && reply.Flags.HasFlag(ReplyFlags.Found);
            steps[(4 * _keys.Length) + i] = hasDeadline ? Encode(read) : null;
        }
    }

    // False if a key needs more than one write.
    private bool TryPlace(ReadOnlySpan<byte> changes, byte[]?[] steps)
    {
        var indexes = _keys.Index().ToDictionary(static key => key.Item, static key => key.Index, BytesComparer.Instance);
        for (; Request.TryRead(changes, out Request change, out int consumed) == OperationStatus.Done; changes = changes[consumed..])
        {
            // The changes need no conditions, since the steps before them read the keys.
            if (change.Operation == Operation.Check)
            {
                continue;
            }

            (change.Flags, change.Revision) = (RequestFlags.None, default);
            bool isNotify = change.Operation == Operation.Call && CallBody.FunctionOf(change.Value) == Function.Notify;
            int step = (2 * (_keys.Length + indexes[change.Key.ToArray()])) + (isNotify ? 0 : 1);
            if (steps[step] is not null)
            {
                return false;
            }

            steps[step] = Encode(change);
        }

        return true;
    }
}
