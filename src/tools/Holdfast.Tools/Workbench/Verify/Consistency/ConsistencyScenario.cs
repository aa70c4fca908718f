using System.Security.Cryptography;
using Holdfast.Client;
using Holdfast.Workbench.Verify.Clients;
using Holdfast.Workbench.Verify.Faults;

namespace Holdfast.Workbench.Verify.Consistency;

/// <summary>
/// Plain <c>verify</c>: clients read and write while faults are injected. Then the cluster must recover, and all replies and watch events
/// must be consistent with one order of the operations.
/// </summary>
internal sealed class ConsistencyScenario : IScenario
{
    /// <summary>This many replies show that the cluster works again, however slow the machine is.</summary>
    private const int RepliesBetweenFaults = ConsistencySummary.MinReplies / 2;

    /// <summary>Rounds of this age are checked and forgotten during the run, so that it can last for days.</summary>
    private static readonly TimeSpan CheckAge = TimeSpan.FromMinutes(1);

    /// <summary>A round that can't be checked within this time during faults is postponed until the cluster has recovered.</summary>
    private static readonly TimeSpan CheckTimeout = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(200);

    private readonly VerifyRunner _runner;
    private readonly VerifyHost _host;
    private readonly OperationStats _stats;
    private readonly RoundQueue _rounds;
    private readonly ClientPool _clients;
    private readonly IHoldfastClient _admin;
    private readonly KeyNames _names = new(Convert.ToHexStringLower(RandomNumberGenerator.GetBytes(6)));
    private readonly CancellationTokenSource _stopClients = new();
    private readonly List<Round> _postponed = [];
    private ConsistencySummary _summary;

    public ConsistencyScenario(VerifyRunner runner, VerifyPlan plan)
    {
        (_runner, _host) = (runner, runner.Host);
        _stats = new OperationStats(_host.Clock);
        _rounds = new RoundQueue(_host.Clock, runner.Timeline.Began);
        _admin = _host.Connect(runner.Testbed.Clients);
        _clients = new ClientPool(_host, runner.Testbed.Clients, _names, _stats, runner.Random.Fork(), plan.ReadsStale);
        _summary = new ConsistencySummary(_stats, runner.InjectedFaults);
    }

    public string Guarantees =>
        "all operations were linearizable, every acknowledged write took effect once, and the watch received all changes in order";

    public void PrintHeader()
    {
        _host.Out.WriteLine(_runner.Description);
        _host.Out.WriteLine($"{"",8}  {"",-48}  {OperationStats.Heading}");
        _runner.Timeline.Note("begins");
    }

    public Task SetUpAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        HoldfastClientOptions options = _runner.Testbed.Clients;
        IFaults faults = _runner.Testbed.EnableFaults();
        int partitions = (await _admin.GetPartitionsAsync(cancellationToken)).Count;
        await using IHoldfastClient watcher = _host.Connect(options);
        var watch = new WatchRecorder(watcher, _names, partitions, _runner.Random.Fork());
        await using var reader = new NativeStore(options, _names);
        await using var pipelineReader = new PipelineStore(options, _names);
        var pipelines = new PipelineChecker(pipelineReader, _host.Clock);
        var checker = new RoundChecker(reader, pipelines, watch, _host.Clock);
        using var stopWatch = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        Task watching = watch.RunAsync(stopWatch.Token);
        try
        {
            await WaitForWatchAsync(watch, cancellationToken);
            await RunClientsAsync(faults, checker, watch, cancellationToken);
            await CheckRemainingRoundsAsync(checker, cancellationToken);
        }
        finally
        {
            _summary = _summary with
            {
                CheckedKeys = checker.Keys,
                UndecidedKeys = checker.Undecided,
                WatchedChanges = watch.Changes,
                PipelinedCommands = pipelines.Commands,
            };
            await stopWatch.CancelAsync();
            await watching;
            if (_runner.Testbed.Folder is null)
            {
                await RemoveKeysAsync();
            }
        }
    }

    public string TakeStatistics(TimeSpan elapsed) => _stats.Take(elapsed);

    public void PrintSummary() => _summary.Print(_host.Out);

    public string? WhyInconclusive() => _summary.WhyInconclusive();

    public async ValueTask DisposeAsync()
    {
        await _admin.DisposeAsync();
        _stopClients.Dispose();
    }

    private async Task WaitForWatchAsync(WatchRecorder watch, CancellationToken cancellationToken)
    {
        try
        {
            await watch.Begun.WaitAsync(VerifyRunner.Timeout, _host.Clock, cancellationToken);
        }
        catch (TimeoutException)
        {
            throw new WorkbenchException(
                $"the result is inconclusive: the watch did not start within {VerifyRunner.Timeout.TotalMinutes} minutes");
        }
    }

    /// <summary>Keeps the clients busy during the faults, and until the cluster has recovered.</summary>
    private async Task RunClientsAsync(IFaults faults, RoundChecker checker, WatchRecorder watch, CancellationToken cancellationToken)
    {
        using var abort = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        ITestClient[] all = [.. _clients.Create()];
        Task clients = Task.WhenAll(all.Select(client => client.RunAsync(() => _rounds.Now, _stopClients.Token, abort.Token)));
        Task checking = _runner.BackgroundCheck = CheckOldRoundsAsync(checker, watch, abort.Token);
        _runner.Timeline.Note($"{ClientPool.Workers + _clients.Pipeliners} clients are writing and reading");
        try
        {
            try
            {
                await WaitForRepliesAsync(cancellationToken);
                await _runner.InjectFaultsAsync(faults, () => WaitForRepliesAsync(cancellationToken), cancellationToken);
                await _runner.WaitUntilHealthyAsync(cancellationToken);
                _runner.Timeline.Note("the cluster is healthy");
            }
            finally
            {
                // Also after a broken rule: a write that is still in flight could recreate a key after the cleanup.
                await _stopClients.CancelAsync();
                await clients;
            }

            await checking;
        }
        finally
        {
            await abort.CancelAsync();
            await Task.WhenAll(clients, checking).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            foreach (ITestClient client in all)
            {
                await client.DisposeAsync();
            }
        }
    }

    private Task WaitForRepliesAsync(CancellationToken cancellationToken)
    {
        int target = _stats.Answered + RepliesBetweenFaults;
        return _runner.WaitUntilAsync($"{RepliesBetweenFaults} replies to clients", () => _stats.Answered >= target, cancellationToken);
    }

    private async Task CheckOldRoundsAsync(RoundChecker checker, WatchRecorder watch, CancellationToken cancellationToken)
    {
        while (!_stopClients.IsCancellationRequested)
        {
            if (_rounds.TakePast(CheckAge) is not { } round)
            {
                await Task.Delay(PollInterval, _host.Clock, cancellationToken);
            }
            else if (await checker.FindAsync(round, CheckTimeout, cancellationToken) is { } violation)
            {
                _postponed.Add(violation.MayBeTransient ? round : throw ToException(violation));
            }
            else
            {
                watch.Forget(round.Number);
                await RemoveKeysAsync(round.Number);
            }
        }
    }

    private async Task CheckRemainingRoundsAsync(RoundChecker checker, CancellationToken cancellationToken)
    {
        _rounds.End();
        List<Round> remaining = [.. _postponed];
        while (_rounds.TakePast(TimeSpan.Zero) is { } round)
        {
            remaining.Add(round);
        }

        foreach (Round round in remaining)
        {
            if (await checker.FindAsync(round, VerifyRunner.Timeout, cancellationToken) is { } violation)
            {
                throw ToException(violation);
            }
        }
    }

    private ViolationException ToException(Violation violation) => new(violation with { KeyPrefix = $"{_names}{violation.Round}:" });

    /// <summary>Removes the keys of a round, or all keys of this run.</summary>
    private async Task RemoveKeysAsync(int? round = null)
    {
        try
        {
            await _admin.ClearAsync(round is { } one ? _names.AllOf(one) : _names.All);
        }
        catch (HoldfastException failure) when (round is null)
        {
            _runner.Timeline.Note($"could not delete the test keys with the prefix {_names}: {failure.Message}");
        }
        catch (HoldfastException)
        {
            // The final cleanup removes them.
        }
    }
}
