using Holdfast.Primitives;

namespace Holdfast.Verify.Tests.Checks;

/// <summary>Histories of one key: <c>NAME[ VALUE]=REPLY</c>, where the reply <c>?</c> is unknown and <c>!</c> is not applied.</summary>
public sealed class PipelineOrderTests
{
    [Theory]
    [InlineData("RPUSH a=1; LRANGE=a; DEL=1; LRANGE=; DEL=0")]
    [InlineData("GET=; INCR=1; GET=1; INCR=!; GET=1")]
    [InlineData("SET a=?; GET=")]
    [InlineData("SET a=?; SET b=OK; GET=b; GET=a")]
    [InlineData("RPUSH a=?; RPUSH b=?; LRANGE=b a")]
    [InlineData("INCR=?; INCR=?; INCR=2; GET=3")]
    [InlineData("SET a=OK; GET=?; GET=!; GET=a")]
    public void Allowed_orders_pass(string history) => Assert.Null(PipelineOrder.FindBroken(Parse(history)));

    [Theory]
    [InlineData("RPUSH a=1; LRANGE=; DEL=1")] // A read sees a later write.
    [InlineData("GET=1; INCR=1")]
    [InlineData("GET=a; SET a=?")]
    [InlineData("SET a=OK; GET=")] // A read overtakes a write.
    [InlineData("SET a=OK; SET b=OK; GET=a")] // A write overtakes a write.
    [InlineData("RPUSH a=2; RPUSH b=1")]
    [InlineData("RPUSH a=1; RPUSH b=?; LRANGE=b a")]
    [InlineData("SET a=!; GET=a")] // What was not applied takes effect.
    [InlineData("INCR=?; GET=2")] // A write takes effect twice.
    [InlineData("SET a=?; GET=a; SET b=OK; GET=a")]
    [InlineData("SET a=?; GET=a; GET=")] // A write is undone.
    public void Forbidden_orders_fail(string history) => Assert.NotNull(PipelineOrder.FindBroken(Parse(history)));

    [Fact]
    public void An_MSET_counts_for_each_of_its_keys_and_the_report_shows_the_commands()
    {
        PipelineCommand[] history =
        [
            new("MSET", ["a", "b"], "1") { Outcome = OperationOutcome.Done, Reply = "OK" },
            new("GET", ["a"]) { Outcome = OperationOutcome.Done, Reply = "1" },
            new("GET", ["b"]) { Outcome = OperationOutcome.Done, Reply = "" },
        ];
        Assert.Equal(
            "the last of these commands for 'b' got the wrong reply; if they had run in the order sent, "
                + "it would have returned '1':\n  MSET a 1 b 1 -> 'OK'\n  GET b -> ''",
            PipelineOrder.FindBroken(history));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void The_workload_exposes_a_server_that_answers_reads_after_the_writes_of_their_pipeline(bool readsLate)
    {
        var workload = new PipelineWorkload(0, new SeededRandom(1));
        Dictionary<string, List<string>> store = [];
        List<PipelineCommand> history = [];
        for (int i = 0; i < 20; i++)
        {
            PipelineCommand[] pipeline = [.. workload.Next()];
            foreach (int at in Enumerable.Range(0, pipeline.Length).OrderBy(at => readsLate && !pipeline[at].IsWrite))
            {
                pipeline[at] = pipeline[at] with { Outcome = OperationOutcome.Done, Reply = Serve(store, pipeline[at]) };
            }

            history.AddRange(pipeline);
        }

        history.AddRange(
            PipelineWorkload.ReadAll(history).Select(read => read with { Outcome = OperationOutcome.Done, Reply = Serve(store, read) }));
        Assert.Equal(7, history.DistinctBy(command => command.Name).Count());
        Assert.Equal(readsLate, PipelineOrder.FindBroken(history) is not null);
    }

    [Fact]
    public void After_a_write_of_unknown_outcome_the_workload_takes_new_keys()
    {
        var workload = new PipelineWorkload(0, new SeededRandom(1));
        List<PipelineCommand> history = [];
        for (int i = 0; i < 200; i++)
        {
            IReadOnlyList<PipelineCommand> unanswered = workload.Next();
            workload.Saw(unanswered);
            history.AddRange(unanswered);
        }

        Assert.InRange(
            history.Where(command => command.IsWrite).SelectMany(command => command.Keys).CountBy(key => key).Max(key => key.Value), 2, 5);
    }

    // A counter has an element for each increment.
    private static string Serve(Dictionary<string, List<string>> store, PipelineCommand command)
    {
        string key = command.Keys[0];
        List<string> held = store[key] = store.GetValueOrDefault(key) ?? [];
        switch (command.Name)
        {
            case "SET" or "MSET":
                command.Keys.ToList().ForEach(each => store[each] = [command.Value]);
                return "OK";
            case "RPUSH" or "INCR":
                held.Add(command.Name == "INCR" ? $"{held.Count + 1}" : command.Value);
                return $"{held.Count}";
            case "DEL":
                store.Remove(key);
                return held.Count == 0 ? "0" : "1";
            default:
                return command.Name == "GET" ? held.LastOrDefault("") : string.Join(' ', held);
        }
    }

    private static IEnumerable<PipelineCommand> Parse(string history) => history.Split("; ").Select(text =>
    {
        string[] sides = text.Split('=');
        string[] words = sides[0].Split(' ');
        return new PipelineCommand(words[0], ["key"], words.ElementAtOrDefault(1) ?? "")
        {
            Outcome = sides[1] switch { "?" => OperationOutcome.Unknown, "!" => OperationOutcome.NotApplied, _ => OperationOutcome.Done },
            Reply = sides[1],
        };
    });
}
