using System.Runtime.ExceptionServices;
using Holdfast.Client;
using Holdfast.Primitives;
using Holdfast.Workbench.Processes;
using Holdfast.Workbench.Verify.Faults;
using Holdfast.Workbench.Verify.Testbeds;

namespace Holdfast.Workbench.Verify;

/// <summary>
/// Runs a scenario on a cluster. It starts the cluster, gives the scenario the means to wait and to inject faults, collects broken
/// rules and prints the verdict. Once the scenario is set up, a node that exits and a wait that times out are broken rules too.
/// </summary>
internal sealed class VerifyRunner
{
    /// <summary>Enough for a busy machine; on an idle one a cluster recovers in seconds.</summary>
    public static readonly TimeSpan Timeout = TimeSpan.FromMinutes(2);

    /// <summary>One broken rule often breaks many more.</summary>
    private const int MaxPrinted = 10;

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(200);

    private readonly VerifyPlan? _plan;
    private IScenario? _scenario;
    private Violation? _violation;
    private int _brokenRules;

    /// <param name="host">The surrounding program.</param>
    /// <param name="testbed">The cluster.</param>
    /// <param name="plan">The faults; null for a scenario without any.</param>
    public VerifyRunner(VerifyHost host, ITestbed testbed, VerifyPlan? plan)
    {
        (Host, Testbed, _plan) = (host, testbed, plan);
        Random = new SeededRandom(plan?.Seed ?? 0);
        Timeline = new Timeline(host.Out, host.Clock, elapsed => _scenario?.TakeStatistics(elapsed) ?? "");
    }

    public VerifyHost Host { get; }

    public ITestbed Testbed { get; }

    public SeededRandom Random { get; }

    public Timeline Timeline { get; }

    /// <summary>The cluster and the seed, for the first line.</summary>
    public string Description => _plan is null ? Testbed.Description : $"{Testbed.Description}; --seed {_plan.Seed}";

    /// <summary>The names of the faults that were injected so far.</summary>
    public HashSet<string> InjectedFaults { get; } = new(StringComparer.Ordinal);

    /// <summary>Work of the scenario that runs concurrently. If it fails, the current wait ends with its exception.</summary>
    public Task? BackgroundCheck { get; set; }

    private Poller Poller => new(Timeout, PollInterval)
    {
        Clock = Host.Clock,
        Guard = ThrowIfFailed,
        IsTransient = failure => failure is HoldfastException, // The node that got the request is starting or leaving.
    };

    /// <summary>Runs a scenario, and returns if the cluster passed.</summary>
    /// <exception cref="WorkbenchException">A rule was broken, or the run could not be completed.</exception>
    public async Task RunAsync(Func<VerifyRunner, IScenario> createScenario, CancellationToken cancellationToken)
    {
        await using IScenario scenario = _scenario = createScenario(this);
        scenario.PrintHeader();
        await StartAsync(scenario, cancellationToken);
        string? incomplete = null;
        try
        {
            await scenario.RunAsync(cancellationToken);
        }
        catch (ViolationException broken)
        {
            _violation = broken.Violation;
        }
        catch (PollTimeoutException timeout)
        {
            _violation = new Violation(null, Violation.Liveness, timeout.Message);
        }
        catch (WorkbenchException failure)
        {
            // Rules that were broken before it still decide the verdict.
            incomplete = $"{failure.Message}{Hint()}";
        }

        PrintVerdict(scenario, incomplete);
    }

    /// <summary>Records a broken rule after which the scenario continues. Thread-safe.</summary>
    public void ReportBroken(string rule)
    {
        if (Interlocked.Increment(ref _brokenRules) <= MaxPrinted)
        {
            Timeline.Note($"BROKEN: {rule}");
        }
    }

    /// <summary>Waits until a condition holds.</summary>
    public Task WaitUntilAsync(string what, Func<bool> condition, CancellationToken cancellationToken) =>
        Poller.UntilAsync(what, () => Task.FromResult(condition()), cancellationToken);

    /// <summary>Repeats a query until it returns something other than null.</summary>
    public Task<T> WaitForAsync<T>(string what, Func<Task<T?>> query, TimeSpan timeout, CancellationToken cancellationToken)
        where T : class => (Poller with { Timeout = timeout }).ForAsync(what, query, cancellationToken);

    /// <summary>Waits until the cluster reports no problem.</summary>
    public async Task WaitUntilHealthyAsync(CancellationToken cancellationToken)
    {
        string? problem = null;
        try
        {
            await Poller.UntilAsync("a healthy cluster", IsHealthyAsync, cancellationToken);
        }
        catch (PollTimeoutException)
        {
            throw new ViolationException(Violation.Liveness,
                $"the cluster did not recover within {Timeout.TotalMinutes} minutes: {problem}");
        }

        async Task<bool> IsHealthyAsync()
        {
            problem = await Testbed.Health.FindProblemAsync(cancellationToken);
            return problem is null;
        }
    }

    /// <summary>Injects the plan's faults until its time is over.</summary>
    /// <param name="faults">The faults of the cluster.</param>
    /// <param name="waitForProgress">Called after each fault, because the next shows nothing new if the cluster is still stalled.</param>
    /// <param name="cancellationToken">Cancels it.</param>
    public async Task InjectFaultsAsync(IFaults faults, Func<Task> waitForProgress, CancellationToken cancellationToken)
    {
        VerifyPlan plan = _plan ?? throw Invariant.Unreachable("a scenario with faults has a plan");
        var schedule = new FaultPlan(plan.Faults, faults, Random.Fork());
        for (long start = Host.Clock.GetTimestamp(); Host.Clock.GetElapsedTime(start) < plan.Duration;)
        {
            (TimeSpan pause, IReadOnlyList<Fault> next, TimeSpan duration) = schedule.Next();
            TimeSpan left = plan.Duration - Host.Clock.GetElapsedTime(start);
            pause = Min(pause, left / 2);
            await DelayAsync(pause, cancellationToken);
            await InjectAsync(next, Min(duration, left - pause), cancellationToken);
            await waitForProgress();
        }

        Timeline.Note("all faults have ended");
    }

    private static TimeSpan Min(TimeSpan first, TimeSpan second) => first < second ? first : second;

    private async Task StartAsync(IScenario scenario, CancellationToken cancellationToken)
    {
        try
        {
            await Testbed.StartAsync();
            await WaitUntilHealthyAsync(cancellationToken);
            await scenario.SetUpAsync(cancellationToken);
        }
        catch (Exception failure) when (failure is ViolationException or PollTimeoutException)
        {
            string logs = Testbed.Folder is { } folder ? $"; its logs are in {folder}" : "";
            throw new WorkbenchException($"the cluster was unhealthy before any fault was injected: {failure.Message}{logs}");
        }
    }

    private async Task InjectAsync(IReadOnlyList<Fault> faults, TimeSpan duration, CancellationToken cancellationToken)
    {
        List<Fault> active = [];
        bool isComplete = false;
        try
        {
            foreach (Fault fault in faults)
            {
                Timeline.Note(fault.Begins);
                InjectedFaults.Add(fault.Name);
                active.Add(fault);
                await fault.BeginAsync();
            }

            await DelayAsync(duration, cancellationToken);
            isComplete = true;
        }
        finally
        {
            foreach (Fault fault in active)
            {
                await fault.EndAsync();
                if (isComplete && fault.Ends is { } ends)
                {
                    Timeline.Note(ends);
                }
            }
        }
    }

    private async Task DelayAsync(TimeSpan time, CancellationToken cancellationToken)
    {
        for (long start = Host.Clock.GetTimestamp(); Host.Clock.GetElapsedTime(start) < time;)
        {
            ThrowIfFailed();
            await Task.Delay(Min(PollInterval, time), Host.Clock, cancellationToken);
        }
    }

    private void ThrowIfFailed()
    {
        if (Testbed.FindExited() is { } exited)
        {
            throw new ViolationException(Violation.Liveness, exited);
        }

        if (BackgroundCheck?.Exception?.InnerException is { } failure)
        {
            ExceptionDispatchInfo.Throw(failure);
        }
    }

    private void PrintVerdict(IScenario scenario, string? incomplete)
    {
        Host.Out.WriteLine();
        scenario.PrintSummary();
        ThrowIfBroken();
        if ((incomplete ?? scenario.WhyInconclusive()) is { } reason)
        {
            throw new WorkbenchException(reason);
        }

        Host.Out.WriteLine($"passed: {scenario.Guarantees}");
    }

    private void ThrowIfBroken()
    {
        if (_violation is { } violation)
        {
            string keys = violation.KeyPrefix is { } prefix ? $"; the keys have the prefix {prefix}" : "";
            Host.Out.WriteLine($"BROKEN: {violation.Meaning} ({violation.Rule}{keys})");
            Array.ForEach(violation.Details.Split('\n'), Host.Out.WriteLine);
            bool hasHistory = Testbed.Folder is { } folder && violation.TrySaveHistory(folder);
            throw new WorkbenchException(
                $"the cluster violated a guarantee: {violation.Meaning}{Hint(hasHistory)}", WorkbenchFailure.RuleBroken);
        }

        if (_brokenRules > 0)
        {
            throw new WorkbenchException($"guarantee violations found: {_brokenRules}{Hint()}", WorkbenchFailure.RuleBroken);
        }
    }

    private string Hint(bool hasHistory = false) =>
        (Testbed.Folder is { } folder ? $"; {(hasHistory ? "data, logs and the history" : "data and logs")} are in {folder}" : "")
        + (_plan is null ? "" : $"; --seed {_plan.Seed} repeats the same faults and operations");
}
