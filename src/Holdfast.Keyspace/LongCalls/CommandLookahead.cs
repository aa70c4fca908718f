using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <summary>
/// Runs the long calls of the next command ahead of it, in slices, so that applying it takes only a moment. It changes no key: a command
/// has the same effect with and without it. A call whose keys an earlier operation of its batch changes is run again when it is applied.
/// </summary>
public sealed class CommandLookahead
{
    // Each holds its result in memory until the batch is applied.
    private const int MaxCalls = 16;

    private readonly KeyspaceState _keyspace;
    private readonly List<LongCall> _calls = [];

    internal CommandLookahead(KeyspaceState keyspace) => _keyspace = keyspace;

    /// <summary>Starts on a stored command that is to be applied next. True if <see cref="Step"/> has work to do.</summary>
    public bool Begin(ReadOnlySpan<byte> stored)
    {
        if (!MayHoldLongCalls(stored) || !CommandCodec.TryDecode(stored, out Command command, out _))
        {
            return false;
        }

        // A retry only repeats the result that was kept.
        if (command.Origin.Kind == CommandOriginKind.Session && _keyspace.HasResult(command.Origin.SessionId, command.Origin.Sequence))
        {
            return false;
        }

        Clear();
        ulong actingMs = Math.Max(_keyspace.TimeMs, command.StampMs);
        if (command.Kind == CommandKind.Call)
        {
            Add(command, actingMs);
        }
        else if (command.Kind == CommandKind.Batch)
        {
            AddAll(command, actingMs);
        }
        else if (TransactionBody.TryRead(command.Value, out TransactionBody step))
        {
            AddStep(command.Kind, step, actingMs);
        }

        foreach (LongCall call in _calls)
        {
            call.TryAtOnce();
            if (!call.IsDone)
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Runs one slice; true once nothing is left.</summary>
    public bool Step()
    {
        long work = 0;
        foreach (LongCall call in _calls)
        {
            // A batch refuses its remaining calls once it has used up its budget.
            if (!call.IsDone && work < KeyspaceState.MaxBatchBytes)
            {
                call.Step();
                return false;
            }

            work += call.Frame.Work + call.Result.Length;
        }

        return true;
    }

    /// <summary>Takes the finished call that stands for one which is applied now; null if there is none.</summary>
    internal LongCall? Take(in Command call, RecordTable table, ulong actingMs)
    {
        for (int i = 0; i < _calls.Count; i++)
        {
            if (_calls[i] is var done && done.StandsFor(call, table, actingMs))
            {
                _calls.RemoveAt(i);
                return done;
            }
        }

        return null;
    }

    /// <summary>Discards what was not taken.</summary>
    internal void Clear()
    {
        if (_calls.Count > 0)
        {
            _calls.ForEach(static call => call.Dispose());
            _calls.Clear();
        }
    }

    // Plain writes are not decoded twice. The second byte is the kind, and a finish doesn't hold its operations.
    private bool MayHoldLongCalls(ReadOnlySpan<byte> stored) => stored.Length > 1 && (CommandKind)stored[1] switch
    {
        CommandKind.Call or CommandKind.Batch or CommandKind.Prepare or CommandKind.Decide =>
            _keyspace.HasCollections || stored.Length > _keyspace.SliceSteps / WorkMeter.TreeSteps,
        CommandKind.Finish => true,
        _ => false,
    };

    // What a transaction has prepared is run with the operations and at the time that are on record.
    private void AddStep(CommandKind kind, scoped TransactionBody step, ulong actingMs)
    {
        if (_keyspace.TryFind(step.Id, out TransactionNote note))
        {
            if (note.Kind != TransactionNoteKind.Intent || (kind == CommandKind.Finish && !step.Is(TransactionFlags.Commits)))
            {
                return;
            }

            step = note.Body;
            actingMs = note.TimeMs;
        }

        if (!step.Operations.IsEmpty && CommandCodec.TryDecode(step.Operations, out Command batch, out _))
        {
            AddAll(batch, actingMs);
        }
    }

    private void AddAll(in Command batch, ulong actingMs)
    {
        var operations = new BatchOperations(batch.Value);
        for (uint i = 0; i < batch.Limit && _calls.Count < MaxCalls; i++)
        {
            operations.Read(out Command operation);
            Add(operation, actingMs);
        }
    }

    private void Add(in Command operation, ulong actingMs)
    {
        if (operation.Kind == CommandKind.Call
            && WriteEffort.Of(CallBody.FunctionOf(operation.Value), operation.Value.Length, _keyspace.SliceSteps) is { } estimate
            && _keyspace.MayTakeLong(operation, estimate))
        {
            _calls.Add(_keyspace.BeginLongCall(operation.Value, operation.Slots, actingMs));
        }
    }
}
