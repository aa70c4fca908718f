using Holdfast.Api;
using Holdfast.Backup.Format;
using Holdfast.Primitives;

namespace Holdfast.Backup.Cluster;

/// <summary>The cluster that is backed up or restored into, as the node sees it that does so. Thread-safe.</summary>
public interface IBackupCluster
{
    /// <summary>What the node knows of it. It has an id.</summary>
    ClusterView View { get; }

    /// <summary>Its users; null while there are none on record.</summary>
    BackupUsers? Users { get; }

    /// <summary>Its libraries of functions.</summary>
    FunctionLibraries Libraries { get; }

    /// <summary>The settings that it stores for all nodes.</summary>
    SharedSettings Settings { get; }

    /// <summary>The newest layout that the node knows.</summary>
    SlotLayout Layout { get; }

    /// <summary>Which part of a key decides its slot.</summary>
    PartitionBy PartitionBy { get; }

    /// <summary>Asks one thing, and gives the encoded <see cref="Reply"/>.</summary>
    /// <param name="request">The encoded <see cref="Request"/>.</param>
    /// <param name="cancellation">Ends the wait.</param>
    Task<byte[]> AskAsync(ReadOnlyMemory<byte> request, CancellationToken cancellation);

    /// <summary>A random, nonzero id for a session of writes. The simulator derives it from its seed.</summary>
    ulong NewSessionId() => (ulong)Random.Shared.NextInt64(1, long.MaxValue);
}

/// <summary>The cluster didn't do what a backup or a restore needs.</summary>
public sealed class BackupRefusedException(Fault fault) : Exception(fault.Detail.Length > 0 ? fault.Detail : fault.Code.Row().Name)
{
    /// <summary>What it answered.</summary>
    public Fault Fault => fault;
}

/// <summary>The cluster no longer has changes that weren't backed up yet: a new copy of all pairs is needed.</summary>
public sealed class ChangesLostException(int partition)
    : Exception($"partition {partition} dropped changes from its history before the backup could read them; "
        + "to keep more history, raise --watch-history");
