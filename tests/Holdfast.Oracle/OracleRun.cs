using System.Net;
using System.Net.Sockets;
using Holdfast.Oracle.Checking;
using Holdfast.Oracle.Protocol;
using Holdfast.Oracle.Recording;
using Holdfast.Oracle.Reporting;
using Holdfast.Oracle.Workload;

namespace Holdfast.Oracle;

/// <summary>Runs a round for each seed against a cluster, and checks each history against a real Redis.</summary>
/// <param name="addresses">The Redis ports of the nodes and proxies.</param>
/// <param name="connectToRedis">Connects to the reference server.</param>
/// <param name="order">The order that the cluster promises.</param>
/// <param name="report">Receives the description of each round that differs.</param>
internal sealed class OracleRun(
    IReadOnlyList<IPEndPoint> addresses, Func<Socket> connectToRedis, RequiredOrder order, Action<string> report)
{
    private const int RoundsBetweenFaults = 8;

    private readonly Nodes _nodes = new(addresses);
    private readonly StallDetector _stalls = new();
    private readonly Summary _summary = new();
    private Task _fault = Task.CompletedTask;
    private int _roundsWithoutFault;

    /// <summary>Injects the fault with this number, just as a round's clients start. The task ends when it is repaired.</summary>
    public Func<int, Task>? InjectFault { get; init; }

    /// <summary>Whether both databases start empty. DBSIZE is compared only then.</summary>
    public bool StartsEmpty { get; init; }

    public Summary Run(IEnumerable<int> seeds)
    {
        try
        {
            foreach (int seed in seeds)
            {
                RunRound(seed);
            }
        }
        finally
        {
            _fault.GetAwaiter().GetResult();
        }

        return _summary;
    }

    private void RunRound(int seed)
    {
        if (InjectFault is null && _stalls.HasStalled)
        {
            _nodes.WaitUntilMessagesArrive();
        }

        RoundPlan plan = RoundGenerator.Generate(seed);
        using var round = new Round(_nodes, plan, firstNode: seed % addresses.Count);
        round.DeleteKeys();
        (Operation[] operations, string[][] messages) = round.Run(StartFaultIfDue);
        round.DeleteKeys();

        bool wasHealthy = _stalls.Record(operations) && InjectFault is null;
        var history = new History(plan.Scope, operations, messages, wasHealthy)
        {
            // A write with an unknown outcome may have created a key after its round.
            HasOnlyOwnKeys = StartsEmpty && wasHealthy && _summary.CountOf(Outcome.Unknown) == 0,
        };
        Verdict verdict = round.Failures.FirstOrDefault(failure => InjectFault is null || RespConnection.IsHang(failure)) is { } broken
            ? new Verdict.Wrong($"A connection failed: {broken.Message}")
            : OrderSearch.Check(history, order, connectToRedis);
        _summary.Add(seed, history, verdict);
        if (verdict is Verdict.Wrong or Verdict.NoOrder)
        {
            report(FailureReport.Of(seed, history, verdict));
        }
    }

    private void StartFaultIfDue()
    {
        if (InjectFault is not null && _fault.IsCompletedSuccessfully && ++_roundsWithoutFault == RoundsBetweenFaults)
        {
            _roundsWithoutFault = 0;
            _fault = InjectFault(_summary.Faults++);
        }
    }
}
