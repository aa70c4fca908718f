using System.Diagnostics.CodeAnalysis;
using Grpc.Core;
using Holdfast.Api;
using Holdfast.Buffers;
using Holdfast.EtcdWatch;
using Holdfast.Rest.Gate;

namespace Holdfast.Etcd;

/// <summary>Gives the <see cref="WatchHub"/> of a space its lock, its clock and its connection to the engine. Thread-safe.</summary>
[SuppressMessage("Design", "CA1001", Justification = "It lives as long as the node, and its timer stops with the last stream.")]
internal sealed class WatchHost
{
    private static readonly Fault InternalError = new(FaultCode.Overloaded, Outcome.NotApplied, "internal error");

    private readonly SpaceName _space;
    private readonly NodeServices _node;
    private readonly ResponseHeaders _headers;
    private readonly Timer _timer;
    private long _timerDueMs = long.MaxValue;

    public WatchHost(SpaceName space, NodeServices node, ResponseHeaders headers)
    {
        (_space, _node, _headers) = (space, node, headers);
        Hub = new WatchHub(space, OptionsWithin(node.Budget.Node));
        _timer = new Timer(_ => OnTimer());
    }

    /// <summary>Guards the hub and its streams.</summary>
    public Lock Lock { get; } = new();

    public WatchHub Hub { get; private set; }

    /// <summary>The calls that have a stream in the <see cref="Hub"/>.</summary>
    public HashSet<EtcdCall> Calls { get; } = [];

    public WatchCounts Counts
    {
        get
        {
            lock (Lock)
            {
                return Hub.Counts;
            }
        }
    }

    /// <summary>Lets the hub react to new input. The caller holds the <see cref="Lock"/>.</summary>
    public void Advance()
    {
        long nowMs = Environment.TickCount64;
        Hub.Advance(nowMs);
        while (Hub.TryTakeCall(out WatchCall? call))
        {
            _ = SendAsync(Hub, call);
        }

        if (Hub.NextDeadlineMs is var dueMs && dueMs < _timerDueMs)
        {
            _timerDueMs = dueMs;
            _timer.Change(Math.Clamp(dueMs - nowMs, 1, int.MaxValue), Timeout.Infinite);
        }
    }

    private void OnTimer() => Run(() => _timerDueMs = long.MaxValue);

    /// <summary>The hub bounds its own memory, so its limits are lowered to what fits into the node's budget.</summary>
    private static WatchOptions OptionsWithin(BufferBudget budget)
    {
        var ample = new WatchOptions();
        long replyBytes = budget.Replies.LimitBytes;
        return ample with
        {
            MaxWatchers = (int)Math.Min(ample.MaxWatchers, budget.Bytes / 2048),
            StreamBytes = (int)Math.Min(ample.StreamBytes, replyBytes / 8),
            TotalBytes = Math.Min(ample.TotalBytes, replyBytes / 2),
            RevisionBytes = Math.Min(ample.RevisionBytes, 2 * replyBytes),
            MaxReads = (int)Math.Clamp(replyBytes / (4 << 20), 1, ample.MaxReads),
        };
    }

    private async Task SendAsync(WatchHub hub, WatchCall call)
    {
        using GateCall gate = _node.Calls.RentForFrontEnd();
        Fault? fault = InternalError;
        try
        {
            // The reply must not be handled within the Advance that sent the call.
            await gate.SendAsync(call.ToRequest(), CancellationToken.None).AsTask().ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
            fault = gate.Reply.Fault == FaultCode.None ? null : gate.Reply.ToFault();
            _headers.Remember(restores: 0, gate.Reply.SpaceTerm());
        }
        catch (Exception failure)
        {
            _node.Incidents.InternalError("an etcd watch", failure);
        }

        Run(() =>
        {
            if (fault is { } failed)
            {
                hub.Fail(call, failed, Environment.TickCount64);
            }
            else
            {
                hub.Complete(call, gate.Payload, gate.Reply.RetryAfterMs, Environment.TickCount64);
            }
        });
    }

    // No client's call is on the stack here, and an exception in a timer would end the process.
    private void Run(Action input)
    {
        lock (Lock)
        {
            try
            {
                input();
                Advance();
            }
            catch (Exception failure)
            {
                _node.Incidents.InternalError("an etcd watch", failure);
                Restart();
            }
        }
    }

    // A hub that has failed might never deliver another event. Its clients reconnect, and resume their watches in a new one.
    private void Restart()
    {
        foreach (EtcdCall call in Calls)
        {
            call.End(EtcdErrors.Of(StatusCode.Unavailable, "internal error; see the node's log"));
        }

        Hub = new WatchHub(_space, OptionsWithin(_node.Budget.Node));
    }
}
