using Holdfast.Api;
using Holdfast.Backup.Cluster;
using Holdfast.Backup.Format;

namespace Holdfast.Rest.Tests.Fakes;

/// <summary>A cluster whose nodes were given no place for backups, so that nothing is ever asked for them.</summary>
internal sealed class NoBackups(IClusterViewSource source) : IBackupCluster
{
    public ClusterView View => source.Current;

    public BackupUsers? Users => null;

    public FunctionLibraries Libraries => FunctionLibraries.None;

    public SharedSettings Settings => SharedSettings.None;

    public int PartitionOf(ReadOnlySpan<byte> key) => 0;

    public Task<byte[]> AskAsync(ReadOnlyMemory<byte> request, CancellationToken cancellation) => throw new InvalidOperationException("nothing is backed up");
}
