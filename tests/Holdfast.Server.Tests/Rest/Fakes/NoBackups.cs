using Holdfast.Api;
using Holdfast.Backup.Cluster;
using Holdfast.Backup.Format;
using Holdfast.Primitives;

namespace Holdfast.Rest.Tests.Fakes;

/// <summary>A cluster whose nodes were given no place for backups, so that nothing is ever asked for them.</summary>
internal sealed class NoBackups(IClusterViewSource source) : IBackupCluster
{
    public ClusterView View => source.Current;

    public BackupUsers? Users => null;

    public FunctionLibraries Libraries => FunctionLibraries.None;

    public SharedSettings Settings => SharedSettings.None;

    public SlotLayout Layout { get; } = new(1);

    public PartitionBy PartitionBy => PartitionBy.Key;

    public Task<byte[]> AskAsync(ReadOnlyMemory<byte> request, CancellationToken cancellation) => throw new InvalidOperationException("nothing is backed up");
}
