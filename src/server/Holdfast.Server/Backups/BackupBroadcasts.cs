using System.Buffers;
using Holdfast.Api;
using Holdfast.Backup.Deleting;

namespace Holdfast.Server.Backups;

/// <summary>Serves the broadcasts that announce deletions, and passes all others on.</summary>
internal sealed class BackupBroadcasts(DeletionGate deletions, INodeService others) : INodeService
{
    /// <inheritdoc/>
    public void Handle(ReadOnlySpan<byte> request, IBufferWriter<byte> reply)
    {
        if (!deletions.TryServe(request, reply))
        {
            others.Handle(request, reply);
        }
    }

    /// <inheritdoc/>
    public void OnLost(ReadOnlySpan<byte> key) => others.OnLost(key);

    /// <inheritdoc/>
    public void OnProxyGone() => others.OnProxyGone();

    /// <inheritdoc/>
    public void Tick(bool isIdle) => others.Tick(isIdle);
}
