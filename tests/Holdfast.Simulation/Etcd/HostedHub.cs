using Holdfast.Api;
using Holdfast.EtcdWatch;

namespace Holdfast.Simulation;

/// <summary>The real <see cref="WatchHub"/> in one process of a node or proxy. It pauses and ends with that process.</summary>
internal sealed class HostedHub(World world, SimHost host, WatchOptions options)
{
    private readonly WatchHub _hub = new(SpaceName.Default, options);
    private readonly int _boot = host.Boot;
    private long _timerMs = long.MaxValue;

    public bool IsUp => host.Boot == _boot;

    private long NowMs => host.Clock.MonotonicMicros / VirtualTime.Millisecond;

    /// <summary>Gives the hub an input after a delay in µs, and then does the work that is due.</summary>
    public void Post(long delay, Action<WatchHub> input) => world.After(delay, () => host.Input(_boot, _ =>
    {
        input(_hub);
        _hub.Advance(NowMs);
        while (_hub.TryTakeCall(out WatchCall? call))
        {
            Send(call);
        }

        if (_hub.NextDeadlineMs < _timerMs)
        {
            long dueMs = _timerMs = _hub.NextDeadlineMs;
            Post(Math.Max(1, dueMs - NowMs) * VirtualTime.Millisecond, _ => _timerMs = _timerMs == dueMs ? long.MaxValue : _timerMs);
        }
    }));

    private void Send(WatchCall call)
    {
        Request request = call.ToRequest();
        request.Id = 1;
        SingleRequest.Send(world, host, latency: 10, request, (in Reply reply) =>
        {
            (byte[] payload, Fault fault) = (reply.Payload.ToArray(), reply.ToFault());
            Post(0, fault.Code == FaultCode.None
                ? hub => hub.Complete(call, payload, fault.RetryAfterMs, NowMs)
                : hub => hub.Fail(call, fault, NowMs));
        });
    }
}
