using System.Buffers.Binary;
using Holdfast.Api;
using Holdfast.Redis;

namespace Holdfast.Keyspace;

/// <summary>A partition's <see cref="SiteFence"/>. It is a record of the session table, so snapshots and checksums cover it.</summary>
internal sealed class StoredSite(SessionTable sessions)
{
    // The session table has no undo, so a change waits here until its command has succeeded.
    private SiteFence? _pending;

    public static FunctionImplementation[] Functions { get; } = [new(Function.SetSite, Set), new(Function.ReadSite, Read)];

    public SiteFence Current { get; private set; } =
        sessions.Find(SessionKey.Site) is { IsNone: false } record ? SiteFence.Read(record.Value)! : SiteFence.None;

    /// <summary>Whether a prepared transaction is committing, which must not fail.</summary>
    public bool IsPrepared { get; set; }

    public void RollBack() => _pending = null;

    /// <summary>Called at the end of each command.</summary>
    public void Commit()
    {
        if (_pending is { } next)
        {
            _pending = null;
            Adopt(next);
        }
    }

    /// <summary>Stores a record unless the partition has a newer one.</summary>
    public void Adopt(SiteFence next)
    {
        if (next.Sequence > Current.Sequence)
        {
            sessions.Put(SessionKey.Site, next.Encode());
            Current = next;
        }
    }

    private static ApplyStatus Set(ref CallContext call)
    {
        _ = call.NextKey();
        ReadOnlySpan<byte> conditions = call.Next();
        if (conditions.Length != sizeof(ulong) + sizeof(uint) || SiteFence.Read(call.Next()) is not { } next
            || call.OpenSite() is not { } site)
        {
            return call.RefuseSyntax();
        }

        if (!site.IsPrepared && (site.Current.Sequence > BinaryPrimitives.ReadUInt64LittleEndian(conditions)
            || call.SlotVersion > BinaryPrimitives.ReadUInt32LittleEndian(conditions[sizeof(ulong)..])))
        {
            return ApplyStatus.ConditionFailed;
        }

        site._pending = next;
        call.Result.Ok();
        return ApplyStatus.Applied;
    }

    private static ApplyStatus Read(ref CallContext call)
    {
        _ = call.NextKey();
        call.Result.Bytes(call.SiteFence.Encode());
        return ApplyStatus.Applied;
    }
}
