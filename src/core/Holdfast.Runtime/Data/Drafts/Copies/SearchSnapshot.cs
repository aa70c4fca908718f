using Holdfast.Access;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Runtime.Data.Drafts.Copies;

/// <summary>
/// The snapshot that an attempt searches instead of the current keys. Scripts that do nothing else then need no locks and no commit
/// (docs/adr/0084).
/// </summary>
internal sealed class SearchSnapshot : IDisposable
{
    private readonly ScriptServices _services;
    private int _partitions;
    private bool _isDisposed;

    /// <summary>Requests it.</summary>
    public SearchSnapshot(ScriptServices services, long deadlineMicros)
    {
        _services = services;
        services.Send(DatabaseProbes.PacedSnapshot, deadlineMicros, OnReply);
    }

    public bool IsPending { get; private set; } = true;

    public bool IsRefused => !IsPending && Id.IsNone;

    public TransactionId Id { get; private set; }

    /// <summary>The time at which its searches see all partitions, in Unix ms.</summary>
    public ulong TimeMs { get; private set; }

    /// <inheritdoc/>
    public void Dispose()
    {
        foreach (PartitionId partition in PartitionId.First(_partitions))
        {
            _services.Send(
                new Request { Operation = Operation.EndCut, Partition = partition, Cut = Id }, _services.NowMicros + 1_000_000,
                static (in Reply _) => { });
        }

        (_partitions, _isDisposed) = (0, true);
    }

    private void OnReply(in Reply reply)
    {
        IsPending = false;
        if (reply.Fault == FaultCode.None)
        {
            (Id, _partitions, TimeMs) = (TransactionId.Read(reply.Payload), (int)reply.Number, reply.TimeToLiveMs);
        }

        if (_isDisposed)
        {
            Dispose();
        }
    }
}
