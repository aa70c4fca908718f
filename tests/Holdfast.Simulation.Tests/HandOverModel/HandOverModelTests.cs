using Xunit.Abstractions;

namespace Holdfast.Simulation.Tests.HandOverModel;

/// <summary>Checks the design of hand-overs (docs/adr/0085) on a small model. The simulator checks the code.</summary>
public class HandOverModelTests(ITestOutputHelper output)
{
    [Theory]
    [InlineData("Write Write Watch")]
    [InlineData("Write Read")]
    [InlineData("Count")]
    [InlineData("Flush Write")]
    [InlineData("Write Flush")]
    public void All_checks_hold_in_every_state(string workload)
    {
        ModelSearch search = Search(workload, without: null);

        (Hole Hole, string Steps)? found = search.Run();

        Assert.True(found is null, found.ToString());
        output.WriteLine($"{search.States.Count} states");
        Assert.Contains(search.States, state => state.Map is { Owner: 0, Versions: (2, 2) }
            && state.Calls.Items.Any(call => call is { Result: Result.Done, Layout.Version: 2 }));
    }

    [Theory]
    [InlineData(Rule.OldGiveIsIgnored, "Read", Hole.MoveCannotFinish)]
    [InlineData(Rule.EmptyGiveIsLogged, "Read", Hole.MapNamesWrongOwner)]
    [InlineData(Rule.OldTakeIsIgnored, "Read", Hole.TwoOwners)]
    [InlineData(Rule.EndNamesItsMove, "Read", Hole.MapNamesWrongOwner)]
    [InlineData(Rule.ParcelIsKeptUntilDrop, "Read", Hole.MoveCannotFinish)]
    [InlineData(Rule.GiveWaitsForTransactions, "Write Flush", Hole.WrongValue)]
    [InlineData(Rule.TakeWaitsForTransactions, "Flush Write", Hole.WrongValue)]
    [InlineData(Rule.TakeRaisesRevision, "Write", Hole.RevisionFell)]
    [InlineData(Rule.NothingIsLoggedBehindGive, "Write", Hole.WrongValue)]
    [InlineData(Rule.WritesCheckOwnership, "Write", Hole.WrongValue)]
    [InlineData(Rule.ReadsCheckOwnership, "Read", Hole.WrongRead)]
    [InlineData(Rule.StoredResultGoesFirst, "Write", Hole.RefusedWriteApplied)]
    [InlineData(Rule.MovedIsStored, "Write", Hole.RefusedWriteApplied)]
    [InlineData(Rule.RetriesKeepTheirPartition, "Write", Hole.RefusedWriteApplied)]
    [InlineData(Rule.SessionDrainsAfterLayoutChange, "Write Write", Hole.ConnectionOrder)]
    [InlineData(Rule.RoundsNameVersions, "Count", Hole.WrongCount)]
    [InlineData(Rule.WatchWaitsAtTargetMarker, "Write Write Watch", Hole.WrongWatch)]
    public void A_check_fails_without_the_rule(Rule rule, string workload, Hole expected)
    {
        (Hole Hole, string Steps)? found = Search(workload, rule).Run();

        output.WriteLine(found?.Steps ?? "");
        Assert.Equal(expected, found?.Hole);
    }

    private static ModelSearch Search(string workload, Rule? without)
    {
        string[] words = workload.Split(' ');
        return new([.. words.Where(word => word != "Watch").Select(Enum.Parse<CallKind>)], words.Contains("Watch"), without);
    }
}
