using Holdfast.Api;
using Holdfast.Runtime.Control.Events;
using Holdfast.Server.Logging;
using Microsoft.Extensions.Logging;

namespace Holdfast.Server.Hosting;

/// <summary>Logs what changed in the cluster since the last look: once, when it changes.</summary>
internal sealed class ClusterStory(ILogger log)
{
    /// <summary>What is over sooner, as an election is, is no news.</summary>
    private static readonly TimeSpan Lasting = TimeSpan.FromSeconds(3);

    private readonly Dictionary<uint, bool> _isUp = [];
    private readonly Dictionary<string, ProblemView> _problems = [];
    private readonly Dictionary<uint, (uint Leader, ulong Term)> _leaders = [];
    private IReadOnlyList<HintView> _hints = [];
    private int? _resizingTo;
    private string? _waitingFor;
    private string? _saidWaitingFor;
    private bool _isReady;
    private int _electionTimeoutMs;

    /// <summary>Looks at what the node knows.</summary>
    public void Look(ClusterView view, DateTimeOffset now)
    {
        if (view.Self is null)
        {
            // The node has only just begun.
            return;
        }

        NodeView[] others = [.. view.Nodes.Where(node => node.Id != view.Self && node.State is not (NodeState.Joining or NodeState.Removed))];
        foreach (NodeView node in others)
        {
            LookAt(node, isReady: view.WaitingFor is null);
        }

        foreach (uint gone in _isUp.Keys.Except(others.Select(node => node.Id)).ToArray())
        {
            _isUp.Remove(gone);
            log.NodeLeft(gone);
        }

        if (view.WaitingFor is null && !_isReady)
        {
            log.Ready();
        }
        else if (view.WaitingFor is not null && view.WaitingFor == _waitingFor && view.WaitingFor != _saidWaitingFor)
        {
            // It was so at the last look too: what passes by itself is no news.
            _saidWaitingFor = view.WaitingFor;
            log.Waiting(view.WaitingFor);
        }

        _isReady = view.WaitingFor is null;
        _waitingFor = view.WaitingFor;
        LookAtProblems(view, now);
        LogResize(view);
        foreach (HintView hint in view.Hints.Except(_hints))
        {
            log.Hint(hint.What, hint.Do, hint.Code);
        }

        _hints = view.Hints;
        if (view.Timing?.ElectionTimeout is { Reason: { } reason } timeout && timeout.Milliseconds != _electionTimeoutMs)
        {
            _electionTimeoutMs = timeout.Milliseconds;
            log.ElectionTimeoutChanged(timeout.Milliseconds, reason);
        }

        if (log.IsEnabled(LogLevel.Debug))
        {
            LogLeaderChanges(view);
        }
    }

    private void LogResize(ClusterView view)
    {
        if (view.Resize is { SlotsLeft: > 0 } running && running.To != _resizingTo)
        {
            _resizingTo = running.To;
            log.ResizeStarted(running.From, running.To);
        }
        else if (view.Resize is { SlotsLeft: 0 } finished && _resizingTo is not null)
        {
            _resizingTo = null;
            log.ResizeFinished(view.ActivePartitions, finished.HeavySlots.Count);
        }
    }

    private void LogLeaderChanges(ClusterView view)
    {
        foreach (PartitionView partition in view.Partitions)
        {
            if (partition.Leader is { } leader && _leaders.GetValueOrDefault(partition.Id) != (leader, partition.Term))
            {
                _leaders[partition.Id] = (leader, partition.Term);
                log.LeaderChanged(partition.Id, leader, partition.Term);
            }
        }
    }

    private void LookAt(NodeView node, bool isReady)
    {
        bool isUp = node.State != NodeState.Down;
        bool isKnown = _isUp.TryGetValue(node.Id, out bool wasUp);
        if (isKnown ? isUp == wasUp : !isUp && !isReady)
        {
            // While this node waits it names those that it has not met yet.
            return;
        }

        _isUp[node.Id] = isUp;
        if (!isUp)
        {
            log.NodeUnreachable(node.Id, node.Address);
        }
        else if (isKnown)
        {
            log.NodeBack(node.Id, node.Address);
        }
        else
        {
            log.NodeUp(node.Id, node.Address);
        }
    }

    private void LogProblem(ProblemView problem)
    {
        if (ProblemText.LevelOf(problem.Code) == EventLevel.Bad)
        {
            log.SeriousProblem(problem.What, problem.Do, problem.Code);
        }
        else
        {
            log.Problem(problem.What, problem.Do, problem.Code);
        }
    }

    /// <summary>A new cluster needs about three election timeouts to elect all its leaders.</summary>
    private static TimeSpan DelayOf(ProblemView problem, ClusterView view) =>
        problem.Code is "no-leader" or "no-system-leader" && view.Timing is { } timing
            ? TimeSpan.FromMilliseconds(Math.Max(Lasting.TotalMilliseconds, 4 * timing.ElectionTimeout.Milliseconds))
            : Lasting;

    private void LookAtProblems(ClusterView view, DateTimeOffset now)
    {
        var lasting = new HashSet<string>();
        foreach (ProblemView problem in view.Problems.Where(problem => problem.Code != "node-down"))
        {
            // How many partitions it concerns may change; it is the same problem.
            string subject = problem.What.TrimStart([.. "0123456789"]);
            if (_problems.ContainsKey(subject) || now - problem.Since >= DelayOf(problem, view))
            {
                lasting.Add(subject);
                if (_problems.TryAdd(subject, problem))
                {
                    LogProblem(problem);
                }
            }
        }

        foreach (string over in _problems.Keys.Except(lasting).ToArray())
        {
            ProblemView resolved = _problems[over];
            _problems.Remove(over);
            log.ProblemResolved(resolved.What, resolved.Code);
        }
    }
}
