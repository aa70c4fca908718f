using System.Text;
using Holdfast.Api;
using Holdfast.Buffers;
using Holdfast.Keyspace;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Data.Routing;
using Holdfast.Runtime.Data.Writes;

namespace Holdfast.Runtime.Data.Drafts.Copies;

/// <summary>A private keyspace that executes requests immediately, with keys of any partition.</summary>
internal sealed class ScratchSpace(ScriptServices services) : IDisposable
{
    // A keyspace that has done more than this is not reused, because its history and buffers never shrink.
    private const int MaxReusedKeys = 1_024;
    private const long MaxReusedCost = 1_000_000;
    private const long MaxReusedBytes = 256 << 10;

    private const int KeyOverheadBytes = 64;

    private readonly int _maxValueBytes = services.Table.MaxValueBytes;
    private readonly CommandTranslator _translator = new(PlantedBugs.None);
    private readonly PooledBuffer _command = new(leastBytes: 256, keptBytes: int.MaxValue);

    private readonly PartitionMachine _machine = new(services.NewScratch(), default, SlotSet.All, services.Self, services.Clock)
    {
        PartitionBy = services.Table.PartitionBy,
        MaxReadBytes = services.Options.Budget.Replies.MaxClientBytes,
    };

    private long _earlierCost;
    private long _earlierBytes;

    // Stays above zero after an exception, which may have left the keyspace in any state.
    private int _unfinishedCalls;

    public KeyspaceState State => _machine.State;

    /// <summary>The strings of <see cref="State"/> whose bytes are not all there.</summary>
    public PartialStrings Strings => field ??= new PartialStrings(State);

    /// <summary>Its revision when it was last empty.</summary>
    public Revision Start { get; private set; }

    /// <summary>The cost of the work since it was last empty.</summary>
    public long Cost => State.Cost - _earlierCost;

    /// <summary>The memory that it has taken since it was last empty.</summary>
    public long MemoryBytes => State.MemoryBytes - _earlierBytes;

    /// <summary>About how much memory its keys would take in a partition.</summary>
    public long StoredBytes => State.LogicalBytes + (State.Count * KeyOverheadBytes);

    /// <summary>Whether it behaves like a new one at this time. A keyspace's time never goes back, and its limits are fixed.</summary>
    public bool IsAsNew(ulong nowMs) =>
        State.TimeMs <= nowMs && _maxValueBytes == services.Table.MaxValueBytes && State.FeatureLevel == services.FeatureLevel();

    /// <summary>Removes all keys. Its history and revision continue. False if it should be disposed instead.</summary>
    public bool TryEmpty()
    {
        if (_unfinishedCalls > 0 || State.Count > MaxReusedKeys || Cost > MaxReusedCost || _command.Capacity > MaxReusedBytes)
        {
            return false;
        }

        State.GiveBack(isReused: true);
        Strings.Clear();
        (Start, _earlierCost, _earlierBytes) = (State.Revision, State.Cost, State.MemoryBytes);
        return _earlierBytes <= MaxReusedBytes;
    }

    /// <summary>Executes a request at a time in ms since the Unix epoch. The reply is valid until the next one.</summary>
    /// <param name="request">The request.</param>
    /// <param name="nowMs">The time.</param>
    /// <param name="pause">If set, is called after each slice of work.</param>
    public Reply Execute(scoped in Request request, ulong nowMs, Action? pause = null)
    {
        _unfinishedCalls++;
        _machine.DraftMs = nowMs;
        Strings.Prepare(request, nowMs);
        Slot slot = services.SlotOf(request.Key);
        State.Calls.PauseAfterEachSlice(pause);
        try
        {
            Reply reply = request.Operation.IsWrite() ? Write(request, slot, nowMs, pause) : _machine.Read(request, slot);
            _unfinishedCalls--;
            return reply;
        }
        finally
        {
            State.Calls.PauseAfterEachSlice(null);
        }
    }

    /// <inheritdoc cref="PartitionMachine.TryQuery"/>
    public bool TryQuery(scoped in Request query, ulong nowMs, out Reply reply)
    {
        _unfinishedCalls++;
        _machine.DraftMs = nowMs;
        Strings.Prepare(query, nowMs);
        bool isDone = _machine.TryQuery(query, services.SlotOf(query.Key), out reply);
        _unfinishedCalls--;
        return isDone;
    }

    /// <summary>Gives a key a value of another keyspace.</summary>
    public void Borrow(ScriptKey key, scoped in ValueView value, ulong nowMs)
    {
        _unfinishedCalls++;
        if (value.FirstFieldDeadlineMs != 0)
        {
            // Reads don't move the time here, and a field must not expire between a script's read and its write.
            ApplyResult unused = default;
            State.Apply(Command.Advance(nowMs, 0), ref unused);
        }

        if (key.Replica is { } replica && value.Value.Length >= PartialStrings.MinBytes)
        {
            Strings.Add(key, replica.Machine.State, value);
        }
        else
        {
            State.Borrow(key.Slot, key.Name, value, key.DeadlineMs);
        }

        _unfinishedCalls--;
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        State.GiveBack();
        State.Dispose();
    }

    private Reply Write(scoped in Request request, Slot slot, ulong nowMs, Action? pause)
    {
        if (LevelCheck.Refuse(request, services.FeatureLevel()) is { } fault)
        {
            return new Reply { Fault = fault.Code, Outcome = Outcome.NotApplied, Payload = Encoding.UTF8.GetBytes(fault.Detail) };
        }

        _command.Clear();
        _translator.Translate(request, slot, _machine.PartitionBy, nowMs, State, _command);
        if (_command.Written.Length >= LargeCopies.MinBytes)
        {
            pause?.Invoke();
        }

        return _machine.Apply(_command.Written, request.Operation, request.Flags);
    }
}
