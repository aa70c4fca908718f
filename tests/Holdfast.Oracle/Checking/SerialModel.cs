using Holdfast.Oracle.Protocol;
using Holdfast.Oracle.Recording;

namespace Holdfast.Oracle.Checking;

/// <summary>A point in a serial order.</summary>
/// <param name="Applied">The steps that have taken effect.</param>
/// <param name="Doomed">The transactions that will abort, because a key that they watch has changed.</param>
/// <param name="Values">The values of the keys.</param>
internal readonly record struct State(UInt128 Applied, UInt128 Doomed, KeyValues Values)
{
    public bool Has(Step step) => (Applied & step.Bit) != 0;

    public bool Allows(Step step) => !Has(step) && (step.Predecessors & ~Applied) == 0;
}

/// <summary>Decides whether a step can come next in a serial order, by comparing what the clients saw with what Redis does.</summary>
internal sealed class SerialModel(History history, Step[] steps, Deliveries deliveries, ReferenceRedis redis)
{
    private readonly ReplyComparison _replies = new(history);
    private readonly Dictionary<(Step, KeyValues, bool), bool> _matches = [];
    private readonly Step[] _guarded = [.. steps.Where(step => step.Watch is not null)];
    private readonly Step[] _publishers = history.WasHealthy ? [.. steps.Where(step => step.Request.Tags.Length > 0)] : [];

    /// <summary>The state after the step; null if the clients would have seen something else.</summary>
    public State? Apply(State state, Step step)
    {
        Effect effect = EffectOf(state, step);
        if (!Matches(state, step, effect) || FindOvertaken(state, step, effect) is not null)
        {
            return null;
        }

        UInt128 doomed = state.Doomed & ~step.Bit;
        foreach (Step transaction in _guarded)
        {
            if (transaction != step && state.Has(transaction.Watch!) && !state.Has(transaction) && (doomed & transaction.Bit) == 0
                && Touches(state, step, transaction.Watch!.Keys))
            {
                doomed |= transaction.Bit;
            }
        }

        return new State(state.Applied | step.Bit, doomed, state.Values.Replace(step.Keys, effect.Values));
    }

    /// <summary>What Redis does with the step in this state, and the operation whose messages contradict that order, if any.</summary>
    public Mismatch Explain(State state, Step step)
    {
        Effect effect = EffectOf(state, step);
        return new Mismatch(step.Index, effect.Reply, effect.Messages, FindOvertaken(state, step, effect)?.Index);
    }

    private static bool IsDoomed(State state, Step step) => (state.Doomed & step.Bit) != 0;

    private Effect EffectOf(State state, Step step)
    {
        KeyValues values = state.Values.Only(step.Keys);
        if (IsDoomed(state, step))
        {
            return new Effect(Reply.NullArray(history.Scope.Protocol), values, []);
        }

        return step.Request.IsWatch ? new Effect(Reply.Ok, values, []) : redis.Run(step.Request, values);
    }

    private bool Matches(State state, Step step, Effect effect)
    {
        (Step, KeyValues, bool) input = (step, state.Values.Only(step.Keys), IsDoomed(state, step));
        if (!_matches.TryGetValue(input, out bool matches))
        {
            _matches[input] = matches = deliveries.Match(step.Index, effect.Messages)
                && (step.Operation.Outcome == Outcome.Unknown || _replies.Matches(step.Request, effect.Reply, step.Operation.Reply!));
        }

        return matches;
    }

    private bool Touches(State state, Step step, UInt128 keys) =>
        !step.IsRead && !IsDoomed(state, step) && (step.Keys & keys) != 0
        && redis.Touches(step.Request, state.Values.Only(step.Keys), step.Keys & keys);

    /// <summary>A publisher that uses a key that the step changes, but whose messages did not arrive in this order.</summary>
    private Step? FindOvertaken(State state, Step step, Effect effect) => Array.Find(_publishers, other =>
        (state.Has(other) ? deliveries.ArrivedBefore(step.Index, other.Index) : deliveries.ArrivedBefore(other.Index, step.Index))
        && effect.Values.Only(other.Keys) != state.Values.Only(step.Keys & other.Keys)
        && Touches(state, step, other.Keys));
}
