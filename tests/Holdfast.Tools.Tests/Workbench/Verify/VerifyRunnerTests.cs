using Holdfast.Api;
using Holdfast.Client;
using Holdfast.Primitives;
using Holdfast.Verify;
using Holdfast.Workbench.Processes;
using Holdfast.Workbench.Verify;
using Holdfast.Workbench.Verify.Faults;
using Holdfast.Workbench.Verify.Testbeds;
using Fault = Holdfast.Workbench.Verify.Faults.Fault;

namespace Holdfast.Workbench.Tests.Verify;

public sealed class VerifyRunnerTests : IDisposable
{
    private readonly StringWriter _output = new();
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("holdfast-runner-");
    private readonly List<string> _faultEvents = [];
    private string? _exited;

    public void Dispose()
    {
        _output.Dispose();
        _folder.Delete(recursive: true);
    }

    [Fact]
    public async Task A_scenario_that_breaks_no_rule_passes()
    {
        await RunAsync(_ => Task.CompletedTask);
        Assert.EndsWith("totals\npassed: all held\n", _output.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_violation_is_explained_and_its_history_is_saved()
    {
        var violation = new Violation(3, nameof(ListOrder), "'t1;' is in 'list/0' twice")
        {
            KeyPrefix = "a1:3:",
            History = [new ClientOperation { Invoked = 1, Key = "list/0", Operation = Operation.Get }],
        };

        WorkbenchException failure = await FailAsync(WorkbenchFailure.RuleBroken, _ => throw new ViolationException(violation));

        Assert.Equal(
            "the cluster violated a guarantee: a write is missing, took effect twice, or appeared out of order; "
            + $"data, logs and the history are in {_folder.FullName}; --seed 7 repeats the same faults and operations",
            failure.Message);
        string expected = "(ListOrder; the keys have the prefix a1:3:)\n't1;' is in 'list/0' twice\n";
        Assert.EndsWith(expected, _output.ToString(), StringComparison.Ordinal);
        Assert.Single(await File.ReadAllLinesAsync(Path.Combine(_folder.FullName, "history.txt")));
    }

    [Fact]
    public async Task All_reported_rules_are_counted_and_the_first_ten_are_printed()
    {
        WorkbenchException failure = await FailAsync(WorkbenchFailure.RuleBroken, runner =>
        {
            Enumerable.Range(0, 12).ToList().ForEach(i => runner.ReportBroken($"write {i} is missing"));
            return Task.CompletedTask;
        });

        Assert.StartsWith("guarantee violations found: 12;", failure.Message, StringComparison.Ordinal);
        Assert.Equal(10, _output.ToString().Split('\n').Count(line => line.Contains("BROKEN: write", StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData(false, WorkbenchFailure.Incomplete)]
    [InlineData(true, WorkbenchFailure.RuleBroken)]
    public Task A_run_that_ends_early_is_incomplete_unless_a_rule_was_broken_before(bool breaksRule, WorkbenchFailure expected) =>
        FailAsync(expected, runner =>
        {
            if (breaksRule)
            {
                runner.ReportBroken("a write is missing");
            }

            throw new WorkbenchException("the cluster refused an administrative request");
        });

    [Fact]
    public async Task A_node_that_exits_during_the_start_is_no_verdict_on_the_cluster()
    {
        _exited = "node 1 exited unexpectedly";
        WorkbenchException failure = await FailAsync(WorkbenchFailure.Incomplete, _ => Task.CompletedTask);
        Assert.Contains("before any fault was injected: node 1 exited unexpectedly", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public Task A_wait_that_times_out_breaks_a_rule() => FailAsync(
        WorkbenchFailure.RuleBroken,
        runner => runner.WaitForAsync("a reply", () => Task.FromResult<string?>(null), TimeSpan.Zero, CancellationToken.None));

    [Fact]
    public Task A_violation_found_in_the_background_ends_the_current_wait() => FailAsync(WorkbenchFailure.RuleBroken, runner =>
    {
        runner.BackgroundCheck = Task.FromException(new ViolationException(Violation.EqualReplicas, "replicas differ"));
        return runner.WaitUntilAsync("a reply", () => true, CancellationToken.None);
    });

    [Fact]
    public async Task A_node_that_exits_during_a_fault_breaks_a_rule_and_the_fault_is_still_ended()
    {
        await FailAsync(
            WorkbenchFailure.RuleBroken,
            runner => runner.InjectFaultsAsync(runner.Testbed.EnableFaults(), () => Task.CompletedTask, CancellationToken.None));

        Assert.Equal(["begin", "end"], _faultEvents);
        Assert.EndsWith("(liveness)\nnode 1 exited unexpectedly\n", _output.ToString(), StringComparison.Ordinal);
    }

    private async Task<WorkbenchException> FailAsync(WorkbenchFailure expected, Func<VerifyRunner, Task> body)
    {
        WorkbenchException failure = await Assert.ThrowsAsync<WorkbenchException>(() => RunAsync(body));
        Assert.Equal(expected, failure.Failure);
        Assert.DoesNotContain("passed:", _output.ToString(), StringComparison.Ordinal);
        return failure;
    }

    private async Task RunAsync(Func<VerifyRunner, Task> body)
    {
        var host = new VerifyHost(_output, TimeProvider.System, options => new HoldfastClient(options), new ProcessCommand("false", []));
        await using var testbed = new FakeTestbed(this);
        await new VerifyRunner(host, testbed, new VerifyPlan(TimeSpan.FromMinutes(1), Seed: 7, ["kill"]))
            .RunAsync(runner => new FakeScenario(runner, body), CancellationToken.None);
    }

    /// <summary>A healthy cluster without nodes, whose only fault makes a node exit.</summary>
    private sealed class FakeTestbed(VerifyRunnerTests test) : ITestbed, IFaults
    {
        public string Description => "no cluster";

        public HoldfastClientOptions Clients { get; } = new();

        public HealthProbe Health { get; } = new([]);

        public string Folder => test._folder.FullName;

        public Task StartAsync() => Task.CompletedTask;

        public IFaults EnableFaults() => this;

        public Fault Draw(string name, SeededRandom random) => new(name, null, () => RecordAsync("begin"), () => RecordAsync("end"));

        public string? FindExited() => test._exited;

        public ValueTask DisposeAsync() => Health.DisposeAsync();

        private Task RecordAsync(string step)
        {
            test._faultEvents.Add(step);
            test._exited = "node 1 exited unexpectedly";
            return Task.CompletedTask;
        }
    }

    private sealed class FakeScenario(VerifyRunner runner, Func<VerifyRunner, Task> body) : IScenario
    {
        public string Guarantees => "all held";

        public void PrintHeader() => runner.Timeline.Note("begins");

        public Task SetUpAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task RunAsync(CancellationToken cancellationToken) => body(runner);

        public string TakeStatistics(TimeSpan elapsed) => "";

        public void PrintSummary() => runner.Host.Out.WriteLine("totals");

        public ValueTask DisposeAsync() => ValueTask.CompletedTask;
    }
}
