using Holdfast.Client;
using Holdfast.Primitives;
using Holdfast.Verify;

namespace Holdfast.Workbench.Verify.Faults;

/// <summary>Moves the leadership of random partitions. It is harmless, so it needs no hook on an external cluster.</summary>
internal sealed class LeadershipTransfer(IHoldfastClient client)
{
    public const string FaultName = "transfer";

    public Fault HandOver(SeededRandom random) => new(
        "partition leaders are transferred", null, () => HandOverAsync(random), () => Task.CompletedTask);

    private async Task HandOverAsync(SeededRandom random)
    {
        try
        {
            IReadOnlyList<PartitionInfo> partitions = await client.GetPartitionsAsync();
            foreach (PartitionInfo partition in partitions.Where(partition => partition.Replicas.Count > 1 && random.Chance(0.5)).ToArray())
            {
                uint[] others = [.. partition.Replicas.Select(replica => replica.Node).Where(node => node != partition.Leader)];
                await client.TransferLeadershipAsync(new PartitionId(partition.Id), random.Pick(others));
            }
        }
        catch (HoldfastException)
        {
            // A node that is down, or behind, can't take it.
        }
    }
}
