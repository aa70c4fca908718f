using System.Buffers;
using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <summary>Why bytes are not a command.</summary>
public enum CommandError
{
    /// <summary>They are one.</summary>
    None,

    /// <summary>They end too early.</summary>
    Truncated,

    /// <summary>They go on after the end.</summary>
    TrailingBytes,

    /// <summary>They are of a format version that this program does not know.</summary>
    UnknownVersion,

    /// <summary>They name a kind of command that this program does not know.</summary>
    UnknownKind,

    /// <summary>
    /// They carry flags or blocks that this program does not know, or that their kind does not have, or that don't go together.
    /// </summary>
    UnknownFlags,

    /// <summary>A number in them is out of its range.</summary>
    OutOfRange,
}

/// <summary>
/// The stored form of commands: little-endian, versioned, frozen by golden tests. A header of version (u8), kind (u8) and flags
/// (u16), the blocks that flags 8..15 announce, in the order of their bits, then the fields of the kind:
/// <code>
/// block 8    stamp u64
/// block 9    session u64, sequence u64, lowest open u64
/// block 10   token u8+bytes, fingerprint u64, with flag 13: slot u16
/// block 11   result limit u32
/// block 12   start time u64, digest of revisions u64
/// block 14   writer u32
///
/// put        slot u16, condition u8 [revision u64], [expiry u64], key u16+bytes, value u32+bytes
/// append     slot u16, key u16+bytes, value u32+bytes
/// delete     slot u16, condition u8 [revision u64], key u16+bytes
/// increment  slot u16, by i64, key u16+bytes
/// clear      limit u32, bound u64, start u16+bytes, end u16+bytes
/// flush
/// expire     slot u16, deadline condition u8, [expiry u64], key u16+bytes
/// advance    limit u32
/// batch      mode u8, operations u16, u32+bytes: for each operation u32+a command of those above that have a key, or of those below
///            more than 65,535 operations: 0 u16, then the count u32
/// touch
/// call       body, slot u16 for each key                     the body: see Api.CallBody; also in a batch
/// level      level u32
/// value limit   bytes u32
/// prepare, decide, finish, resolve   body                    see Api.TransactionBody; its operations are a batch as above, or nothing
/// compare
/// skip       revision u64
/// evict      u32+bytes: for each key slot u16, revision u64, key u16+bytes
/// mark absent   slot u16, key u16+bytes
/// release    body                                            see SessionRelease; it may have block 8
/// give       goal bytes u64, most bytes u64, layout          see SlotLayout; this and the next three may have block 8
/// take       parcel                                          see Parcel
/// drop parcel   move u32
/// reset slots   partition u32, layout
///
/// get        slot u16, key u16+bytes
/// measure    slot u16, key u16+bytes
/// check      slot u16, condition u8 [revision u64], key u16+bytes
/// copy       slot u16, key u16+bytes, slot u16, destination u16+bytes
/// rename     slot u16, key u16+bytes, slot u16, destination u16+bytes
/// effects    body                                            see Api.ScriptEffects; its operations are stored like those of a batch
/// listing    body                                            see Redis.ListingQuery
/// </code>
/// The revision is there when the condition is on one, the expiry when the flags say so: a deadline or a time to live. Blocks 9
/// and 10 go with block 8 alone, not with each other, and not with an advance; a touch always has block 9, a level, a compare and an evict none. The steps of a
/// transaction have block 8, and only a decision another one. Blocks 11, 12 and 14 go only with a call, a batch,
/// a prepare or a decision. Block 15 is unused.
/// </summary>
public static partial class CommandCodec
{
    /// <summary>The format version that is written.</summary>
    public const byte Version = 1;

    private const int HeaderSize = 4;

    private const CommandFlags ExpiryFlags = CommandFlags.HasDeadline | CommandFlags.HasTimeToLive | CommandFlags.KeepDeadline;

    private const CommandFlags OriginFlags = CommandFlags.HasSession | CommandFlags.HasToken | CommandFlags.HasTokenSlot;

    /// <summary>How many bytes <see cref="Encode(in Command, Span{byte})"/> writes.</summary>
    public static int SizeOf(in Command command) => HeaderSize + SizeOfBlocks(command) + command.Kind switch
    {
        CommandKind.Put => sizeof(ushort) + SizeOf(command.Condition) + SizeOf(command.Lifetime)
            + SizeOfKey(command.Key) + sizeof(uint) + command.Value.Length,
        CommandKind.Append => sizeof(ushort) + SizeOfKey(command.Key) + sizeof(uint) + command.Value.Length,
        CommandKind.Delete or CommandKind.Check => sizeof(ushort) + SizeOf(command.Condition) + SizeOfKey(command.Key),
        CommandKind.Increment => sizeof(ushort) + sizeof(long) + SizeOfKey(command.Key),
        CommandKind.Clear => sizeof(uint) + sizeof(ulong) + SizeOfKey(command.Key) + SizeOfKey(command.End)
            + (command.ClearedSlots is null ? 0 : 2 * sizeof(ushort)),
        CommandKind.Flush or CommandKind.Touch or CommandKind.Compare => 0,
        CommandKind.Expire => sizeof(ushort) + sizeof(byte) + SizeOf(command.Lifetime) + SizeOfKey(command.Key),
        CommandKind.Advance or CommandKind.Level or CommandKind.FlushDatabase or CommandKind.ValueLimit or CommandKind.DropParcel =>
            sizeof(uint),
        CommandKind.GiveSlots => (2 * sizeof(ulong)) + command.Value.Length,
        CommandKind.TakeSlots => command.Value.Length,
        CommandKind.ResetSlots => sizeof(uint) + command.Value.Length,
        CommandKind.Skip => sizeof(ulong),
        CommandKind.Evict => sizeof(uint) + command.Value.Length,
        CommandKind.Batch => sizeof(byte) + StoredBatch.SizeOfCount(command.Limit) + sizeof(uint) + command.Value.Length,
        CommandKind.Call => command.Value.Length + command.Slots.Length,
        (>= CommandKind.Prepare and <= CommandKind.Resolve) or CommandKind.Effects or CommandKind.Listing or CommandKind.ReleaseResults =>
            command.Value.Length,
        CommandKind.Get or CommandKind.Measure or CommandKind.MarkAbsent => sizeof(ushort) + SizeOfKey(command.Key),
        CommandKind.Copy or CommandKind.Rename => (2 * sizeof(ushort)) + SizeOfKey(command.Key) + SizeOfKey(command.End),
        _ => throw Invariant.Unreachable("a command is of a known kind"),
    };

    /// <summary>Whether a stored command is a <see cref="CommandKind.Compare"/>.</summary>
    public static bool IsCompare(ReadOnlySpan<byte> command) => command.Length == HeaderSize && command[1] == (byte)CommandKind.Compare;

    /// <summary>Whether a stored command is a flush outside a transaction.</summary>
    public static bool IsFlush(ReadOnlySpan<byte> command) =>
        command is [_, (byte)CommandKind.Flush or (byte)CommandKind.FlushDatabase, ..];

    /// <summary>Whether a stored command may change the slots of its partition.</summary>
    public static bool MovesSlots(ReadOnlySpan<byte> command) =>
        command is [_, (byte)CommandKind.GiveSlots or (byte)CommandKind.TakeSlots or (byte)CommandKind.ResetSlots, ..];

    /// <summary>Writes a command.</summary>
    public static void Encode(in Command command, IBufferWriter<byte> output) =>
        output.Advance(Encode(command, output.GetSpan(SizeOf(command))));

    /// <summary>Writes a command into a span of at least <see cref="SizeOf(in Command)"/> bytes; returns the bytes written.</summary>
    public static int Encode(in Command command, Span<byte> output)
    {
        var writer = new ByteWriter(output);
        writer.Byte(Version);
        writer.Byte((byte)command.Kind);
        writer.UInt16((ushort)FlagsToWrite(command));
        EncodeBlocks(command, ref writer);
        switch (command.Kind)
        {
            case CommandKind.Clear:
                writer.UInt32(command.Limit);
                writer.UInt64(command.Bound.Value);
                writer.Bytes16(command.Key);
                writer.Bytes16(command.End);
                if (command.ClearedSlots is { } slots)
                {
                    writer.UInt16(slots.First.Value);
                    writer.UInt16(slots.Last.Value);
                }

                break;
            case CommandKind.Flush:
            case CommandKind.Touch:
            case CommandKind.Compare:
                break;
            case CommandKind.Advance:
            case CommandKind.Level:
            case CommandKind.ValueLimit:
            case CommandKind.FlushDatabase:
            case CommandKind.DropParcel:
                writer.UInt32(command.Limit);
                break;
            case CommandKind.Skip:
                writer.UInt64(command.Bound.Value);
                break;
            case CommandKind.ResetSlots:
                writer.UInt32(command.Limit);
                writer.Bytes(command.Value);
                break;
            case CommandKind.GiveSlots:
                writer.UInt64(command.Bound.Value);
                writer.UInt64((ulong)command.By);
                writer.Bytes(command.Value);
                break;
            case CommandKind.Evict:
                writer.Bytes32(command.Value);
                break;
            case CommandKind.Batch:
                writer.Byte((byte)command.Mode);
                StoredBatch.WriteCount(command.Limit, ref writer);
                writer.Bytes32(command.Value);
                break;
            case CommandKind.Call:
                writer.Bytes(command.Value);
                writer.Bytes(command.Slots);
                break;
            case (>= CommandKind.Prepare and <= CommandKind.Resolve) or CommandKind.Effects or CommandKind.Listing:
            case CommandKind.ReleaseResults:
            case CommandKind.TakeSlots:
                writer.Bytes(command.Value);
                break;
            default:
                EncodeKeyed(command, ref writer);
                break;
        }

        return writer.Written;
    }

    private static void EncodeBlocks(in Command command, ref ByteWriter writer)
    {
        CommandOrigin origin = command.Origin;
        Invariant.Require(
            origin.IsNone || (command.StampMs != 0 && command.Kind != CommandKind.Advance),
            "a command that has an origin is stamped, and no advance");
        if (command.StampMs != 0)
        {
            writer.UInt64(command.StampMs);
        }

        if (origin.Kind == CommandOriginKind.Session)
        {
            writer.UInt64(origin.SessionId);
            writer.UInt64(origin.Sequence);
            writer.UInt64(origin.LowestOpen);
        }
        else if (origin.Kind == CommandOriginKind.Token)
        {
            writer.Bytes8(origin.Token);
            writer.UInt64(origin.Fingerprint);
            if (origin.Slot != default)
            {
                writer.UInt16(origin.Slot.Value);
            }
        }

        if (command.ResultLimit != 0)
        {
            writer.UInt32((uint)command.ResultLimit);
        }

        if (command.Start is { } start)
        {
            writer.Bytes(start.ToArray());
        }

        if (command.Writer != 0)
        {
            writer.UInt32(command.Writer);
        }
    }

    private static void EncodeKeyed(in Command command, ref ByteWriter writer)
    {
        writer.UInt16(command.Slot.Value);
        if (command.Kind == CommandKind.Increment)
        {
            writer.UInt64((ulong)command.By);
        }

        if (command.Kind is CommandKind.Put or CommandKind.Delete or CommandKind.Check)
        {
            writer.Byte((byte)command.Condition.Kind);
            if (Condition.HasRevision(command.Condition.Kind))
            {
                writer.UInt64(command.Condition.Revision.Value);
            }
        }

        if (command.Kind == CommandKind.Expire)
        {
            writer.Byte((byte)command.DeadlineCondition);
        }

        if (command.Lifetime.Kind is LifetimeKind.At or LifetimeKind.After)
        {
            writer.UInt64(command.Lifetime.Ms);
        }

        writer.Bytes16(command.Key);
        if (command.Kind is CommandKind.Put or CommandKind.Append)
        {
            writer.Bytes32(command.Value);
        }
        else if (command.Kind is CommandKind.Copy or CommandKind.Rename)
        {
            writer.UInt16(command.EndSlot.Value);
            writer.Bytes16(command.End);
        }
    }

    private static CommandFlags FlagsToWrite(in Command command) =>
        (command.Flags & ~(ExpiryFlags | OriginFlags | CommandFlags.HasStamp | CommandFlags.HasResultLimit))
        | command.Origin.Kind switch
        {
            CommandOriginKind.Session => CommandFlags.HasSession,
            CommandOriginKind.Token when command.Origin.Slot != default => CommandFlags.HasToken | CommandFlags.HasTokenSlot,
            CommandOriginKind.Token => CommandFlags.HasToken,
            _ => CommandFlags.None,
        }
        | (command.StampMs == 0 ? CommandFlags.None : CommandFlags.HasStamp)
        | (command.ResultLimit == 0 ? CommandFlags.None : CommandFlags.HasResultLimit)
        | command.Lifetime.Kind switch
        {
            LifetimeKind.At => CommandFlags.HasDeadline,
            LifetimeKind.After => CommandFlags.HasTimeToLive,
            LifetimeKind.Keep => CommandFlags.KeepDeadline,
            _ => CommandFlags.None,
        };

    private static int SizeOfBlocks(in Command command) => (command.StampMs == 0 ? 0 : sizeof(ulong)) + command.Origin.Kind switch
    {
        CommandOriginKind.Session => 3 * sizeof(ulong),
        CommandOriginKind.Token => sizeof(byte) + command.Origin.Token.Length + sizeof(ulong)
            + (command.Origin.Slot == default ? 0 : sizeof(ushort)),
        _ => 0,
    } + (command.ResultLimit == 0 ? 0 : sizeof(uint)) + (command.Start is null ? 0 : CommandStart.Bytes) + SizeOfWriter(command);

    private static int SizeOfWriter(in Command command) => command.Writer == 0 ? 0 : sizeof(uint);

    private static int SizeOf(Condition condition) =>
        sizeof(byte) + (Condition.HasRevision(condition.Kind) ? sizeof(ulong) : 0);

    private static int SizeOf(Lifetime lifetime) => lifetime.Kind is LifetimeKind.At or LifetimeKind.After ? sizeof(ulong) : 0;

    private static int SizeOfKey(ReadOnlySpan<byte> key)
    {
        Invariant.Require(key.Length <= KeyspaceOptions.MaxKeyBytesLimit, "a stored key is within the limit");
        return sizeof(ushort) + key.Length;
    }
}
