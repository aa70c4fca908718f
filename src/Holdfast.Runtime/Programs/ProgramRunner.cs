using System.Buffers;
using System.Text;
using Holdfast.Api;
using Holdfast.Keyspace;
using Holdfast.Primitives;
using Holdfast.Runtime.Requests;
using Holdfast.Runtime.Routing;
using Holdfast.Runtime.Time;
using Holdfast.Runtime.Transactions;

namespace Holdfast.Runtime.Programs;

/// <summary>
/// Runs programs on keys, at the node or proxy that was asked (docs/adr/0039): reads their keys, runs them on copies, and has what they changed done as one batch, on condition that all
/// keys still are what was read.
/// </summary>
internal sealed partial class ProgramRunner : IReplySink
{
    /// <summary>How many that need the same key run one after the other on the same copies, and become one change.</summary>
    private const int MostTogether = 64;

    private const int MostRestMicros = 20_000;

    /// <summary>What the keys of one run may take.</summary>
    private const long MostCopiedBytes = 32 << 20;

    private readonly EngineOptions _options;
    private readonly RoutingTable _table;
    private readonly Lenders _lenders;
    private readonly ClusterClock _clock;
    private readonly SeededRandom _random;
    private readonly Func<KeyspaceState> _newScratch;
    private readonly ArrayBufferWriter<byte> _requests = new();
    private readonly Dictionary<ulong, Asked> _asked = [];

    // Those under way, by the first key that they need, with those that wait for the same one.
    private readonly Dictionary<string, Queue<KeyProgram>> _lines = [];
    private readonly List<ProgramGroup> _groups = [];
    private ulong _lastNumber;
    private ulong _lastGroup;
    private long _nowMicros;

    /// <summary>A runner without programs.</summary>
    /// <param name="options">What the node was started with.</param>
    /// <param name="table">Where keys lie.</param>
    /// <param name="clock">The cluster's time.</param>
    /// <param name="random">Draws how long a program rests that was disturbed.</param>
    /// <param name="router">Brings requests to their partitions.</param>
    /// <param name="newScratch">Makes an empty keyspace to run on.</param>
    public ProgramRunner(EngineOptions options, RoutingTable table, ClusterClock clock, SeededRandom random, IRequestRouter router, Func<KeyspaceState> newScratch)
    {
        (_options, _table, _lenders, _clock, _random, _newScratch) = (options, table, new Lenders(table), clock, random, newScratch);
        Session = new EngineSession(router, this, isForwarder: false) { IsCounted = false };
    }

    private EngineSession Session { get; }

    /// <summary>Whether some are under way, so that the next tick matters.</summary>
    public bool IsBusy => _groups.Count > 0;

    /// <summary>The engine's time.</summary>
    public void SetTime(long nowMicros) => _nowMicros = nowMicros;

    /// <summary>Begins one, or lets it wait for those before it that need the same first key.</summary>
    public void Begin(KeyProgram program)
    {
        if (program.Line.Length > 0 && _lines.TryGetValue(program.Line, out Queue<KeyProgram>? waiting))
        {
            waiting.Enqueue(program);
            return;
        }

        if (program.Line.Length > 0)
        {
            _lines.Add(program.Line, new Queue<KeyProgram>());
        }

        Begin([program]);
        Send();
    }

    /// <inheritdoc/>
    public void OnReplies(ReadOnlySpan<byte> replies)
    {
        while (Reply.TryRead(replies, out Reply reply, out int consumed) == OperationStatus.Done)
        {
            replies = replies[consumed..];
            if (_asked.Remove(reply.Id, out Asked asked) && asked.Attempt == asked.Group.Attempt)
            {
                Take(asked, reply);
            }
        }

        Send();
    }

    /// <summary>Time has passed: those that rest begin again.</summary>
    public void Tick()
    {
        for (int i = _groups.Count - 1; i >= 0; i--)
        {
            ProgramGroup group = _groups[i];
            if (_nowMicros >= Math.Min(group.NextMicros, group.IsWaiting ? group.DeadlineMicros : long.MaxValue))
            {
                (group.NextMicros, group.IsWaiting) = (long.MaxValue, false);
                Read(group);
            }
        }

        Send();
    }

    private void Begin(List<KeyProgram> programs)
    {
        var group = new ProgramGroup(programs, ++_lastGroup);
        _groups.Add(group);
        if (!_turns.IsEmpty && IsInTheWay(group, programs.SelectMany(program => program.Keys)))
        {
            TakeTurn(group, programs.SelectMany(program => program.Keys));
        }
        else
        {
            Read(group);
        }
    }

    /// <summary>Reads all keys that the programs are known to need, once it is known what time it is. What the first attempt reads may be old, since it is checked in the end.</summary>
    private void Read(ProgramGroup group)
    {
        Refuse(group.RemoveOverdue(_nowMicros), FaultCode.Timeout, Outcome.NotApplied, "until its deadline the script found no moment in which its keys could be read and stayed the same"u8);
        if (group.Programs.Count == 0)
        {
            End(group);
            return;
        }

        if (!_clock.IsSettled)
        {
            Rest(group);
            return;
        }

        group.Begin();
        ReadMissing(group);
    }

    private void ReadMissing(ProgramGroup group)
    {
        foreach (ReadKey key in group.Reading.Keys.Where(key => !key.IsAsked))
        {
            key.BeginAsking(_lenders.Find(key.Name));
            if (key.Lender is null)
            {
                Ask(group, key, new Request { Operation = Operation.Query, Key = key.Name, Value = KeyContent.Ask(key.Name) });
            }

            // A lender that may have been behind answers once it has caught up.
            Ask(group, key, new Request { Operation = Operation.Deadline, Key = key.Name, MaxStalenessMs = key.Lender is not null && group.Attempt > 1 ? 0 : null });
        }

        if (group.Reading.IsDone)
        {
            Run(group);
        }
    }

    private void Ask(ProgramGroup group, ReadKey? key, Request request)
    {
        request.Id = ++_lastNumber;
        request.TimeoutMs = (uint)Math.Max(1, (group.DeadlineMicros - _nowMicros) / 1_000);
        request.Flags |= key is not null && group.Attempt == 1 ? RequestFlags.Stale : RequestFlags.None;
        _asked.Add(request.Id, new Asked(group, group.Attempt, key, request.Operation));
        request.Write(_requests);
    }

    private void Send()
    {
        while (_requests.WrittenCount > 0)
        {
            byte[] requests = _requests.WrittenSpan.ToArray();
            _requests.ResetWrittenCount();
            Session.Submit(requests);
        }
    }

    private void Take(in Asked asked, in Reply reply)
    {
        ProgramGroup group = asked.Group;
        if (asked.Key is not { } key)
        {
            Changed(group, reply);
        }
        else if (reply.Fault == FaultCode.InvalidArgument)
        {
            Refuse(group, FaultCode.ValueTooLarge, Outcome.NotApplied, reply.Payload);
        }
        else if (reply.Fault != FaultCode.None)
        {
            Rest(group);
        }
        else
        {
            key.Take(asked.Operation, reply);
            if (group.Reading.IsDone)
            {
                Run(group);
            }
        }
    }

    private void Run(ProgramGroup group)
    {
        KeyReading reading = group.Reading;
        if (!_lenders.TryConfirm(reading))
        {
            ReadMissing(group);
            return;
        }

        if (!reading.IsSound)
        {
            BeginAnew(group);
            return;
        }

        if (reading.Bytes > MostCopiedBytes)
        {
            Divide(group);
            return;
        }

        using var run = new ScratchRun(_newScratch(), reading, _table.PartitionBy, _options.Self, _clock);
        var copies = new KeyCopies(run, reading);
        foreach (KeyProgram program in group.Programs.Where(program => !program.IsVoid))
        {
            program.Program.Run(copies);
            if (copies.LacksKey)
            {
                ReadMissing(group);
                return;
            }

            if (copies.IsGivenUp)
            {
                // The others must not see what it did.
                program.IsVoid = true;
                Run(group);
                return;
            }
        }

        if (reading.Keys.Count == 0)
        {
            Answer(group);
        }
        else if (run.DescribeChanges(reading) is { } changes)
        {
            Request batch = changes.ToRequest(reading.Keys.First().Name, anySlot: true);
            batch.Flags |= RequestFlags.WithoutRevisions;
            Ask(group, null, batch);
        }
        else
        {
            Refuse(group, FaultCode.ValueTooLarge, Outcome.NotApplied, "the script changes more than one change may"u8);
        }
    }

    /// <summary>The keys take too much: the first program tries without the others, if there are others.</summary>
    private void Divide(ProgramGroup group)
    {
        if (group.Programs.Count == 1)
        {
            Refuse(group, FaultCode.ValueTooLarge, Outcome.NotApplied, "the keys that the script needs have more than 32 MiB"u8);
            return;
        }

        KeyProgram first = group.Programs[0];
        _lines[first.Line] = new Queue<KeyProgram>([.. group.Programs.Skip(1), .. _lines[first.Line]]);
        group.Attempt++;
        _groups.Remove(group);
        LeaveTurn(group);
        Begin([first]);
    }

    private void Changed(ProgramGroup group, in Reply reply)
    {
        if (reply.Fault == FaultCode.None)
        {
            Answer(group);
        }
        else if (reply.Fault == FaultCode.ConditionFailed)
        {
            BeginAnew(group);
        }
        else if (reply.Outcome == Outcome.NotApplied && reply.Fault.Row().IsPassing && reply.Fault != FaultCode.Stopping)
        {
            Rest(group);
        }
        else
        {
            Refuse(group, reply.Fault, reply.Outcome, reply.Payload);
        }
    }

    /// <summary>Somebody else changed a key: the programs begin anew, once none is older here that needs the same ones.</summary>
    private void BeginAnew(ProgramGroup group)
    {
        group.Attempt++;
        TakeTurn(group, group.Keys);
        if (!group.IsWaiting)
        {
            Read(group);
        }
    }

    /// <summary>A partition can't answer now.</summary>
    private void Rest(ProgramGroup group)
    {
        group.Attempt++;
        group.NextMicros = _nowMicros + _random.Next(MostRestMicros);
    }

    private void Answer(ProgramGroup group)
    {
        foreach (KeyProgram program in group.Programs)
        {
            program.Session.Reply(new Reply { Id = program.Id, Outcome = Outcome.Done, ServedBy = _options.Self });
        }

        End(group);
    }

    private void Refuse(ProgramGroup group, FaultCode fault, Outcome outcome, ReadOnlySpan<byte> why)
    {
        Refuse(group.Programs, fault, outcome, why);
        End(group);
    }

    private void Refuse(IReadOnlyList<KeyProgram> programs, FaultCode fault, Outcome outcome, ReadOnlySpan<byte> why)
    {
        foreach (KeyProgram program in programs)
        {
            program.Session.Refuse(_options.Self, program.Id, fault, outcome, Encoding.UTF8.GetString(why));
        }
    }

    private void End(ProgramGroup group)
    {
        group.Attempt++;
        _groups.Remove(group);
        LeaveTurn(group);
        string line = group.Line;
        if (line.Length == 0)
        {
            return;
        }

        Queue<KeyProgram> waiting = _lines[line];
        if (waiting.Count == 0)
        {
            _lines.Remove(line);
            return;
        }

        var next = new List<KeyProgram>();
        while (next.Count < MostTogether && waiting.TryDequeue(out KeyProgram? program))
        {
            next.Add(program);
        }

        Begin(next);
    }

    private readonly record struct Asked(ProgramGroup Group, int Attempt, ReadKey? Key, Operation Operation);
}
