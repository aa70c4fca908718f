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
        long seed = Random.Shared.NextInt64((long)ScanCursor.End.Value);
        var query = new ListingQuery(ListingKind.Random, session.Database) { Position = seed };
        if (!TryQueue(session, query, Operation.Scan))
        {
            new RandomKey(query, session.Layout) { Number = session.NextNumber }.Start(session);
        }
    }

    /// <summary>KEYS pattern.</summary>
    public static void Keys(RespSession session, in RespCommand command)
    {
        ListingQuery query = KeysQuery(session, command[1]);
        if (!TryQueue(session, query, Operation.List))
        {
            new KeyListing(query, session.Layout) { Number = session.NextNumber }.Start(session);
        }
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

        SlotLayout layout = session.Layout;
        int maxKeys = (int)Math.Min(count, session.Options.MaxPageKeys);
        Coverage coverage = session.Router.CoverageOf(Operation.Scan, layout);

        // A scan that has begun a range ends it, even if this node no longer covers it. Otherwise keys would be missed.
        long? start = cursor > 0 ? cursor : coverage.FirstPositionFrom(slot: 0);
        if (session.QueuingInto is not null && start is not null)
        {
            ListingQuery query = KeysQuery(session, pattern ?? "*"u8) with
            {
                Kind = ListingKind.Scan,
                Type = type,
                Position = cursor,
                MaxKeys = maxKeys,
            };
            Queue(session, query, [.. coverage.Owners.Union([layout.PartitionOf(new ScanCursor((ulong)start).Slot)])]);
            return;
        }

        ScanPage page = new(pattern, type, maxKeys, layout, session.Database)
        {
            Number = session.NextNumber,
            Cursors = cursors,
        };
        if (start is null)
        {
            page.Write(session.Writer);
            return;
        }

        session.Gather(page, exclusive: true);
        page.Start(session, start.Value);
    }

    /// <summary>DBSIZE.</summary>
    public static void DbSize(RespSession session, in RespCommand command)
    {
        var query = new ListingQuery(ListingKind.Count, session.Database);
        if (!TryQueue(session, query, Operation.Count))
        {
            new DatabaseSize(query, session.Layout, session.DatabaseArgument) { Number = session.NextNumber }.Start(session);
        }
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
    private static bool TryQueue(RespSession session, ListingQuery query, Operation operation)
    {
        if (session.QueuingInto is null || session.Router.CoverageOf(operation, session.Layout).Owners is not { Count: > 0 } partitions)
        {
            return false;
        }

        Queue(session, query, partitions);
        return true;
    }

    private static void Queue(RespSession session, ListingQuery query, IReadOnlyList<PartitionId> partitions)
    {
        // A query without a list covers all keys, wherever they are at EXEC.
        bool isWhole = !session.IsCluster || session.Layout.Owners.All(partitions.Contains);
        query = isWhole ? query : query with { Partitions = [.. partitions.Select(static partition => (int)partition.Value)] };
        var reply = new ListingReply(query.Kind, new CursorText(session.Server.FoundingLevel()));
        Request listing = query.ToRequest() with { SlotVersion = isWhole ? null : session.Layout.Version };
        session.QueuingInto!.Take(reply, listing, partitions.Count);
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

        new DatabaseFlush(session.Layout, database) { Number = session.NextNumber, IsWrite = true }.Start(session);
    }
}
