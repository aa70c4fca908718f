using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Resp.Commands;
using Holdfast.Resp.Protocol;
using Holdfast.Resp.Replies;

namespace Holdfast.Resp.Scripts;

/// <summary>
/// Starts a connection's scripts. Consecutive scripts whose keys are in the same place go to the engine as one call. Later commands wait
/// for it, so a connection has one call in flight, and a retry can't change its order (docs/adr/0073).
/// </summary>
internal sealed class ScriptLauncher(
    SessionContext context, ReplyQueue replies, RequestSender requests, KeyRouter router, ICommandHost host)
{
    private const int MaxScripts = 256;
    private const int MaxBytes = 1 << 20;
    private const int ArgumentOverheadBytes = 32;
    private const long Spanning = -1;
    private const long Keyless = -2;

    // The scripts without a reply, each with the number of its command.
    private readonly Queue<(ulong Number, ScriptRun Run)> _scripts = new();
    private (ulong Number, ScriptRun Run) _last;
    private long _place;
    private long _bytes;
    private bool _isInFlight;

    /// <summary>Whether scripts wait for <see cref="Submit"/>. Only further scripts may start meanwhile.</summary>
    public bool IsCollecting => _scripts.Count > 0 && !_isInFlight;

    /// <summary>Whether a command is a script that can join those that are being collected.</summary>
    public bool CanAppend(CommandSpec? spec, in RespCommand command) =>
        spec is { RunsScript: true } && spec.TakesCount(command.Count)
        && _scripts.Count < MaxScripts && _bytes < MaxBytes && CanJoin(PlaceOf(spec, command));

    /// <summary>Makes the current command a pending script. It starts with the next <see cref="Submit"/>.</summary>
    public void Start(ScriptRun run, in RespCommand command)
    {
        if (_scripts.Count == 0)
        {
            (_place, _bytes) = (PlaceOf(replies.Spec!, command), 0);
        }
        else
        {
            _last.Run.Next = run;
        }

        if (run.TracksReads)
        {
            host.Tracking!.BeforeScripts();
        }

        _bytes += run.Bytes;
        _scripts.Enqueue(_last = (replies.Next, run));
        ScriptReply reply = new(run, requests, host.Tracking?.Writes) { Number = replies.Next, IsWrite = !run.IsReadOnly, Outstanding = 1 };
        replies.Add(reply, exclusive: false);
        replies.CountRequest(run.Bytes + (command.Count * ArgumentOverheadBytes));
    }

    /// <summary>Sends the collected scripts to the engine, or those that its last reply did not cover.</summary>
    public void Submit()
    {
        if (IsCollecting)
        {
            (ulong number, ScriptRun first) = _scripts.Peek();
            _isInFlight = true;
            replies.HoldBackUntil(_last.Number);
            Run(number, first, _scripts.Count == 1 ? first.KeyNames : [.. _scripts.SelectMany(static script => script.Run.KeyNames)]);
        }
    }

    /// <summary>Submits the scripts again if a limit has refused the first one, and it can read fewer entries of streams.</summary>
    public bool TryRepeat(in Reply reply)
    {
        if (!IsOwn(reply) || reply.Outcome != Outcome.NotApplied || !LimitErrors.IsLimit(reply.Fault, reply.Payload)
            || !_scripts.Peek().Run.TryHalveStreamReads())
        {
            return false;
        }

        _isInFlight = false;
        Submit();
        return true;
    }

    /// <summary>How many scripts a reply of the engine is for; zero if it belongs to another command.</summary>
    public int CountAnswered(in Reply reply)
    {
        if (!IsOwn(reply))
        {
            return 0;
        }

        // A permanent refusal of a call is always caused by its first script.
        _isInFlight = false;
        return reply.Fault == FaultCode.None ? (int)reply.Number
            : reply.Outcome == Outcome.NotApplied && !reply.Fault.Row().IsPassing ? 1
            : _scripts.Count;
    }

    /// <summary>Removes the next script that has its reply, and returns the id that completes its command.</summary>
    public ulong TakeAnswered()
    {
        ulong number = _scripts.Dequeue().Number;
        _last = _scripts.Count == 0 ? default : _last;
        return RequestId.Of(number, 0);
    }

    private bool IsOwn(in Reply reply) => _isInFlight && reply.Id == RequestId.Of(_scripts.Peek().Number, 0);

    // Without a hash tag, the keys of some scripts are in one partition by chance. Each of those would otherwise end a spanning call.
    private bool CanJoin(long place) => place == _place || (_place == Spanning && place != Keyless);

    private long PlaceOf(CommandSpec spec, in RespCommand command) =>
        spec.Keys.In(command).Count == 0 ? Keyless : router.PartitionOf(spec, command)?.Value ?? Spanning;

    /// <summary>Sends a program to the engine, whose reply goes to the pending command of that number.</summary>
    public void Run(ulong number, IKeyProgram program, IReadOnlyList<byte[]> keys)
    {
        // Earlier requests must take effect before the script.
        requests.Flush();
        bool isStarted = requests.Gate.TryRun(RequestId.Of(number, 0), program, keys, context.Options.RequestTimeoutMs);
        Invariant.Require(isStarted, "nodes and proxies run scripts");
    }
}
