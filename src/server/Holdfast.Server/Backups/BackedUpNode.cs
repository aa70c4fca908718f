using Holdfast.Access;
using Holdfast.Api;
using Holdfast.Backup.Cluster;
using Holdfast.Backup.Format;
using Holdfast.Primitives;
using Holdfast.Server.Hosting;

namespace Holdfast.Server.Backups;

/// <summary>This node's cluster, as backups need it.</summary>
internal sealed class BackedUpNode(
    IRequestGate gate, IClusterViewSource views, AccessControl access, Func<FunctionLibraries> libraries,
    Func<SharedSettings> settings) : IBackupCluster
{
    /// <inheritdoc/>
    public ClusterView View => views.Current;

    /// <inheritdoc/>
    public BackupUsers? Users => access.Users is { Version: > 0 } users
        ? new BackupUsers((long)users.Version, [.. users.All.Select(Describe)], users.Spaces.Any() ? [.. users.Spaces] : null)
        : null;

    /// <inheritdoc/>
    public FunctionLibraries Libraries => libraries();

    /// <inheritdoc/>
    public SharedSettings Settings => settings();

    /// <inheritdoc/>
    public SlotLayout Layout => gate.Layout
        ?? throw new BackupRefusedException(new Fault(FaultCode.NoLeader, Outcome.NotApplied, "the node has not joined its cluster yet"));

    /// <inheritdoc/>
    public PartitionBy PartitionBy => View.PartitionBy == "first-level" ? PartitionBy.FirstLevel : PartitionBy.Key;

    /// <inheritdoc/>
    public Task<byte[]> AskAsync(ReadOnlyMemory<byte> request, CancellationToken cancellation) => GateQuestion.AskAsync(gate, request).WaitAsync(cancellation);

    private static UserChange Describe(User user) => new()
    {
        Kind = UserChangeKind.Set,
        Name = user.Name,
        Rules = ["reset", .. user.Words],
        AddSecrets = [.. user.Secrets.Select(static secret => new SecretRecord(secret.Name, secret.HashText, secret.MadeMs, secret.EndsMs, secret.UsedMs))],
        Password = user.Password?.ToString() ?? "",
        Limits = user.Limits,
        Member = user.Member,
    };
}
