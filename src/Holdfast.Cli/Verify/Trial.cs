using System.Security.Cryptography;
using Holdfast.Cli.Hosting;
using Holdfast.Cli.Verify.Clients;
using Holdfast.Cli.Verify.Faults;
using Holdfast.Cli.Verify.Judging;
using Holdfast.Cli.Verify.Testbeds;
using Holdfast.Client;
using Holdfast.Primitives;

namespace Holdfast.Cli.Verify;

/// <summary>Clients work with a cluster while things go wrong with it; then it has to recover, and all that clients were told has to fit together.</summary>
internal sealed class Trial : IAsyncDisposable
{
    /// <summary>Rounds that are so old are judged meanwhile, so that a run may last for days.</summary>
    private static readonly TimeSpan OldAge = TimeSpan.FromMinutes(1);

    private static readonly TimeSpan Look = TimeSpan.FromMilliseconds(200);

    /// <summary>What a busy machine may take; a cluster on one that is idle needs seconds.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    /// <summary>So many answers show that the cluster works: what goes wrong next meets no cluster that stands still, however slow the machine is.</summary>
    private const int SomeAnswers = TrialResult.LeastAnswers / 2;

    /// <summary>How long it is tried to judge something while things go wrong.</summary>
    private static readonly TimeSpan ShortPatience = TimeSpan.FromSeconds(5);

    private readonly CliHost _host;
    private readonly ITestbed _testbed;
    private readonly TrialPlan _plan;
    private readonly SeededRandom _random;
    private readonly Tally _tally;
    private readonly Timeline _timeline;
    private readonly Rounds _rounds;
    private readonly Crowd _crowd;
    private readonly KeyNames _names = new(Convert.ToHexStringLower(RandomNumberGenerator.GetBytes(6)));
    private readonly CancellationTokenSource _over = new();
    private readonly List<Round> _postponed = [];
    private readonly HashSet<string> _seen = new(StringComparer.Ordinal);
    private readonly ClientLease _reader;

    public Trial(CliHost host, ITestbed testbed, TrialPlan plan)
    {
        (_host, _testbed, _plan) = (host, testbed, plan);
        _random = new SeededRandom(plan.Seed);
        _tally = new Tally(host.Clock);
        _timeline = new Timeline(host.Out, host.Clock, _tally.Take);
        _rounds = new Rounds(host.Clock, _timeline.Began);
        _reader = host.Connect(testbed.Clients);
        _crowd = new Crowd(host, testbed.Clients, _names, _tally, _random.Fork(), plan.ReadsStale);
    }

    /// <summary>Runs it, and gives what came of it.</summary>
    /// <exception cref="CommandFailedException">The cluster didn't start.</exception>
    public async Task<TrialResult> RunAsync(CancellationToken cancellationToken)
    {
        PrintHead();
        await _testbed.StartAsync();
        if (await RecoverAsync(cancellationToken) is { } trouble)
        {
            throw new CommandFailedException($"the cluster is not healthy before anything was done to it: {trouble.Broken}{(_testbed.Evidence is { } folder ? $"; its logs are in {folder}" : "")}");
        }

        _testbed.Expose();
        int partitions = (await _reader.Client.GetClusterAsync(cancellationToken)).Partitions;
        await using ClientLease watching = _host.Connect(_testbed.Clients);
        var watch = new WatchRecorder(watching.Client, _names, partitions, _random.Fork());
        await using var reader = new NativeStore(_testbed.Clients, _names);
        await using var pipelineReader = new PipelineStore(_testbed.Clients, _names);
        var pipelines = new PipelineJudge(pipelineReader, _host.Clock);
        var judge = new Judge(reader, pipelines, watch, _host.Clock);
        using var watches = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        Task watched = watch.RunAsync(watches.Token);
        try
        {
            await watch.Begun.WaitAsync(Patience, _host.Clock, cancellationToken);
            Finding? found = await WorkAsync(judge, watch, cancellationToken) ?? await JudgeRestAsync(judge, cancellationToken);
            return new TrialResult(found, _names, _tally, judge.Keys, judge.Undecided, watch.Changes, _seen)
            {
                Pipelined = pipelines.Commands,
            };
        }
        catch (TimeoutException)
        {
            throw new CommandFailedException($"this could not be judged: no watch had begun after {Patience.TotalMinutes} minutes");
        }
        finally
        {
            await watches.CancelAsync();
            await watched;
            if (_testbed.Evidence is null)
            {
                await RemoveKeysAsync();
            }
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _reader.DisposeAsync();
        _over.Dispose();
    }

    private void PrintHead()
    {
        _host.Out.WriteLine($"{_testbed.Description}; --seed {_plan.Seed}");
        _host.Out.WriteLine($"{"",8}  {"",-48}  {Tally.Heading}");
        _timeline.Note("begins");
    }

    /// <summary>Lets clients work and things go wrong, and then the cluster recover.</summary>
    private async Task<Finding?> WorkAsync(Judge judge, WatchRecorder watch, CancellationToken cancellationToken)
    {
        using var abort = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        ITestClient[] all = [.. _crowd.Make()];
        Task clients = Task.WhenAll(all.Select(client => client.RunAsync(() => _rounds.Now, _over.Token, abort.Token)));
        Task<Finding?> judging = JudgePastAsync(judge, watch, abort.Token);
        _timeline.Note($"{Crowd.Workers + _crowd.Pipeliners} clients write and read");
        try
        {
            Finding? found = await LetFailAsync(judging, cancellationToken);
            _timeline.Note("nothing is wrong any more");
            found ??= await RecoverAsync(cancellationToken);
            if (found is null)
            {
                _timeline.Note("the cluster is healthy");
            }

            await _over.CancelAsync();
            await clients;
            return found ?? await judging;
        }
        finally
        {
            await abort.CancelAsync();
            await Task.WhenAll(clients, judging).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            foreach (ITestClient client in all)
            {
                await client.DisposeAsync();
            }
        }
    }

    private async Task<Finding?> LetFailAsync(Task<Finding?> judging, CancellationToken cancellationToken)
    {
        var plan = new FaultPlan(_plan.Faults, _testbed.Faults, _random.Fork());
        Finding? found = await AnsweredAsync(judging, cancellationToken);
        long began = _host.Clock.GetTimestamp();
        while (found is null && _host.Clock.GetElapsedTime(began) < _plan.For)
        {
            (TimeSpan wait, IReadOnlyList<Fault> faults, TimeSpan lasts) = plan.Next();
            TimeSpan left = _plan.For - _host.Clock.GetElapsedTime(began);
            wait = wait < left / 2 ? wait : left / 2;
            left -= wait;
            found = await WaitAsync(wait, judging, cancellationToken);
            List<Fault> begun = [];
            try
            {
                foreach (Fault fault in found is null ? faults : [])
                {
                    _timeline.Note(fault.Begins);
                    _seen.Add(fault.Name);
                    begun.Add(fault);
                    await fault.BeginAsync();
                }

                found ??= await WaitAsync(lasts < left ? lasts : left, judging, cancellationToken);
            }
            finally
            {
                foreach (Fault fault in begun)
                {
                    await fault.EndAsync();
                    if (fault.Ends is { } ends && found is null)
                    {
                        _timeline.Note(ends);
                    }
                }
            }

            found ??= await AnsweredAsync(judging, cancellationToken);
        }

        return found;
    }

    /// <summary>Waits until clients got some answers.</summary>
    private async Task<Finding?> AnsweredAsync(Task<Finding?> judging, CancellationToken cancellationToken)
    {
        long began = _host.Clock.GetTimestamp();
        int before = _tally.Answered;
        Finding? found = null;
        while (found is null && _tally.Answered < before + SomeAnswers)
        {
            found = _host.Clock.GetElapsedTime(began) < Patience
                ? await WaitAsync(Look, judging, cancellationToken)
                : new Finding(null, Finding.Liveness, $"clients got {_tally.Answered - before} answers in {Patience.TotalMinutes} minutes, though nothing was wrong any more");
        }

        return found;
    }

    /// <summary>Waits for a while, or until something is found.</summary>
    private async Task<Finding?> WaitAsync(TimeSpan time, Task<Finding?> judging, CancellationToken cancellationToken)
    {
        long began = _host.Clock.GetTimestamp();
        while (_host.Clock.GetElapsedTime(began) < time)
        {
            if (FindEnded() is { } ended)
            {
                return ended;
            }

            if (judging.IsCompleted)
            {
                return await judging;
            }

            await Task.Delay(Look < time ? Look : time, _host.Clock, cancellationToken);
        }

        return null;
    }

    private Finding? FindEnded() => _testbed.FindEnded() is { } ended ? new Finding(null, Finding.Liveness, ended) : null;

    /// <summary>Waits until the cluster is healthy; gives what keeps it from that.</summary>
    private async Task<Finding?> RecoverAsync(CancellationToken cancellationToken)
    {
        long began = _host.Clock.GetTimestamp();
        string? trouble = null;
        while (_host.Clock.GetElapsedTime(began) < Patience)
        {
            if (FindEnded() is { } ended)
            {
                return ended;
            }

            trouble = await _testbed.Health.FindTroubleAsync(cancellationToken);
            if (trouble is null)
            {
                return null;
            }

            if (trouble.StartsWith("replica", StringComparison.Ordinal))
            {
                return new Finding(null, Finding.EqualReplicas, trouble);
            }

            await Task.Delay(Look, _host.Clock, cancellationToken);
        }

        return new Finding(null, Finding.Liveness, $"{Patience.TotalMinutes} minutes were not enough to recover: {trouble}");
    }

    /// <summary>Judges old rounds while the clients go on.</summary>
    private async Task<Finding?> JudgePastAsync(Judge judge, WatchRecorder watch, CancellationToken cancellationToken)
    {
        while (!_over.IsCancellationRequested)
        {
            if (_rounds.TakePast(OldAge) is not { } round)
            {
                await Task.Delay(Look, _host.Clock, cancellationToken);
                continue;
            }

            Finding? found = await judge.FindAsync(round, ShortPatience, cancellationToken);
            if (found is { MayPass: false })
            {
                return found;
            }

            if (found is not null)
            {
                _postponed.Add(round);
                continue;
            }

            watch.Forget(round.Number);
            await RemoveKeysAsync(round.Number);
        }

        return null;
    }

    private async Task<Finding?> JudgeRestAsync(Judge judge, CancellationToken cancellationToken)
    {
        _rounds.End();
        List<Round> rest = [.. _postponed];
        while (_rounds.TakePast(TimeSpan.Zero) is { } round)
        {
            rest.Add(round);
        }

        foreach (Round round in rest)
        {
            if (await judge.FindAsync(round, Patience, cancellationToken) is { } found)
            {
                return found;
            }
        }

        return null;
    }

    /// <summary>Removes the keys of a round, or all of this run.</summary>
    private async Task RemoveKeysAsync(int? round = null)
    {
        try
        {
            await _reader.Client.ClearAsync(round is { } one ? _names.AllOf(one) : _names.All);
        }
        catch (HoldfastException failure) when (round is null)
        {
            _timeline.Note($"keys are left that begin with {_names}: {failure.Message}");
        }
        catch (HoldfastException)
        {
            // They go with the others at the end.
        }
    }
}
