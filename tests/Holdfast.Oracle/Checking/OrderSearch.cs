using System.Net.Sockets;
using Holdfast.Oracle.Recording;

namespace Holdfast.Oracle.Checking;

/// <summary>A depth-first search for a serial order in which Redis does what the clients saw.</summary>
internal sealed class OrderSearch
{
    /// <summary>The bounds count work and not time, so that a history gets the same verdict on every machine.</summary>
    private const int DefaultMaxStates = 200_000;

    private const int MaxRedisCalls = 8_000;

    private readonly Step[] _steps;
    private readonly SerialModel _model;
    private readonly Func<int, bool> _isTooMuch;
    private readonly UInt128 _required;
    private readonly HashSet<State> _visited = [];
    private readonly List<int> _path = [];
    private (int[] Path, State State) _longest = ([], default);
    private bool _hasGivenUp;

    private OrderSearch(Step[] steps, SerialModel model, Func<int, bool> isTooMuch)
    {
        (_steps, _model, _isTooMuch) = (steps, model, isTooMuch);
        _required = steps.Where(step => step.IsRequired).Aggregate(UInt128.Zero, (all, step) => all | step.Bit);
    }

    public static Verdict Check(History history, RequiredOrder order, Func<Socket> connectToRedis, int maxStates = DefaultMaxStates)
    {
        var deliveries = new Deliveries(history);
        if (deliveries.FindDifference(order) is { } difference)
        {
            return new Verdict.Wrong(difference);
        }

        using var redis = new ReferenceRedis(connectToRedis, history.Scope);
        Step[] steps = Step.Of(history, order, deliveries, redis);
        var model = new SerialModel(history, steps, deliveries, redis);
        return new OrderSearch(steps, model, states => states > maxStates || redis.Calls > MaxRedisCalls).Run();
    }

    private Verdict Run()
    {
        if (Complete(default))
        {
            return new Verdict.Same();
        }

        if (_hasGivenUp)
        {
            return new Verdict.Undecided();
        }

        (int[] path, State state) = _longest;
        IEnumerable<Step> rejected = _steps.Where(step => step.IsRequired && state.Allows(step) && _model.Apply(state, step) is null);
        return new Verdict.NoOrder(path, [.. rejected.Select(step => _model.Explain(state, step))]);
    }

    private bool Complete(State state)
    {
        if ((_required & ~state.Applied) == 0)
        {
            return true;
        }

        _hasGivenUp |= _isTooMuch(_visited.Count);
        if (_hasGivenUp || !_visited.Add(state))
        {
            return false;
        }

        if (_path.Count > _longest.Path.Length)
        {
            _longest = ([.. _path], state);
        }

        // Two kinds of step need no alternatives: one that commutes with all that can precede it, and a read that fits now.
        foreach (Step step in _steps)
        {
            if (step.IsRequired && state.Allows(step) && ((step.Conflicts & ~state.Applied) == 0 || IsFittingRead(state, step)))
            {
                return TryNext(state, step);
            }
        }

        return Array.Exists(_steps, step => state.Allows(step) && TryNext(state, step));
    }

    private bool IsFittingRead(State state, Step step) =>
        step.IsRead && !step.Request.IsWatch && step.Request.Tags.Length == 0 && _model.Apply(state, step) is not null;

    private bool TryNext(State state, Step step)
    {
        if (_hasGivenUp || _model.Apply(state, step) is not { } next)
        {
            return false;
        }

        // An operation with an unknown outcome that would change nothing here may as well never happen.
        if (!step.IsRequired && next.Values == state.Values && next.Doomed == state.Doomed)
        {
            return false;
        }

        _path.Add(step.Index);
        bool isComplete = Complete(next);
        _path.RemoveAt(_path.Count - 1);
        return isComplete;
    }
}
