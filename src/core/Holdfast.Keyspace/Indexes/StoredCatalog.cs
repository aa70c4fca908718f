using System.Buffers.Binary;
using Holdfast.Api;
using Holdfast.Search;

namespace Holdfast.Keyspace;

/// <summary>A partition's index definitions. They are a record of the session table, so snapshots and checksums cover them.</summary>
internal sealed class StoredCatalog(SessionTable sessions)
{
    // The session table has no undo, so a change waits here until its command has succeeded.
    private IndexCatalog? _pending;

    public static FunctionImplementation[] Functions { get; } = [new(Function.SetIndexes, SetIndexes)];

    public IndexCatalog Current { get; private set; } =
        sessions.Find(SessionKey.Indexes) is { IsNone: false } record ? IndexCatalog.Read(record.Value)! : IndexCatalog.Empty;

    /// <summary>Rises with each change, so that a backup notices even those that were undone.</summary>
    public long Version => sessions.Find(SessionKey.Indexes) is { IsNone: false } record ? (long)record.Revision.Value : 0;

    /// <summary>Whether a prepared transaction is committing, which must not fail.</summary>
    public bool IsPrepared { get; set; }

    public void RollBack() => _pending = null;

    /// <summary>Called at the end of each command.</summary>
    public void Commit()
    {
        if (_pending is { } next)
        {
            Replace(next);
        }
    }

    public void Clear() => Replace(IndexCatalog.Empty);

    private static ApplyStatus SetIndexes(ref CallContext call)
    {
        _ = call.NextKey();
        ReadOnlySpan<byte> conditions = call.Next();
        bool hasId = BinaryPrimitives.TryReadUInt64LittleEndian(conditions, out ulong expectedId);
        _ = BinaryPrimitives.TryReadUInt32LittleEndian(conditions[(hasId ? sizeof(ulong) : 0)..], out uint lastMove);
        ReadOnlySpan<byte> content = call.Next();
        bool isSplice = call.Rules.HasLargeCatalogs && conditions.Length == CatalogRequests.SpliceAt + CatalogSplice.Size;
        IndexCatalog? next = isSplice ? null : IndexCatalog.Read(content);
        if (!(isSplice || next is { IsSmall: true } || (next is not null && call.Rules.HasLargeCatalogs))
            || call.OpenCatalog() is not { } catalog)
        {
            return call.RefuseSyntax();
        }

        // The sender has a key for each owner in its layout. After any later move, one of them is in a partition that took part in one.
        IndexCatalog old = catalog._pending ?? catalog.Current;
        if (!catalog.IsPrepared && (call.SlotVersion > lastMove || (hasId && expectedId != old.Id)))
        {
            return ApplyStatus.ConditionFailed;
        }

        next ??= CatalogSplice.Read(conditions[CatalogRequests.SpliceAt..]).Apply(old, content);
        if (next is null)
        {
            return call.RefuseSyntax();
        }

        catalog._pending = next;
        call.Result.Ok();
        return ApplyStatus.Applied;
    }

    public void Replace(IndexCatalog next)
    {
        if (next.Entries.Count > 0 || (Current.Entries.Count > 0 && sessions.Rules.KeepsEmptiedCatalog))
        {
            sessions.Put(SessionKey.Indexes, next.Encoded);
        }
        else if (Current.Entries.Count > 0)
        {
            sessions.Remove(sessions.Find(SessionKey.Indexes));
        }

        (Current, _pending) = (next, null);
    }
}
