using System.Text;
using Holdfast.Access;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Rest.Calls;
using Holdfast.Rest.Gate;
using Holdfast.Rest.Problems;

namespace Holdfast.Rest.Watching;

/// <summary>Tells clients of changes as they happen. Thread-safe.</summary>
internal sealed class WatchCalls : IDisposable
{
    // How often a watch pauses for the node to learn of partitions that its token names, before the token is refused.
    private const int MaxPausesForPartitions = 5;

    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    private readonly IRequestGate _gate;
    private readonly IClusterViewSource _cluster;
    private readonly AccessControl _access;
    private readonly WatchHubOptions _options;
    private readonly WatchCounts _counts;
    private readonly Incidents _incidents;
    private readonly HistoryReader _history;
    private readonly PartitionEnds _ends;
    private volatile WatchHub _hub;
    private volatile bool _isStopped;

    public WatchCalls(
        IRequestGate gate, IClusterViewSource cluster, GateCallPool calls, WatchHubOptions options, WatchCounts counts, Incidents incidents)
    {
        _gate = gate;
        _cluster = cluster;
        _access = calls.Access;
        _options = options;
        _counts = counts;
        _incidents = incidents;
        _ends = new PartitionEnds(gate, calls);
        _hub = new WatchHub(gate, _ends, options, _counts, ReplaceHub);
        _history = new HistoryReader(calls, options);
    }

    /// <summary><c>GET /v1/watch</c>: ends when the client goes or the node stops.</summary>
    public async ValueTask<Problem?> WatchAsync(RestCall call)
    {
        if (WatchQuery.Read(call, out WatchQuery query) is { } refusal)
        {
            return refusal;
        }

        if (!WatchRights.Allow(call.Login, query.Prefix))
        {
            _access.Refused(call.Login, "key", Encoding.UTF8.GetString(query.Prefix));
            return Problem.Of(FaultCode.Forbidden, $"User '{call.Login.User.Name}' may not read keys with this prefix.");
        }

        WatchHub hub = _hub;
        if (!hub.TryAdmit())
        {
            return Problem.Of(FaultCode.Overloaded, $"The node has reached its limit of {_options.MaxWatchers} watches.");
        }

        try
        {
            return await StartAsync(call, query, hub);
        }
        catch (OperationCanceledException) when (hub.Stopped.IsCancellationRequested)
        {
            return Refuse(call, _isStopped ? Problem.Of(FaultCode.Stopping, "The node is stopping.") : Problem.InternalError);
        }
        finally
        {
            hub.Dismiss();
        }
    }

    /// <summary>Ends all watches; further ones are refused.</summary>
    public void Stop()
    {
        _isStopped = true;
        _hub.Dispose();
    }

    /// <inheritdoc/>
    public void Dispose() => Stop();

    // The watches of a failed hub end, and their clients resume on the next one from their last event.
    private void ReplaceHub(Exception failure)
    {
        _hub = new WatchHub(_gate, _ends, _options, _counts, ReplaceHub);
        if (_isStopped)
        {
            _hub.Dispose();
        }

        _incidents.InternalError("watches", failure);
    }

    private async ValueTask<Problem?> StartAsync(RestCall call, WatchQuery query, WatchHub hub)
    {
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(call.Aborted, hub.Stopped);
        WatchOrigin origin = await FindOriginAsync(call, ended.Token);

        // After a takeover, a client comes with a token of the former primary, and gets a gap.
        bool goesOn = query.From is { } token && token.Cluster == origin.Cluster && token.Epoch == origin.Epoch;
        (Revision[] ends, _, Problem? problem) = await FindEndsAsync(call, goesOn ? query.From : null, ended.Token);
        if (problem is not null)
        {
            return Refuse(call, problem);
        }

        if (goesOn && IsAhead(query.From!.Positions, ends))
        {
            return Refuse(call, Problem.Of(FaultCode.BadRequest,
                "The watch can't resume: the event ID refers to a revision that the cluster has not reached."));
        }

        await hub.EnterAsync(origin, ends);
        var rights = new WatchRights(_access, call.Login, query.Prefix);
        var queue = new WatchQueue(query.Prefix, query.TellsEdits, rights, _options.QueueBytes);
        try
        {
            var start = new HistoryCursor(goesOn ? query.From!.Positions : ends);
            start.Grow(ends.Length);
            var output = new WatchOutput(call.Response.BodyWriter, rights, origin, start, _counts, _options.Clock);
            Open(call, goesOn ? null : query.From, output);
            await StreamAsync(call, hub, queue, output, ended.Token);
            return null;
        }
        finally
        {
            hub.Leave(queue);
        }
    }

    /// <summary>Whose history the node tells, once it knows its cluster.</summary>
    private async ValueTask<WatchOrigin> FindOriginAsync(RestCall call, CancellationToken ended)
    {
        ClusterView view = _cluster.Current;
        while (view.Id is null || _gate.PartitionCount == 0)
        {
            await PauseAsync(call, ended);
            view = _cluster.Current;
        }

        return new WatchOrigin(WatchToken.FingerprintOf(view.Id), (uint)view.Epoch);
    }

    /// <summary>The partitions' ends, once those are known that the watch needs.</summary>
    private async ValueTask<EndsAnswer> FindEndsAsync(RestCall call, WatchToken? from, CancellationToken ended)
    {
        for (int pauses = 0; ; pauses++)
        {
            EndsAnswer answer = await _ends.AskAsync().WaitAsync(ended);
            bool mayLag = !answer.IsExact || (from?.Positions.Length > answer.Ends.Length && pauses < MaxPausesForPartitions);
            bool isUndecided = answer.Problem is { Status: 503 or 504 }
                || (answer.Problem is null && mayLag && from is not null && IsAhead(from.Positions, answer.Ends));
            if (!isUndecided)
            {
                return answer;
            }

            await PauseAsync(call, ended);
        }
    }

    /// <summary>Waits before another look. The answer begins with a comment meanwhile: a browser that is refused with 503 never asks again.</summary>
    private async ValueTask PauseAsync(RestCall call, CancellationToken ended)
    {
        call.BeginEventStream();
        await call.Response.BodyWriter.WriteAsync(EventText.Comment, ended);
        await Task.Delay(Pause, _options.Clock, ended);
    }

    private async ValueTask StreamAsync(RestCall call, WatchHub hub, WatchQueue queue, WatchOutput output, CancellationToken ended)
    {
        await using CancellationTokenRegistration closing = ended.UnsafeRegister(static queue => ((WatchQueue)queue!).Close(), queue);
        try
        {
            await output.FlushAsync(ended);
            await new Watcher(hub, _history, queue, output).RunAsync(ended);
        }
        catch (OperationCanceledException) when (!call.Aborted.IsCancellationRequested)
        {
            // The node stops, the client takes nothing, or its user may not read this any more: the answer ends where an event does, unless the socket is full.
            if (output.IsFlushing)
            {
                call.Http.Abort();
            }
        }
    }

    /// <summary>Begins the response with the position, so that a client that is disconnected before the first event can resume.</summary>
    private static void Open(RestCall call, WatchToken? ofOtherEpoch, WatchOutput output)
    {
        call.BeginEventStream();
        if (ofOtherEpoch is null)
        {
            output.WriteProgress();
        }
        else
        {
            output.WriteGaps(ofOtherEpoch.Positions, ends: [], Gap.Epoch);
        }
    }

    /// <summary>Refuses a watch. One whose answer has begun ends: the client asks again by itself, and is told then.</summary>
    private static Problem? Refuse(RestCall call, Problem problem) => call.Response.HasStarted ? null : problem;

    private static bool IsAhead(ReadOnlySpan<Revision> positions, ReadOnlySpan<Revision> ends)
    {
        for (int i = 0; i < positions.Length; i++)
        {
            if (positions[i] > (i < ends.Length ? ends[i] : Revision.None))
            {
                return true;
            }
        }

        return false;
    }
}
