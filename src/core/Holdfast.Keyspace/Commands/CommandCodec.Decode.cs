using System.Buffers.Binary;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Redis;

namespace Holdfast.Keyspace;

/// <content>Reading.</content>
public static partial class CommandCodec
{
    /// <summary>Reads exactly one command, in place. On failure says why, and the command is empty.</summary>
    public static bool TryDecode(ReadOnlySpan<byte> source, out Command command, out CommandError error)
    {
        command = default;
        error = TryDecodePlainPut(source, ref command) ? CommandError.None : Decode(source, inBatch: false, ref command);
        return Succeeds(error, ref command);
    }

    /// <summary>
    /// As <see cref="TryDecode"/>, but doesn't validate the arguments of a call, or the operations of a batch or a transaction's step,
    /// which takes as long as decoding them all. For commands that are validated when they are applied.
    /// </summary>
    public static bool TryDecodeOuter(ReadOnlySpan<byte> source, out Command command)
    {
        command = default;
        return TryDecodePlainPut(source, ref command)
            || Succeeds(Decode(source, inBatch: false, ref command, validatesContent: false), ref command);
    }

    /// <summary>Checks a command before it is proposed. Once committed, one that doesn't decode would stop every replica.</summary>
    public static void RequireValid(ReadOnlySpan<byte> command) =>
        Invariant.Require(TryDecode(command, out _, out CommandError error), $"a proposed command decodes; this one is {error}");

    /// <summary>Reads exactly one operation of a batch, in place.</summary>
    internal static bool TryDecodeOperation(
        ReadOnlySpan<byte> source, out Command operation, out CommandError error, bool validatesContent = true)
    {
        operation = default;
        error = source is [_, _, 0, 0, ..] && TryDecodePlainPut(source, ref operation)
            ? CommandError.None
            : Decode(source, inBatch: true, ref operation, validatesContent);
        return Succeeds(error, ref operation);
    }

    /// <summary>The body and the slots of an encoded call, alone or in a batch. Nothing is validated.</summary>
    internal static ReadOnlySpan<byte> FieldsOfCall(ReadOnlySpan<byte> source)
    {
        var reader = new ByteReader(source);
        _ = reader.UInt16();
        var flags = (CommandFlags)reader.UInt16();
        _ = reader.Bytes((flags & CommandFlags.HasStamp) != CommandFlags.None ? sizeof(ulong) : 0u);
        _ = reader.Bytes((flags & CommandFlags.HasSession) != CommandFlags.None ? 3u * sizeof(ulong) : 0);
        _ = reader.Bytes((flags & CommandFlags.HasToken) != CommandFlags.None ? reader.Byte() + (ulong)sizeof(ulong) : 0);
        _ = reader.Bytes((flags & CommandFlags.HasTokenSlot) != CommandFlags.None ? sizeof(ushort) : 0u);
        _ = reader.Bytes((flags & CommandFlags.HasResultLimit) != CommandFlags.None ? sizeof(uint) : 0u);
        _ = reader.Bytes((flags & CommandFlags.HasStart) != CommandFlags.None ? CommandStart.Bytes : 0u);
        _ = reader.Bytes((flags & CommandFlags.HasWriter) != CommandFlags.None ? sizeof(uint) : 0u);
        return reader.Bytes((uint)reader.Remaining);
    }

    /// <summary>The block with the <see cref="Command.Start"/> of an encoded command that has one.</summary>
    internal static Span<byte> StartBlockOf(Span<byte> source)
    {
        Invariant.Require(TryDecodeOuter(source, out Command command) && command.Start is not null, "a start has a block to go into");
        return source.Slice(HeaderSize + SizeOfBlocks(command) - SizeOfWriter(command) - CommandStart.Bytes, CommandStart.Bytes);
    }

    private static bool Succeeds(CommandError error, ref Command command)
    {
        if (error == CommandError.None)
        {
            return true;
        }

        command = default;
        return false;
    }

    /// <summary>
    /// A shortcut for the most common entry, which each replica decodes twice: a valid put without a condition, an expiry or a token.
    /// For anything else it returns false and leaves the command as it is.
    /// </summary>
    private static bool TryDecodePlainPut(ReadOnlySpan<byte> source, ref Command command)
    {
        const int StampAndSessionBytes = 4 * sizeof(ulong);
        const int BytesBeforeKey = sizeof(ushort) + sizeof(ConditionKind) + sizeof(ushort);
        if (source is not [Version, (byte)CommandKind.Put, _, _, ..])
        {
            return false;
        }

        var flags = (CommandFlags)BinaryPrimitives.ReadUInt16LittleEndian(source[2..]);
        ReadOnlySpan<byte> rest = source[HeaderSize..];
        ulong stampMs = 0;
        CommandOrigin origin = default;
        if (flags == (CommandFlags.HasStamp | CommandFlags.HasSession) && rest.Length >= StampAndSessionBytes)
        {
            ReadOnlySpan<byte> blocks = rest[..StampAndSessionBytes];
            stampMs = BinaryPrimitives.ReadUInt64LittleEndian(blocks);
            ulong session = BinaryPrimitives.ReadUInt64LittleEndian(blocks[8..]);
            ulong sequence = BinaryPrimitives.ReadUInt64LittleEndian(blocks[16..]);
            ulong lowestOpen = BinaryPrimitives.ReadUInt64LittleEndian(blocks[24..]);
            rest = rest[StampAndSessionBytes..];
            if (stampMs == 0 || !CommandOrigin.TryMakeSession(session, sequence, lowestOpen, out origin))
            {
                return false;
            }
        }
        else if (flags != CommandFlags.None)
        {
            return false;
        }

        if (rest is not [_, _, (byte)ConditionKind.None, _, _, ..])
        {
            return false;
        }

        ushort slot = BinaryPrimitives.ReadUInt16LittleEndian(rest);
        int keyEnd = BytesBeforeKey + BinaryPrimitives.ReadUInt16LittleEndian(rest[3..]);
        int valueBytes = rest.Length - keyEnd - sizeof(uint);
        if (slot >= Slot.Count || valueBytes < 0 || BinaryPrimitives.ReadUInt32LittleEndian(rest[keyEnd..]) != valueBytes)
        {
            return false;
        }

        command.Kind = CommandKind.Put;
        command.Flags = flags;
        command.StampMs = stampMs;
        command.Origin = origin;
        command.Slot = new Slot(slot);
        command.Key = rest[BytesBeforeKey..keyEnd];
        command.Value = rest[^valueBytes..];
        return true;
    }

    private static CommandError Decode(ReadOnlySpan<byte> source, bool inBatch, ref Command command, bool validatesContent = true)
    {
        var reader = new ByteReader(source);
        byte version = reader.Byte();
        if (version != Version)
        {
            return source.IsEmpty ? CommandError.Truncated : CommandError.UnknownVersion;
        }

        command.Kind = (CommandKind)reader.Byte();
        command.Flags = (CommandFlags)reader.UInt16();
        if (reader.Failed)
        {
            return CommandError.Truncated;
        }

        bool isPlainOperation = inBatch && command.Flags == CommandFlags.None && BatchOperations.MayHold(command.Kind);
        CommandError error = isPlainOperation ? CommandError.None : DecodeBlocks(ref reader, inBatch, ref command);
        if (error == CommandError.None)
        {
            error = DecodeFields(ref reader, ref command, validatesContent);
        }

        return error != CommandError.None ? error
            : reader.Failed ? CommandError.Truncated
            : reader.IsAtEnd ? CommandError.None
            : CommandError.TrailingBytes;
    }

    private static CommandError DecodeBlocks(ref ByteReader reader, bool inBatch, ref Command command)
    {
        bool known = inBatch
            ? BatchOperations.MayHold(command.Kind)
            : command.Kind is (>= CommandKind.Put and <= CommandKind.Batch) or (>= CommandKind.Touch and <= CommandKind.Evict)
                or CommandKind.MarkAbsent or CommandKind.ValueLimit or (>= CommandKind.ReleaseResults and <= CommandKind.ResetSlots);
        if (!known)
        {
            return CommandError.UnknownKind;
        }

        bool isBare = command.Kind is CommandKind.Level or CommandKind.Compare or CommandKind.Evict or CommandKind.ValueLimit;
        CommandFlags blocks = inBatch || isBare ? CommandFlags.None
            : command.Kind is CommandKind.Advance or CommandKind.Prepare or CommandKind.Finish or CommandKind.Resolve
                or (>= CommandKind.ReleaseResults and <= CommandKind.ResetSlots) ? CommandFlags.HasStamp
            : CommandFlags.HasStamp | OriginFlags;
        blocks |= !inBatch && command.TakesResultLimit ? CommandFlags.HasResultLimit : CommandFlags.None;
        blocks |= !inBatch && command.RunsCalls ? CommandFlags.HasStart | CommandFlags.HasWriter : CommandFlags.None;
        if ((command.Flags & ~(FlagsOf(command.Kind) | blocks)) != CommandFlags.None)
        {
            return CommandError.UnknownFlags;
        }

        if ((command.Flags & CommandFlags.HasStamp) != CommandFlags.None)
        {
            command.StampMs = reader.UInt64();
            if (command.StampMs == 0)
            {
                return reader.Failed ? CommandError.Truncated : CommandError.OutOfRange;
            }
        }

        CommandError error = DecodeOrigin(ref reader, ref command);
        if (error == CommandError.None && (command.Flags & CommandFlags.HasResultLimit) != CommandFlags.None)
        {
            command.ResultLimit = (int)reader.UInt32();
            error = reader.Failed ? CommandError.Truncated : command.ResultLimit > 0 ? CommandError.None : CommandError.OutOfRange;
        }

        if (error == CommandError.None && (command.Flags & CommandFlags.HasStart) != CommandFlags.None)
        {
            command.Start = new CommandStart(reader.UInt64(), reader.UInt64());
            error = reader.Failed ? CommandError.Truncated : CommandError.None;
        }

        if (error == CommandError.None && (command.Flags & CommandFlags.HasWriter) != CommandFlags.None)
        {
            command.Writer = reader.UInt32();
            error = reader.Failed ? CommandError.Truncated : command.Writer > 0 ? CommandError.None : CommandError.OutOfRange;
        }

        return error;
    }

    private static CommandError DecodeOrigin(ref ByteReader reader, ref Command command)
    {
        CommandFlags present = command.Flags & OriginFlags;
        bool isTouch = command.Kind == CommandKind.Touch;
        if (present == CommandFlags.None)
        {
            return isTouch ? CommandError.UnknownFlags : CommandError.None;
        }

        bool isStamped = (command.Flags & CommandFlags.HasStamp) != CommandFlags.None;
        bool isToken = (present & ~CommandFlags.HasTokenSlot) == CommandFlags.HasToken;
        if (!isStamped || (present != CommandFlags.HasSession && (isTouch || !isToken)))
        {
            return CommandError.UnknownFlags;
        }

        bool inRange;
        if (present == CommandFlags.HasSession)
        {
            inRange = CommandOrigin.TryMakeSession(reader.UInt64(), reader.UInt64(), reader.UInt64(), out CommandOrigin origin);
            command.Origin = origin;
        }
        else
        {
            ReadOnlySpan<byte> token = reader.Bytes8();
            ulong fingerprint = reader.UInt64();
            ushort slot = present == CommandFlags.HasToken ? default : reader.UInt16();
            inRange = !token.IsEmpty && slot < Slot.Count && (slot > 0 || present == CommandFlags.HasToken);
            command.Origin = inRange ? CommandOrigin.OfToken(token, fingerprint, new Slot(slot)) : CommandOrigin.None;
        }

        return reader.Failed ? CommandError.Truncated : inRange ? CommandError.None : CommandError.OutOfRange;
    }

    private static CommandError DecodeFields(ref ByteReader reader, ref Command command, bool validatesContent)
    {
        switch (command.Kind)
        {
            case CommandKind.Clear:
                command.Limit = reader.UInt32();
                command.Bound = new Revision(reader.UInt64());
                command.Key = reader.Bytes16();
                command.End = reader.Bytes16();
                (ushort first, ushort last) = command.ClearedSlots is null ? default : (reader.UInt16(), reader.UInt16());
                if (command.Limit == 0 || first > last || last >= Slot.Count)
                {
                    return reader.Failed ? CommandError.None : CommandError.OutOfRange;
                }

                (command.Slot, command.EndSlot) = (new Slot(first), new Slot(last));
                return CommandError.None;
            case CommandKind.Flush:
            case CommandKind.Touch:
            case CommandKind.Compare:
                return CommandError.None;
            case CommandKind.Advance:
            case CommandKind.Level:
            case CommandKind.DropParcel:
                command.Limit = reader.UInt32();
                return command.Limit == 0 && !reader.Failed ? CommandError.OutOfRange : CommandError.None;
            case CommandKind.ValueLimit:
                command.Limit = reader.UInt32();
                return command.Limit > KeyspaceOptions.MaxValueBytesLimit ? CommandError.OutOfRange : CommandError.None;
            case CommandKind.FlushDatabase:
                command.Limit = reader.UInt32();
                return command.Limit is 0 or > KeyDatabase.Count && !reader.Failed ? CommandError.OutOfRange : CommandError.None;
            case CommandKind.Skip:
                command.Bound = new Revision(reader.UInt64());
                return CommandError.None;
            case CommandKind.Evict:
                command.Value = reader.Bytes32();
                return Victims.AreValid(command.Value) ? CommandError.None : CommandError.OutOfRange;
            case CommandKind.Batch:
                command.Mode = (BatchMode)reader.Byte();
                command.Limit = StoredBatch.ReadCount(ref reader);
                command.Value = reader.Bytes32();
                return reader.Failed ? CommandError.Truncated : validatesContent ? BatchOperations.Validate(command) : CommandError.None;
            case CommandKind.Effects:
                command.Value = reader.Bytes((uint)reader.Remaining);
                return validatesContent ? EffectsRunner.Validate(command.Value) : CommandError.None;
            case CommandKind.ReleaseResults:
                command.Value = reader.Bytes((uint)reader.Remaining);
                return SessionRelease.IsValid(command.Value) ? CommandError.None : CommandError.OutOfRange;
            case CommandKind.GiveSlots:
                (command.Bound, command.By) = (new Revision(reader.UInt64()), (long)reader.UInt64());
                command.Value = reader.Bytes((uint)reader.Remaining);
                return reader.Failed ? CommandError.Truncated
                    : ((long)command.Bound.Value | command.By) >= 0 && SlotLayout.TryRead(command.Value, out SlotLayout? layout)
                        && layout.Move is not null ? CommandError.None
                    : CommandError.OutOfRange;
            case CommandKind.ResetSlots:
                command.Limit = reader.UInt32();
                command.Value = reader.Bytes((uint)reader.Remaining);
                return reader.Failed ? CommandError.Truncated
                    : SlotLayout.TryRead(command.Value, out SlotLayout? owners) && command.Limit < owners.Partitions ? CommandError.None
                    : CommandError.OutOfRange;
            case CommandKind.TakeSlots:
                command.Value = reader.Bytes((uint)reader.Remaining);
                return !validatesContent || Parcel.IsIntact(command.Value) ? CommandError.None : CommandError.OutOfRange;
            case CommandKind.Listing:
                command.Value = reader.Bytes((uint)reader.Remaining);
                return ListingQuery.TryRead(command.Value, out _) ? CommandError.None : CommandError.OutOfRange;
            case CommandKind.Call:
                return DecodeCall(reader.Bytes((uint)reader.Remaining), ref command, validatesContent);
            case >= CommandKind.Prepare and <= CommandKind.Resolve:
                command.Value = reader.Bytes((uint)reader.Remaining);
                return command.StampMs == 0 ? CommandError.UnknownFlags : validatesContent ? DecodeStep(command.Value) : CommandError.None;
            default:
                return DecodeKeyed(ref reader, ref command);
        }
    }

    private static CommandError DecodeStep(ReadOnlySpan<byte> source)
    {
        if (!TransactionBody.TryRead(source, out TransactionBody body))
        {
            return CommandError.OutOfRange;
        }

        int? ofMembers = body.Members.IsEmpty ? null : RoundMember.CountOperations(body.Members);
        if (body.Operations.IsEmpty)
        {
            return ofMembers is null or 0 ? CommandError.None : CommandError.OutOfRange;
        }

        return !TryDecode(body.Operations, out Command batch, out CommandError error) ? error
            : batch.Kind != CommandKind.Batch ? CommandError.UnknownKind
            : batch.StampMs != 0 || !batch.Origin.IsNone || batch.ResultLimit != 0 || batch.Start is not null ? CommandError.UnknownFlags
            : ofMembers is { } count && count != batch.Limit ? CommandError.OutOfRange
            : CommandError.None;
    }

    // The body tells how many keys there are, and so where it ends: the slots are behind it.
    private static CommandError DecodeCall(ReadOnlySpan<byte> source, ref Command command, bool validatesContent)
    {
        if (source.Length < CallBody.HeaderBytes)
        {
            return CommandError.Truncated;
        }

        int end = source.Length - (CallBody.KeyCountOf(source) * sizeof(ushort));
        if (end < CallBody.HeaderBytes || !(validatesContent ? CallBody.TryRead(source[..end], out _) : CallBody.HasHeader(source))
            || !Command.TrySetCall(ref command, source[..end], source[end..]))
        {
            return CommandError.OutOfRange;
        }

        return CallBody.FunctionOf(source).Row().Place == OperationPlace.None ? CommandError.UnknownKind : CommandError.None;
    }

    private static CommandError DecodeKeyed(ref ByteReader reader, ref Command command)
    {
        ushort slot = reader.UInt16();
        if (slot >= Slot.Count)
        {
            return CommandError.OutOfRange;
        }

        command.Slot = new Slot(slot);
        command.By = command.Kind == CommandKind.Increment ? (long)reader.UInt64() : 0;
        if (command.Kind is CommandKind.Put or CommandKind.Delete or CommandKind.Check)
        {
            var kind = (ConditionKind)reader.Byte();
            Revision revision = Condition.HasRevision(kind) ? new Revision(reader.UInt64()) : Revision.None;
            if ((kind == ConditionKind.StillAbsent && command.Kind != CommandKind.Check)
                || (!Condition.TryMake(kind, revision, out Condition condition) && !reader.Failed))
            {
                return CommandError.OutOfRange;
            }

            command.Condition = condition;
        }

        if (command.Kind == CommandKind.Expire)
        {
            command.DeadlineCondition = (DeadlineCondition)reader.Byte();
        }

        bool plain = (command.Flags & ExpiryFlags) == CommandFlags.None && command.DeadlineCondition == DeadlineCondition.None;
        if (!plain && !TryDecodeExpiry(ref reader, ref command))
        {
            return reader.Failed ? CommandError.Truncated : CommandError.OutOfRange;
        }

        command.Key = reader.Bytes16();
        if (command.Kind is CommandKind.Put or CommandKind.Append)
        {
            command.Value = reader.Bytes32();
        }
        else if (command.Kind is CommandKind.Copy or CommandKind.Rename)
        {
            ushort endSlot = reader.UInt16();
            if (endSlot >= Slot.Count)
            {
                return CommandError.OutOfRange;
            }

            command.EndSlot = new Slot(endSlot);
            command.End = reader.Bytes16();
        }

        return CommandError.None;
    }

    private static bool TryDecodeExpiry(ref ByteReader reader, ref Command command)
    {
        switch (command.Flags & ExpiryFlags)
        {
            case CommandFlags.HasDeadline:
                ulong deadline = reader.UInt64();
                command.Lifetime = Lifetime.At(deadline);
                return deadline != 0 && command.DeadlineCondition.IsValid();
            case CommandFlags.HasTimeToLive:
                command.Lifetime = Lifetime.After(reader.UInt64());
                return command.DeadlineCondition.IsValid();
            case CommandFlags.KeepDeadline:
                command.Lifetime = Lifetime.Keep;
                return true;
            default:
                // Several at once, or none and yet a condition on deadlines.
                return false;
        }
    }

    private static CommandFlags FlagsOf(CommandKind kind) => kind switch
    {
        CommandKind.Put => CommandFlags.ReturnOldValue | CommandFlags.Transient | ExpiryFlags,
        CommandKind.Delete => CommandFlags.ReturnOldValue | CommandFlags.Transient,
        CommandKind.Check => CommandFlags.NoUse,
        CommandKind.Measure => CommandFlags.Use,
        CommandKind.Clear => CommandFlags.RevisionPerKey | CommandFlags.HasSlots,
        CommandKind.Copy or CommandKind.Rename => CommandFlags.IfDestinationAbsent | CommandFlags.Brief,
        CommandKind.Expire => CommandFlags.ReturnOldValue | CommandFlags.HasDeadline | CommandFlags.HasTimeToLive,
        _ => CommandFlags.None,
    };
}
