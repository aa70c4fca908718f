using System.Text;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Redis;
using Holdfast.Resp.Databases;
using Holdfast.Resp.Keys;
using Holdfast.Resp.Listings;
using Holdfast.Resp.Protocol;
using Holdfast.Resp.Replies;

namespace Holdfast.Resp.Commands;

/// <summary>The commands on keys of any type, and on all keys.</summary>
internal static class KeyCommands
{
    private const int DefaultScanCount = 10;

    /// <summary>TYPE key.</summary>
    public static void Type(RespSession session, in RespCommand command) =>
        session.Ask(ReplyShape.Type, new Request { Operation = Operation.Measure, Key = command[1] });

    /// <summary>OBJECT REFCOUNT key.</summary>
    public static void RefCount(RespSession session, in RespCommand command) =>
        session.Ask(ReplyShape.OneReference, new Request { Operation = Operation.Measure, Key = command[2] });

    /// <summary>OBJECT IDLETIME and FREQ key.</summary>
    public static CommandHandler AboutUses(UseMeasure asked) => (RespSession session, in RespCommand command) =>
    {
        if (session.QueuingInto is { Queue: { } queue })
        {
            // Only the leader knows a key's uses, but all replicas must agree on the results of a batch.
            queue.MeasuresUses = true;
            ScriptCommands.QueueAsScript(session, command, isReadOnly: true);
            return;
        }

        var reply = new KeyUseReply(asked) { Number = session.NextNumber };
        session.Gather(reply, exclusive: false);
        reply.Start(session, command[2]);
    };

    /// <summary>RANDOMKEY.</summary>
    public static void RandomKey(RespSession session, in RespCommand command)
    {
        List<int> partitions = session.Covered(Operation.Scan);
        var query = new ListingQuery(ListingKind.Random, session.Database) { Position = Random.Shared.NextInt64(PartitionCursor.Limit) };
        if (TryQueue(session, query, partitions))
        {
            return;
        }

        var search = new RandomKey(query, partitions, session.Server) { Number = session.NextNumber };
        if (partitions.Count == 0)
        {
            search.Write(session.Writer);
            return;
        }

        session.Gather(search, exclusive: true);
        search.Start(session);
    }

    /// <summary>KEYS pattern.</summary>
    public static void Keys(RespSession session, in RespCommand command)
    {
        List<int> partitions = session.Covered(Operation.List);
        ListingQuery query = KeysQuery(session, command[1]);
        if (TryQueue(session, query, partitions))
        {
            return;
        }

        var listing = new KeyListing(query) { Number = session.NextNumber };
        if (partitions.Count == 0)
        {
            listing.Write(session.Writer);
            return;
        }

        session.Gather(listing, exclusive: true);
        listing.Start(session, partitions);
    }

    /// <summary>SCAN cursor [MATCH pattern] [COUNT count] [TYPE type].</summary>
    public static void Scan(RespSession session, in RespCommand command)
    {
        var cursors = new CursorText(session.Server.FoundingLevel());
        if (!cursors.TryParse(command[1], out long cursor))
        {
            session.Writer.Error("ERR invalid cursor"u8);
            return;
        }

        byte[]? pattern = null;
        KeyType? type = null;
        long count = DefaultScanCount;
        for (int i = 2; i < command.Count; i += 2)
        {
            if (i + 1 < command.Count && Ascii.EqualsIgnoreCase(command[i], "match"u8))
            {
                pattern = command[i + 1].ToArray();
            }
            else if (i + 1 < command.Count && Ascii.EqualsIgnoreCase(command[i], "type"u8))
            {
                type = KeyTypeNames.Find(Encoding.Latin1.GetString(command[i + 1])) ?? ScanPage.NoType;
            }
            else if (i + 1 >= command.Count || !Ascii.EqualsIgnoreCase(command[i], "count"u8))
            {
                session.Writer.Error("ERR syntax error"u8);
                return;
            }
            else if (!IntegerText.TryParse(command[i + 1], out count))
            {
                session.Writer.Error("ERR value is not an integer or out of range"u8);
                return;
            }
            else if (count < 1)
            {
                session.Writer.Error("ERR syntax error"u8);
                return;
            }
        }

        int partitions = session.Server.Gate.PartitionCount;
        int maxKeys = (int)Math.Min(count, session.Options.MaxPageKeys);
        int first = cursor > 0 ? PartitionCursor.Partition(cursor, partitions) : session.Router.NextCovered(0, Operation.Scan);
        if (session.QueuingInto is not null && first >= 0)
        {
            ListingQuery query = KeysQuery(session, pattern ?? "*"u8) with
            {
                Kind = ListingKind.Scan,
                Type = type,
                Position = cursor,
                MaxKeys = maxKeys,
            };
            TryQueue(session, query, [first, .. session.Covered(Operation.Scan).Where(partition => partition > first)]);
            return;
        }

        ScanPage page = new(pattern, type, maxKeys, partitions, session.Database)
        {
            Number = session.NextNumber,
            Cursors = cursors,
        };
        if (first < 0)
        {
            page.Write(session.Writer);
            return;
        }

        // A scan that has begun a partition ends it, also when its leader moved meanwhile: else keys would be missed.
        session.Gather(page, exclusive: true);
        page.Start(session, Math.Max(cursor, PartitionCursor.First(first, partitions)));
    }

    /// <summary>DBSIZE.</summary>
    public static void DbSize(RespSession session, in RespCommand command)
    {
        List<int> partitions = session.Covered(Operation.Count);
        var query = new ListingQuery(ListingKind.Count, session.Database);
        if (TryQueue(session, query, partitions))
        {
            return;
        }

        var count = new DatabaseSize(query, partitions, session.DatabaseArgument) { Number = session.NextNumber };
        if (partitions.Count == 0)
        {
            count.Write(session.Writer);
            return;
        }

        session.Gather(count, exclusive: true);
        count.Start(session);
    }

    /// <summary>FLUSHALL [ASYNC|SYNC].</summary>
    public static void FlushAll(RespSession session, in RespCommand command) => Flush(session, command, database: 0);

    /// <summary>FLUSHDB [ASYNC|SYNC].</summary>
    public static void FlushDatabase(RespSession session, in RespCommand command) => Flush(session, command, session.DatabaseArgument);

    /// <summary>MOVE key db.</summary>
    public static void Move(RespSession session, in RespCommand command)
    {
        if (!ConnectionCommands.TryReadDatabase(session, command[2], out int database))
        {
            return;
        }

        if (database == session.Database)
        {
            session.Writer.Error("ERR source and destination objects are the same"u8);
            return;
        }

        byte[] moved = KeyDatabase.KeyOf(database, KeyDatabase.NameOf(command[1]));
        BatchBuilder batch = new();
        batch.Add(new Request { Operation = Operation.Rename, Flags = RequestFlags.IfDestinationAbsent, Key = command[1], Value = moved });
        session.Ask(ReplyShape.Copied, batch, moved);
    }

    /// <summary>SWAPDB index index.</summary>
    public static void SwapDatabases(RespSession session, in RespCommand command)
    {
        if (!IntegerText.TryParse(command[1], out long first) || first != (int)first)
        {
            session.Writer.Error("ERR invalid first DB index"u8);
        }
        else if (!IntegerText.TryParse(command[2], out long second) || second != (int)second)
        {
            session.Writer.Error("ERR invalid second DB index"u8);
        }
        else if (ConnectionCommands.TryReadDatabase(session, command[1], out int one) && ConnectionCommands.TryReadDatabase(session, command[2], out int other))
        {
            if (one == other)
            {
                session.Writer.Ok();
                return;
            }

            Swap(session, one, other);
        }
    }

    /// <summary>The query of KEYS, with the session's limits and permissions.</summary>
    private static ListingQuery KeysQuery(RespSession session, ReadOnlySpan<byte> pattern) => new(ListingKind.Keys, session.Database)
    {
        Pattern = pattern.ToArray(),
        MaxKeys = session.Options.MaxListedKeys,
        MaxBytes = session.Options.MaxGatheredBytes,
        Readable = session.Access.ReadablePatterns,
    };

    private static void Swap(RespSession session, int one, int other)
    {
        if (session.QueuingInto is { } transaction)
        {
            transaction.TakeSwap(one, other);
            return;
        }

        ulong number = session.NextNumber;
        var program = new SwapProgram(session.Server, one, other, session.Options.MaxSwappedKeys);
        session.Gather(new SwapReply(program, session.Tracking) { Number = number, IsWrite = true, Outstanding = 1 }, exclusive: true);
        session.Scripts.Run(number, program, keys: []);
    }

    /// <summary>In a transaction, queues a listing and returns true. One that covers no partition has its reply immediately.</summary>
    private static bool TryQueue(RespSession session, ListingQuery query, List<int> partitions)
    {
        if (session.QueuingInto is not { } transaction || partitions.Count == 0)
        {
            return false;
        }

        var reply = new ListingReply(query.Kind, new CursorText(session.Server.FoundingLevel()));
        transaction.Take(reply, (session.IsCluster ? query with { Partitions = partitions } : query).ToRequest(), partitions.Count);
        return true;
    }

    private static void Flush(RespSession session, in RespCommand command, int database)
    {
        bool hasMode = command.Count == 2 &&
            (Ascii.EqualsIgnoreCase(command[1], "async"u8) || Ascii.EqualsIgnoreCase(command[1], "sync"u8));
        if (command.Count > 1 && !hasMode)
        {
            session.Writer.Error("ERR syntax error"u8);
            return;
        }

        if (session.QueuingInto is { } transaction)
        {
            transaction.Join(partition: null);
            transaction.Queue!.AuditedCommand = session.Replies.Spec!.FullName;
            transaction.Take(ReplyShape.Ok, new Request { Operation = Operation.Flush, Argument = database });
            return;
        }

        DatabaseFlush flush = new() { Database = database, Number = session.NextNumber, IsWrite = true };
        List<int> partitions = session.Covered(Operation.Flush);
        if (partitions.Count == 0)
        {
            flush.Write(session.Writer);
            return;
        }

        session.Gather(flush, exclusive: true);
        if (session.IsCluster)
        {
            flush.Start(session, partitions);
        }
        else
        {
            flush.StartAsOne(session);
        }
    }
}
