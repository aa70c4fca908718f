namespace Holdfast.Simulation.Tests.HandOverModel;

/// <summary>
/// The steps of a hand-over. A reply makes its controller send the next request, and every request stays in
/// <see cref="ModelState.Sent"/>. That covers any number of controllers, which replace each other at any step and keep running.
/// </summary>
internal sealed class HandOverSteps(Rule? without)
{
    /// <summary>A move and the move back, or a second attempt if the first gave nothing.</summary>
    private const int Moves = 2;

    public IEnumerable<(object Step, ModelState Next)> From(ModelState state)
    {
        if (!state.Map.IsMoving && state.Map.Version < Moves)
        {
            yield return ("announce", (state with { Map = state.Map with { IsMoving = true } }).Send(new Give(state.Map.Move)));
        }

        foreach (Message message in state.Sent.Items)
        {
            yield return (message, Receive(state, message));
            if (message is Give give)
            {
                yield return ("give nothing", Receive(state, give, isTooHeavy: true));
            }
        }
    }

    /// <summary>Whether a new controller can end the move from the map alone, after all earlier requests were lost.</summary>
    public bool CanFinish(ModelState state)
    {
        // Transaction recovery ends what is prepared, without help from the move.
        Pair<Partition> recovered = new(state.Partitions.First with { Flush = default }, state.Partitions.Second with { Flush = default });
        state = state with { Partitions = recovered };
        for (Message? next = new Give(state.Map.Move); next is not null; next = state.Sent.Items.SingleOrDefault())
        {
            state = Receive(state with { Sent = new([]) }, next);
        }

        return !state.Map.IsMoving && state.Partitions[state.Map.Owner].Key is not null;
    }

    public ModelState Receive(ModelState state, Message message) => message switch
    {
        Give give => Receive(state, give, isTooHeavy: false),
        Take take => Receive(state, take),
        Drop drop => Receive(state, drop),
        End end => Receive(state, end),
        _ => state,
    };

    private bool Has(Rule rule) => rule != without;

    private ModelState Receive(ModelState state, Give give, bool isTooHeavy)
    {
        Move move = give.Move;
        Partition source = state.Partitions[move.Source];
        if (Has(Rule.OldGiveIsIgnored) ? move.Id <= source.Version : move.Id == source.Version)
        {
            return ContinueAfterGive(state, move, source);
        }

        if (source.Flush == FlushPhase.Prepared && Has(Rule.GiveWaitsForTransactions))
        {
            return state;
        }

        if (isTooHeavy || source.Key is not { } key)
        {
            source = source with { Version = Has(Rule.EmptyGiveIsLogged) ? move.Id : source.Version, HasGiven = false };
            return ContinueAfterGive(state.With(move.Source, source), move, source);
        }

        source = source with
        {
            Key = null,
            Version = move.Id,
            HasGiven = true,
            Parcel = new Parcel(move, key, source.Revision),
            History = source.History.Add(new Change(Letter: null, move)),
        };
        state = state.With(move.Source, Has(Rule.ParcelIsKeptUntilDrop) ? source : source with { Parcel = null });
        return ContinueAfterGive(state, move, source);
    }

    // A reply without a parcel means that there was none, or that an earlier controller has dropped it.
    private static ModelState ContinueAfterGive(ModelState state, Move move, Partition source) =>
        state.Send(source.Parcel is { } parcel && parcel.Move == move ? new Take(parcel) : new End(move, source.HasGiven));

    private ModelState Receive(ModelState state, Take take)
    {
        Move move = take.Parcel.Move;
        Partition target = state.Partitions[move.Target];
        if (Has(Rule.OldTakeIsIgnored) ? move.Id <= target.Version : move.Id == target.Version)
        {
            return state.Send(new Drop(move));
        }

        if (target.Flush == FlushPhase.Prepared && Has(Rule.TakeWaitsForTransactions))
        {
            return state;
        }

        target = target with
        {
            Key = take.Parcel.Key,
            Version = move.Id,
            Revision = Has(Rule.TakeRaisesRevision) ? Math.Max(target.Revision, take.Parcel.SourceRevision) : target.Revision,
            History = target.History.Add(new Change(Letter: null, move)),
        };
        return state.With(move.Target, target).Send(new Drop(move));
    }

    private ModelState Receive(ModelState state, Drop drop)
    {
        Partition source = state.Partitions[drop.Move.Source];
        return state.With(drop.Move.Source, source.Parcel?.Move == drop.Move ? source with { Parcel = null } : source)
            .Send(new End(drop.Move, HasGiven: true));
    }

    private ModelState Receive(ModelState state, End end)
    {
        (Layout map, Move move) = (state.Map, state.Map.Move);
        if (!map.IsMoving || (end.Move != move && Has(Rule.EndNamesItsMove)))
        {
            return state;
        }

        Pair<int> versions = map.Versions.With(move.Source, move.Id);
        return state with
        {
            Map = end.HasGiven ? new(move.Target, versions.With(move.Target, move.Id), false) : new(move.Source, versions, false),
        };
    }
}
