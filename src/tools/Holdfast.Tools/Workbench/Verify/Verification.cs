using Holdfast.Client;
using Holdfast.Workbench.Verify.Consistency;
using Holdfast.Workbench.Verify.Faults;
using Holdfast.Workbench.Verify.Grow;
using Holdfast.Workbench.Verify.Locks;
using Holdfast.Workbench.Verify.Testbeds;

namespace Holdfast.Workbench.Verify;

/// <summary>The kinds of <c>holdfast verify</c>. Each returns if the cluster passed, or throws <see cref="WorkbenchException"/>.</summary>
public static class Verification
{
    private const int UsualNodes = 3;

    /// <summary>The faults that can be injected into an external cluster without a hook.</summary>
    public static IReadOnlyList<string> ExternalFaults { get; } = [LeadershipTransfer.FaultName];

    /// <summary>The faults that can be injected into a local cluster of this size.</summary>
    public static IReadOnlyList<string> FaultsFor(int nodes) => nodes == 1 ? LocalFaults.OfOneNode : LocalFaults.Names;

    /// <summary>Injects faults into a new local cluster under load, and checks all replies for consistency.</summary>
    public static Task CheckConsistencyAsync(
        VerifyHost host, VerifyPlan plan, LocalClusterOptions options, CancellationToken cancellationToken) =>
        RunLocallyAsync(host, options, plan, (runner, _) => new ConsistencyScenario(runner, plan), cancellationToken);

    /// <summary>The same for a cluster that is already running. The hook, if any, is a shell command that starts and ends faults.</summary>
    public static async Task CheckConsistencyAsync(
        VerifyHost host, VerifyPlan plan, HoldfastClientOptions clients, string? hook, CancellationToken cancellationToken)
    {
        await using var cluster = new ExternalCluster(host, clients, hook);
        await new VerifyRunner(host, cluster, plan).RunAsync(runner => new ConsistencyScenario(runner, plan), cancellationToken);
    }

    /// <summary>Lets clients compete for a lock while nodes are killed.</summary>
    public static Task CheckLocksAsync(VerifyHost host, TimeSpan duration, ulong seed, CancellationToken cancellationToken)
    {
        var plan = new VerifyPlan(duration, seed, ["kill"]);
        return RunLocallyAsync(host, new LocalClusterOptions(UsualNodes), plan, (runner, _) => new LockScenario(runner), cancellationToken);
    }

    /// <summary>Replaces all nodes of a cluster while clients send <paramref name="rate"/> requests a second.</summary>
    public static Task CheckGrowthAsync(VerifyHost host, int rate, CancellationToken cancellationToken)
    {
        // Without disk faults a temporary directory in memory will do.
        string folder = Directory.CreateTempSubdirectory(RunFolder.Prefix).FullName;
        var options = new LocalClusterOptions(UsualNodes) { SpareNodes = UsualNodes, Folder = folder };
        return RunLocallyAsync(host, options, plan: null, (runner, cluster) => new GrowScenario(runner, cluster, rate), cancellationToken);
    }

    private static async Task RunLocallyAsync(
        VerifyHost host,
        LocalClusterOptions options,
        VerifyPlan? plan,
        Func<VerifyRunner, LocalCluster, IScenario> createScenario,
        CancellationToken cancellationToken)
    {
        using var folder = new RunFolder(options.Folder) { IsKept = true };
        try
        {
            await using var cluster = new LocalCluster(host, options, folder.Path);
            await new VerifyRunner(host, cluster, plan).RunAsync(runner => createScenario(runner, cluster), cancellationToken);
            folder.IsKept = options.KeepsFolder;
        }
        catch (OperationCanceledException)
        {
            folder.IsKept = options.KeepsFolder;
            throw;
        }
    }
}
