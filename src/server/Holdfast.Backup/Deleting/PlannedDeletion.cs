using System.Globalization;
using System.Text;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Backup.Deleting;

/// <summary>A flush or a deletion by prefix that a front end is about to send.</summary>
public sealed class PlannedDeletion
{
    /// <summary>The first byte of its broadcast. The Redis front end's broadcasts have the other numbers.</summary>
    private const byte BroadcastKind = 9;

    private const int HeaderBytes = 2 + sizeof(ulong) + sizeof(uint);

    private PlannedDeletion(BulkDeletionKind kind, ReadOnlySpan<byte> scope, int? partition, ulong? id)
    {
        (Kind, Partition, Id) = (kind, partition, id ?? (ulong)Random.Shared.NextInt64());
        Scope = scope[..Math.Min(scope.Length, BulkDeletion.MaxScopeBytes)].ToArray();
    }

    /// <inheritdoc cref="BulkDeletion.Kind"/>
    internal BulkDeletionKind Kind { get; }

    /// <inheritdoc cref="BulkDeletion.Scope"/>
    internal byte[] Scope { get; }

    /// <summary>Null if the request covers all partitions. Otherwise its first one: the client sends more requests.</summary>
    internal int? Partition { get; }

    /// <summary>Identifies the request.</summary>
    internal ulong Id { get; }

    /// <summary>A flush of one database, or of all if it is null.</summary>
    public static PlannedDeletion OfFlush(int? database, int? partition = null) =>
        OfDatabases(database is { } one ? [one] : [.. Enumerable.Range(0, KeyDatabase.Count)], partition);

    /// <summary>A flush of the databases with these numbers, in ascending order.</summary>
    public static PlannedDeletion OfDatabases(IReadOnlyList<int> databases, int? partition = null) => databases.Count < KeyDatabase.Count
        ? new(BulkDeletionKind.FlushDatabase, Encoding.ASCII.GetBytes(string.Join(", ", databases)), partition, id: null)
        : new(BulkDeletionKind.FlushAll, [], partition, id: null);

    /// <summary>A deletion by prefix in all partitions.</summary>
    public static PlannedDeletion OfPrefix(ReadOnlySpan<byte> prefix) => new(BulkDeletionKind.Clear, prefix, partition: null, id: null);

    /// <summary>The deletion that a request of the native protocol starts, if any.</summary>
    public static PlannedDeletion? Of(in Request request)
    {
        int partition = (int)request.Partition.Value;

        // A retry keeps its place in the wait.
        ulong? id = request.Token.IsEmpty ? null : ((ulong)request.Partition.Value << 32) | Crc32C.Compute(request.Token);
        return request switch
        {
            { Operation: Operation.Clear, Revision.Value: 0 } when !ClearStep.IsRetryOf(request) =>
                new(BulkDeletionKind.Clear, request.Key, partition, id),
            { Operation: Operation.Flush, Argument: >= 0 and <= KeyDatabase.Count } =>
                OfFlush(request.Argument == 0 ? null : (int)request.Argument - 1, partition),
            _ => null,
        };
    }

    /// <summary>Decodes a broadcast; null if it is of another kind.</summary>
    internal static PlannedDeletion? Decode(ReadOnlySpan<byte> broadcast)
    {
        if (broadcast is not [BroadcastKind, ..] || broadcast.Length < HeaderBytes)
        {
            return null;
        }

        var reader = new ByteReader(broadcast[1..]);
        (var kind, ulong id, int partition) = ((BulkDeletionKind)reader.Byte(), reader.UInt64(), (int)reader.UInt32());
        return new(kind, broadcast[HeaderBytes..], partition < 0 ? null : partition, id);
    }

    /// <summary>Encodes the broadcast that announces it.</summary>
    internal byte[] Encode()
    {
        byte[] broadcast = new byte[HeaderBytes + Scope.Length];
        var writer = new ByteWriter(broadcast);
        writer.Byte(BroadcastKind);
        writer.Byte((byte)Kind);
        writer.UInt64(Id);
        writer.UInt32((uint)(Partition ?? -1));
        writer.Bytes(Scope);
        return broadcast;
    }

    /// <summary>The ranges of keys that it deletes. An empty end is the end of all keys.</summary>
    internal IEnumerable<(byte[] Start, byte[] End)> Ranges() => Kind == BulkDeletionKind.FlushDatabase
        ? Encoding.ASCII.GetString(Scope).Split(", ").SelectMany(static number => RangesOf(int.Parse(number, CultureInfo.InvariantCulture)))
        : [RangeOf(Scope)];

    private static (byte[] Start, byte[] End)[] RangesOf(int database)
    {
        (byte[] start, byte[] end) = RangeOf(database == 0 ? KeyDatabase.Others : KeyDatabase.Prefix(database));
        return database == 0 ? [([], start), (end, [])] : [(start, end)];
    }

    private static (byte[] Start, byte[] End) RangeOf(ReadOnlySpan<byte> prefix) => (prefix.ToArray(), KeyRange.EndOfPrefix(prefix));
}
