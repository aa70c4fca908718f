namespace Holdfast.Simulation.Tests.HandOverModel;

/// <summary>The steps of one connection that pipelines two requests through a router, and of the partitions that serve it.</summary>
internal sealed class ClientSteps(CallKind[] script, HandOverSteps handOvers, Rule? without)
{
    public static char LetterOf(int call) => (char)('a' + call);

    public IEnumerable<(object Step, ModelState Next)> From(ModelState state)
    {
        yield return ("the router learns the map", state with { Router = state.Map });
        if (state.Calls.Items.Length < script.Length && CanSend(state))
        {
            yield return ("the client sends", SendNext(state));
        }

        foreach (Message message in state.Sent.Items)
        {
            if (message is FinishFlush finish)
            {
                yield return (finish, Receive(state, finish));
            }
            else if (message is CallPart part)
            {
                foreach (ModelState next in Receive(state, part))
                {
                    yield return (part, next);
                }
            }
        }
    }

    private bool Has(Rule rule) => rule != without;

    private bool CanSend(ModelState state) =>
        !state.Router.IsMoving && state.Calls.Items.All(earlier => earlier.Result != Result.None
            || (earlier.Kind == CallKind.Write && script[state.Calls.Items.Length] == CallKind.Write
                && (earlier.Layout == state.Router || !Has(Rule.SessionDrainsAfterLayoutChange))));

    private ModelState SendNext(ModelState state)
    {
        int number = state.Calls.Items.Length;
        state = state with { Calls = state.Calls.Add(new Call(script[number], state.Router)) };
        return script[number] is CallKind.Write or CallKind.Read
            ? state.Send(new CallPart(number, state.Router.Owner))
            : state.Send(new CallPart(number, 0)).Send(new CallPart(number, 1));
    }

    private IEnumerable<ModelState> Receive(ModelState state, CallPart part) => state.Calls.Items[part.Call] switch
    {
        _ when state.Partitions[part.Partition].Flush == FlushPhase.Prepared => [],
        { Kind: CallKind.Write } => Write(state, part),
        { Result: not Result.None } => [],
        { Kind: CallKind.Read } => [Read(state, part)],
        { Kind: CallKind.Count } call when !call.HasReplied[part.Partition] => [Count(state, part)],
        { Kind: CallKind.Flush } call when !call.HasReplied[part.Partition] => [PrepareFlush(state, part)],
        _ => [],
    };

    private IEnumerable<ModelState> Write(ModelState state, CallPart part)
    {
        Partition partition = state.Partitions[part.Partition];
        if (!Has(Rule.RetriesKeepTheirPartition) && state.Calls.Items[part.Call].Result == Result.None)
        {
            yield return state.Send(part with { Partition = state.Router.Owner });
        }

        // A leader accepts a numbered write only after the unanswered ones before it (docs/adr/0009).
        if (part.Call == 1 && state.Calls.Items[0].Result == Result.None && partition.Results[0] == Result.None
            && state.Sent.Items.Contains(part with { Call = 0 }))
        {
            yield break;
        }

        bool isOwner = partition.Key is not null || !Has(Rule.WritesCheckOwnership);
        Result result = partition.Results[part.Call];
        if (!isOwner && (result == Result.None || !Has(Rule.StoredResultGoesFirst)))
        {
            result = Result.Moved;
            state = Has(Rule.MovedIsStored) ? Store(state, part, result) : state;
        }
        else if (result == Result.None)
        {
            if (!Has(Rule.NothingIsLoggedBehindGive) && state.Map.IsMoving)
            {
                yield return Apply(handOvers.Receive(state, new Give(state.Map.Move)), part);
            }

            (state, result) = (Apply(state, part), Result.Done);
        }

        // The reply is lost, or it arrives.
        yield return state;
        yield return Complete(state, part.Call, result);
    }

    private static ModelState Apply(ModelState state, CallPart write)
    {
        (Partition partition, char letter) = (state.Partitions[write.Partition], LetterOf(write.Call));
        state = state.Require(!state.TrueValue.Contains(letter), Hole.DoubledWrite)
            .Require(state.TrueValue.All(earlier => earlier < letter), Hole.ConnectionOrder)
            .Require(partition.Key is not { } key || key.Revision <= partition.Revision, Hole.RevisionFell);
        partition = partition with
        {
            Key = partition.Key is { } old ? new Key(old.Value + letter, partition.Revision + 1) : null,
            Revision = partition.Revision + 1,
            History = partition.History.Add(new Change(letter, Marker: null)),
        };
        return Store(state.With(write.Partition, partition) with { TrueValue = state.TrueValue + letter }, write, Result.Done);
    }

    private static ModelState Store(ModelState state, CallPart write, Result result)
    {
        Partition partition = state.Partitions[write.Partition];
        return state.With(write.Partition, partition with { Results = partition.Results.With(write.Call, result) });
    }

    private ModelState Read(ModelState state, CallPart part)
    {
        Key? key = state.Partitions[part.Partition].Key;
        return key is null && Has(Rule.ReadsCheckOwnership)
            ? Complete(state, part.Call, Result.Moved)
            : Complete(state, part.Call, Result.Done).Require(key?.Value == state.TrueValue, Hole.WrongRead);
    }

    private ModelState Count(ModelState state, CallPart part)
    {
        if (HasOtherVersion(state, part))
        {
            return Complete(state, part.Call, Result.Moved);
        }

        Call call = state.Calls.Items[part.Call];
        int keys = (state.Partitions[part.Partition].Key is null ? 0 : 1) + (part.Partition == 1 ? 1 : 0);
        call = call with { HasReplied = call.HasReplied.With(part.Partition, true), Keys = call.Keys + keys };
        state = state.With(part.Call, call);
        return call.HasReplied is (true, true) ? Complete(state, part.Call, Result.Done).Require(call.Keys == 2, Hole.WrongCount) : state;
    }

    private ModelState PrepareFlush(ModelState state, CallPart part)
    {
        if (HasOtherVersion(state, part))
        {
            return DecideFlush(state, part.Call, isCommitted: false);
        }

        Call call = state.Calls.Items[part.Call];
        call = call with { HasReplied = call.HasReplied.With(part.Partition, true) };
        state = state.With(part.Call, call).With(part.Partition, state.Partitions[part.Partition] with { Flush = FlushPhase.Prepared });
        return call.HasReplied is (true, true) ? DecideFlush(state with { TrueValue = "" }, part.Call, isCommitted: true) : state;
    }

    private static ModelState DecideFlush(ModelState state, int call, bool isCommitted) =>
        Complete(state, call, isCommitted ? Result.Done : Result.Moved)
            .Send(new FinishFlush(0, isCommitted)).Send(new FinishFlush(1, isCommitted));

    private static ModelState Receive(ModelState state, FinishFlush finish)
    {
        Partition partition = state.Partitions[finish.Partition];
        Key? key = finish.IsCommitted && partition.Key is { } old ? old with { Value = "" } : partition.Key;
        return partition.Flush == FlushPhase.Prepared
            ? state.With(finish.Partition, partition with { Flush = FlushPhase.Finished, Key = key })
            : state;
    }

    private bool HasOtherVersion(ModelState state, CallPart part) =>
        Has(Rule.RoundsNameVersions)
        && state.Calls.Items[part.Call].Layout.Versions[part.Partition] != state.Partitions[part.Partition].Version;

    private static ModelState Complete(ModelState state, int number, Result result) =>
        state.Calls.Items[number] is { Result: Result.None } call ? state.With(number, call with { Result = result }) : state;
}
