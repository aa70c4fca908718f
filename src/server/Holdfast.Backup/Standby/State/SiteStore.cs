using System.Buffers.Binary;
using System.Text.Json;
using Holdfast.Api;
using Holdfast.Backup.Cluster;
using Holdfast.Primitives;
using Holdfast.Redis;

namespace Holdfast.Backup.Standby.State;

/// <summary>A <see cref="SiteFence"/> with its details.</summary>
internal sealed record SiteState(ulong Sequence, uint Writer, bool IsLoading, SitePosition Position)
{
    /// <summary>The record that follows this one.</summary>
    public SiteState Next(SitePosition position) => this with { Sequence = Sequence + 1, Position = position };

    public byte[] Encode() =>
        new SiteFence(Sequence, Writer, IsLoading, JsonSerializer.SerializeToUtf8Bytes(Position, StateJson.Default.SitePosition)).Encode();
}

/// <summary>
/// Reads and writes a cluster's <see cref="SiteRecord"/> and <see cref="SiteState"/>. Each write fails with
/// <see cref="FaultCode.ConditionFailed"/> if another came first. Thread-safe.
/// </summary>
/// <remarks>
/// All owners have the writer and the loading flag. A change of the position alone goes only to the owner of one key, the anchor, which
/// every write locks. Hand-overs carry the record along.
/// </remarks>
internal sealed class SiteStore(IBackupCluster cluster, TimeProvider clock)
{
    private static readonly byte[] Anchor = OwnerKeys.Of(KeyPrefix, tag: 0);
    private static readonly TimeSpan MoveDelay = TimeSpan.FromMilliseconds(5);

    private readonly ClusterCalls _calls = new(cluster, clock) { Writer = SiteRole.AnyWriter };

    /// <summary>The role as this node knows it.</summary>
    public SiteRecord Record => SiteRecord.Of(cluster.Settings.Site);

    private static ReadOnlySpan<byte> KeyPrefix => [0xFF, (byte)'s', (byte)'i', (byte)'t', (byte)'e', (byte)'{'];

    /// <summary>A batch that stores the next position, to which the changes up to there can be added.</summary>
    public static BatchBuilder BeginStep(SiteState next)
    {
        var batch = new BatchBuilder();
        batch.Add(SetCall(Anchor, next, lastMove: uint.MaxValue));
        return batch;
    }

    /// <summary>Stores the role that follows the one with the same version. All nodes that are up then have it.</summary>
    public Task WriteAsync(SiteRecord record, CancellationToken cancellation) =>
        _calls.AskAsync(record.ToNextRole().ToRequest(), cancellation);

    public async Task<SiteState> ReadStateAsync(CancellationToken cancellation)
    {
        byte[] body = CallBodies.Of(Function.ReadSite, Anchor);
        return Decode(await _calls.AskAsync(new Request { Operation = Operation.Query, Key = Anchor, Value = body }, cancellation));
    }

    /// <summary>Commits a batch of <see cref="BeginStep"/> with the calls of the writer.</summary>
    public async Task CommitStepAsync(ClusterCalls writer, BatchBuilder batch, SiteState next, CancellationToken cancellation)
    {
        try
        {
            await writer.AskAsync(batch.ToRequest(Anchor, anySlot: true), cancellation);
        }
        catch (BackupRefusedException refused) when (refused.Fault.Code == FaultCode.ConditionFailed)
        {
            // A retry fails if the first attempt was applied.
            if (!IsSame(await ReadStateAsync(cancellation), next))
            {
                throw;
            }
        }
    }

    /// <summary>Stores the next state in all owners.</summary>
    public async Task<SiteState> WriteAsync(SiteState next, CancellationToken cancellation)
    {
        while (true)
        {
            SlotLayout layout = _calls.Layout;
            var batch = new BatchBuilder();
            foreach (byte[] key in OwnerKeys.Find(KeyPrefix, layout, key => _calls.SlotOf(key)))
            {
                batch.Add(SetCall(key, next, layout.Version));
            }

            try
            {
                await _calls.AskAsync(batch.ToRequest(Anchor, anySlot: true), cancellation);
                return next;
            }
            catch (BackupRefusedException refused) when (refused.Fault.Code == FaultCode.ConditionFailed)
            {
                SiteState stored = await ReadStateAsync(cancellation);
                if (IsSame(stored, next))
                {
                    return next;
                }

                if (stored.Sequence >= next.Sequence)
                {
                    throw;
                }
            }

            // Slots have moved, so the keys may have missed an owner.
            await (_calls.Layout.Version == layout.Version ? Task.Delay(MoveDelay, clock, cancellation) : Task.CompletedTask);
        }
    }

    private static bool IsSame(SiteState one, SiteState other) => one.Encode().AsSpan().SequenceEqual(other.Encode());

    private static Request SetCall(byte[] key, SiteState next, uint lastMove)
    {
        byte[] conditions = new byte[sizeof(ulong) + sizeof(uint)];
        BinaryPrimitives.WriteUInt64LittleEndian(conditions, next.Sequence - 1);
        BinaryPrimitives.WriteUInt32LittleEndian(conditions.AsSpan(sizeof(ulong)), lastMove);
        byte[] body = CallBodies.Of(Function.SetSite, key, conditions, next.Encode());
        return new Request { Operation = Operation.Call, Key = key, Value = body };
    }

    private static SiteState Decode(byte[] reply)
    {
        _ = new ResultReader(ClusterCalls.ReplyOf(reply).Payload).TryRead(out ResultNode result);
        SiteFence fence = SiteFence.Read(result.Bytes) ?? throw Invariant.Unreachable("a partition stores only site records that decode");
        SitePosition position =
            fence.Details.IsEmpty ? new() : JsonSerializer.Deserialize(fence.Details.Span, StateJson.Default.SitePosition)!;
        return new SiteState(fence.Sequence, fence.Writer, fence.IsLoading, position);
    }
}
