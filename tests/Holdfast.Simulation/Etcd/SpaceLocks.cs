using Holdfast.Api;
using Holdfast.EtcdWatch;
using Holdfast.Primitives;
using static Holdfast.Simulation.SpaceHistory;

namespace Holdfast.Simulation;

/// <summary>
/// Clients that compete for one lock through the real <see cref="LockWaiter"/>, in a space of their own. They abandon slow calls and retry
/// with the same lease. An abandoned call goes on for a while, as on a paused node, and then cleans up.
/// </summary>
internal sealed class SpaceLocks(World world, SeededRandom random)
{
    public const string ExclusionRule = "an etcd lock has one holder";

    private const int Ms = (int)VirtualTime.Millisecond;

    public static readonly SpaceName Space = SpaceName.TryParse("locks", out SpaceName? name) ? name : throw new FormatException();

    private static readonly SpaceKeys Line = new(Bytes("lock/"), Bytes("lock0"));

    private readonly SpaceHistory _history = new(world, random.Fork());
    private readonly List<LockRun> _paused = [];
    private SpaceKeyValue? _holder;

    public bool IsStopped { get; set; }

    public int Grants { get; private set; }

    /// <summary>The first time that two clients held the lock; null if they never did.</summary>
    public string? Overlap { get; private set; }

    /// <summary>Starts a client. Its lease outlasts any jump of the clocks.</summary>
    public void Start(long lease) => _history.Call(SpaceCalls.Grant(Space, lease, SpaceLimits.MaxLeaseSeconds), (attempt, _) =>
        Later(100 * Ms, attempt.Header is not null || attempt.Error == SpaceError.LeaseExists ? () => Lock(lease) : () => Start(lease)));

    private void Lock(long lease)
    {
        var put = new SpacePut(Bytes($"lock/{lease}"), Bytes("candidate")) { Lease = lease };
        var waiter = new LockWaiter(Line, put, replacesValue: random.Chance(0.5)) { Bugs = EngineFactory.BugsOf(world.Options.Bug) };
        var call = new LockRun(waiter, lease);
        Continue(call);
        Later(1000 * Ms, () => Retry(call));
    }

    // A paused call resumes at the worst time: when a client has just got the lock.
    private void Continue(LockRun call)
    {
        if (random.Chance(call.Waiter.Key is null ? 0.4 : 0.03))
        {
            _paused.Add(call);
        }
        else
        {
            Later(40 * Ms, () => Step(call));
        }
    }

    // The waiter polls, which its contract allows.
    private void Step(LockRun call)
    {
        call.IsCanceled = call.IsOver && random.Chance(0.4);
        if (call.IsCanceled || call.Waiter.Next is not { } next)
        {
            End(call);
            return;
        }

        _history.Call(SpaceCalls.Txn(Space, next), (_, result) =>
        {
            if (result is null)
            {
                End(call);
                return;
            }

            call.Waiter.Complete(result);
            Continue(call);
        });
    }

    private void End(LockRun call)
    {
        if (call is { Waiter: { IsGranted: true, Key: { } key }, IsOver: false })
        {
            Overlap ??= _holder is null ? null : $"at {world.Now} µs, {Text(key)} got the lock while {Text(_holder)} held it";
            (call.IsOver, _holder) = (true, key);
            Grants++;
            Later(400 * Ms, () => Release(key));
            _paused.ForEach(paused => Later(40 * Ms, () => Step(paused)));
            _paused.Clear();
        }
        else if (call.Waiter.IsGranted && !call.IsCanceled)
        {
            // The reply is lost, and the key stays for the client's next call.
        }
        else if (call.Waiter.Cleanup is { } cleanup)
        {
            SendUntilDone(cleanup, () => Retry(call));
        }
        else
        {
            Retry(call);
        }
    }

    private void Retry(LockRun call)
    {
        if (!call.IsOver)
        {
            call.IsOver = true;
            Later(100 * Ms, () => Lock(call.Lease));
        }
    }

    // Like Resign. An Unlock with an unknown outcome could delete the client's next key, in etcd too.
    private void Release(SpaceKeyValue own)
    {
        _holder = null;
        var key = new SpaceKeys(own.Key);
        SendUntilDone(new SpaceTxn([LockWaiter.IsCreatedAt(key, own.CreateRevision)], [new SpaceDelete(key)], []), () => Lock(own.Lease));
    }

    private void SendUntilDone(SpaceTxn txn, Action then) =>
        _history.Call(SpaceCalls.Txn(Space, txn), (_, result) => Later(100 * Ms, result is null ? () => SendUntilDone(txn, then) : then));

    private void Later(int maxMicros, Action action)
    {
        if (!IsStopped)
        {
            world.After(random.Next(maxMicros), action);
        }
    }

    private sealed record LockRun(LockWaiter Waiter, long Lease)
    {
        /// <summary>Whether the client has stopped waiting for it.</summary>
        public bool IsOver { get; set; }

        /// <summary>Whether the server has noticed that.</summary>
        public bool IsCanceled { get; set; }
    }
}
