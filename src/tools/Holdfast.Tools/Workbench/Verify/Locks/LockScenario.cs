using Holdfast.Client;
using Holdfast.Verify;
using Holdfast.Workbench.Verify.Faults;

namespace Holdfast.Workbench.Verify.Locks;

/// <summary>
/// <c>verify locks</c>: clients compete for one lock while faults are injected. Afterwards each must get the lock once more, and the
/// writes that they made while holding it must be in the order of their fencing tokens.
/// </summary>
internal sealed class LockScenario : IScenario
{
    private const int Clients = 10;
    private const int AcquisitionsBetweenFaults = 10;

    private static readonly LockNames Names = new("contest/lock", "contest/log");

    private readonly VerifyRunner _runner;
    private readonly TokenLog _log = new();
    private readonly LockClient[] _clients;
    private readonly IHoldfastClient _reader;
    private int _reportedAcquisitions;

    public LockScenario(VerifyRunner runner)
    {
        _runner = runner;
        HoldfastClientOptions options = runner.Testbed.Clients;
        _reader = runner.Host.Connect(options);
        _clients =
        [
            .. Enumerable.Range(0, Clients).Select(
                client => new LockClient(runner.Host, options.StartingAt(client), Names, _log, runner.Random.Fork(), runner.ReportBroken)),
        ];
    }

    public string Guarantees => "fencing tokens only increased, no write by a former holder took effect, and the lock was free at the end";

    private int Acquisitions => _clients.Sum(client => client.Acquisitions);

    public void PrintHeader() => _runner.Timeline.Note($"starting: {_runner.Description}");

    public Task SetUpAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        IFaults faults = _runner.Testbed.EnableFaults();
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        Task clients = Task.WhenAll(_clients.Select(client => client.RunAsync(stop.Token)));
        try
        {
            await WaitForEachClientAsync(cancellationToken);
            _runner.Timeline.Note($"{Clients} clients are competing for a lock");
            await _runner.InjectFaultsAsync(faults, () => WaitForAcquisitionsAsync(cancellationToken), cancellationToken);
            await WaitForEachClientAsync(cancellationToken);
            _runner.Timeline.Note("every client has acquired the lock again");
        }
        finally
        {
            await stop.CancelAsync();
            await clients;
        }

        await CheckAsync(cancellationToken);
    }

    public string TakeStatistics(TimeSpan elapsed)
    {
        int acquisitions = Acquisitions;
        double rate = (acquisitions - _reportedAcquisitions) / elapsed.TotalSeconds;
        _reportedAcquisitions = acquisitions;
        return acquisitions == 0 ? "" : $"{rate,6:N0} holders/s";
    }

    public void PrintSummary() => _runner.Host.Out.WriteLine(
        $"clients acquired the lock {Acquisitions:N0} times and wrote {_log.Done:N0} times; {_log.Refused:N0} writes were refused "
        + $"because the writer no longer held the lock");

    public ValueTask DisposeAsync() => _reader.DisposeAsync();

    private Task WaitForAcquisitionsAsync(CancellationToken cancellationToken)
    {
        int target = Acquisitions + AcquisitionsBetweenFaults;
        return _runner.WaitUntilAsync("the lock to change hands after a fault", () => Acquisitions >= target, cancellationToken);
    }

    private Task WaitForEachClientAsync(CancellationToken cancellationToken)
    {
        int[] before = [.. _clients.Select(client => client.Acquisitions)];
        return _runner.WaitUntilAsync(
            "each client to get the lock",
            () => _clients.Index().All(client => client.Item.Acquisitions > before[client.Index]),
            cancellationToken);
    }

    private async Task CheckAsync(CancellationToken cancellationToken)
    {
        var options = new LockOptions { Wait = VerifyRunner.Timeout };
        await using (IHeldLock? held = await _reader.TryLockAsync(Names.Lock, options, cancellationToken))
        {
            if (held is null)
            {
                _runner.ReportBroken("the lock is still held although all clients have stopped");
            }
        }

        foreach (string broken in _log.Check(await _reader.GetStringAsync(Names.Log, cancellationToken: cancellationToken) ?? ""))
        {
            _runner.ReportBroken(broken);
        }
    }
}
