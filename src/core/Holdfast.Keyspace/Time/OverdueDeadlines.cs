using System.Buffers.Binary;
using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <summary>Finds deadlines that the leader's clock has reached, but group time has not. Their keys and fields are still visible.</summary>
public static class OverdueDeadlines
{
    /// <summary>Whether any key or hash field may be overdue. An expired field that is still stored counts too.</summary>
    public static bool MayExist(KeyspaceState keyspace, ulong nowMs) => nowMs > keyspace.TimeMs
        && (keyspace.Table.Fields.FirstMs - 1 < nowMs
            || (FirstVisibleToExpire(keyspace) is { IsNone: false } first && first.DeadlineMs <= nowMs));

    /// <summary>Whether a key, or one of its fields, is overdue.</summary>
    public static bool Include(KeyspaceState keyspace, Slot slot, ReadOnlySpan<byte> key, ulong nowMs) =>
        keyspace.Table.Find(slot, key) is { IsNone: false } record && AreBetween(record, keyspace.TimeMs, nowMs);

    /// <summary>Whether a key, or one of its fields, is visible at one time and has expired at a later one.</summary>
    internal static bool AreBetween(Record record, ulong fromMs, ulong toMs) => !record.IsPast(fromMs)
        && (record.IsPast(toMs)
            || (record.HasDueFields(toMs) && FieldDeadlines.Of(record) is var fields && fields.CountDue(toMs) > fields.CountDue(fromMs)));

    private static Record FirstVisibleToExpire(KeyspaceState keyspace)
    {
        Span<byte> deadline = stackalloc byte[sizeof(ulong)];
        BinaryPrimitives.WriteUInt64BigEndian(deadline, keyspace.TimeMs + 1);
        return keyspace.Table.ByDeadline(deadline).Current;
    }
}
