namespace Holdfast.Simulation.Tests.HandOverModel;

/// <summary>A breadth-first search through all states of the model, with all rules or without one.</summary>
internal sealed class ModelSearch
{
    private readonly Rule? _without;
    private readonly bool _hasWatch;
    private readonly HandOverSteps _handOvers;
    private readonly ClientSteps _client;
    private readonly Dictionary<ModelState, (ModelState State, object Step)?> _reachedFrom = [];

    public ModelSearch(CallKind[] script, bool hasWatch, Rule? without = null)
    {
        (_without, _hasWatch) = (without, hasWatch);
        _handOvers = new HandOverSteps(without);
        _client = new ClientSteps(script, _handOvers, without);
    }

    public IReadOnlyCollection<ModelState> States => _reachedFrom.Keys;

    /// <summary>The failed check that takes the fewest steps, and those steps; null if all checks hold in all states.</summary>
    public (Hole Hole, string Steps)? Run()
    {
        Queue<ModelState> queue = new([new ModelState()]);
        _reachedFrom.Add(queue.Peek(), null);
        while (queue.TryDequeue(out ModelState? state))
        {
            if (Check(state) is { } hole)
            {
                return (hole, StepsTo(state));
            }

            foreach ((object step, ModelState next) in _handOvers.From(state).Concat(_client.From(state)).Concat(WatchSteps(state)))
            {
                if (!ReferenceEquals(next, state) && _reachedFrom.TryAdd(next, (state, step)))
                {
                    queue.Enqueue(next);
                }
            }
        }

        return null;
    }

    private IEnumerable<(object Step, ModelState Next)> WatchSteps(ModelState state)
    {
        for (int partition = 0; _hasWatch && partition < 2; partition++)
        {
            int position = state.WatchPosition[partition];
            if (state.Partitions[partition].History.Items.Skip(position).ToArray() is [var change, ..] && CanPass(state, partition, change))
            {
                yield return ("the watch reads", state with
                {
                    WatchPosition = state.WatchPosition.With(partition, position + 1),
                    WatchedWrites = state.WatchedWrites + change.Letter,
                });
            }
        }
    }

    private bool CanPass(ModelState state, int partition, Change change) =>
        change.Marker is not { } move || partition == move.Source || _without == Rule.WatchWaitsAtTargetMarker
        || state.Partitions[move.Source].History.Items.Take(state.WatchPosition[move.Source]).Contains(change);

    private Hole? Check(ModelState state)
    {
        (Partition first, Partition second) = state.Partitions;
        Partition owner = first.Key is null ? second : first;
        bool isWatchRight = !_hasWatch
            || (WatchSteps(state).Any() ? state.TrueValue.StartsWith(state.WatchedWrites, StringComparison.Ordinal)
                : state.TrueValue == state.WatchedWrites);
        bool isRefusedApplied = state.Calls.Items.Index()
            .Any(call => call.Item.Result == Result.Moved && state.TrueValue.Contains(ClientSteps.LetterOf(call.Index)));
        return state
            .Require(first.Key is null || second.Key is null, Hole.TwoOwners)
            .Require(state.Map.IsMoving || state.Partitions[state.Map.Owner].Key is not null, Hole.MapNamesWrongOwner)
            .Require(!state.Map.IsMoving || _handOvers.CanFinish(state), Hole.MoveCannotFinish)
            .Require(owner.Key is not { } key || owner.Flush == FlushPhase.Prepared || key.Value == state.TrueValue, Hole.WrongValue)
            .Require(!isRefusedApplied, Hole.RefusedWriteApplied)
            .Require(isWatchRight, Hole.WrongWatch)
            .Hole;
    }

    private string StepsTo(ModelState state) => _reachedFrom[state] is var (earlier, step) ? $"{StepsTo(earlier)}\n{step}" : "";
}
