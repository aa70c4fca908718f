using System.Buffers;
using System.Buffers.Binary;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Redis;

namespace Holdfast.Keyspace;

/// <summary>The functions that take all that a key holds to another place, or a change of it.</summary>
internal static class WholeFunctions
{
    public static FunctionImplementation[] All { get; } =
    [
        new(Function.Describe, Describe),
        new(Function.Edit, Edit) { Effort = WriteEffort.Replay },
        new(Function.Restore, Restore) { Effort = WriteEffort.Replay },
        new(Function.Notify, Notify),
    ];

    /// <summary>See <see cref="Function.Describe"/>: null where the key is absent.</summary>
    private static ApplyStatus Describe(ref CallContext call)
    {
        CallKey key = call.NextKey();
        int maxBytes = call.Rules.HasHigherLimits ? Limits.MaxBatchBytes - (1 << 20) : Limits.MaxSmallBatchBytes;
        bool hasLowerLimit = call.ResultLimit > 0 && call.ResultLimit < maxBytes;
        maxBytes = hasLowerLimit ? call.ResultLimit : maxBytes;

        // Field deadlines must follow all fields, so the parts of such a hash can't be joined.
        Record record = call.Find(key, index: 0);
        bool hasParts = record is { IsNone: false, IsTree: true, HasFieldDeadlines: false, LogicalBytes: > ResultBuffer.MaxCopiedBytes }
            && call.Rules.DescribesInParts;
        bool fits = hasParts ? TryDescribeInParts(call, record, maxBytes) : TryDescribe(call, key, maxBytes);
        return fits ? ApplyStatus.Applied : hasLowerLimit ? call.RefuseLength() : call.Refuse(StoredErrors.KeyTooLarge);
    }

    private static bool TryDescribe(in CallContext call, in CallKey key, int maxBytes)
    {
        var description = new ArrayBufferWriter<byte>();
        bool? isWhole = call.Describe(key, maxBytes, description);
        if (isWhole is null)
        {
            call.Result.Null();
        }
        else if (isWhole == true)
        {
            call.CountWork(description.WrittenCount);
            call.Result.Bytes(description.WrittenSpan);
        }

        return isWhole != false;
    }

    // The call can be suspended after each part, and the whole log is never copied.
    private static bool TryDescribeInParts(in CallContext call, Record record, int maxBytes)
    {
        const int PartBytes = 32 << 10;
        const int PartBytesPerStep = 4;
        var description = new ResultBuffer();
        var part = new ArrayBufferWriter<byte>();
        long next = 0;
        do
        {
            // A later part starts with its type and a step that resumes at its index.
            int headBytes = next == 0 ? 0 : sizeof(KeyType) + sizeof(EditStep) + ByteWriter.SizeOfVarint((ulong)next);
            part.ResetWrittenCount();
            next = CollectionItems.DescribePart(record, timeMs: 0, next, PartBytes, part);
            ReadOnlySpan<byte> steps = part.WrittenSpan[headBytes..];
            if (description.WrittenCount + steps.Length > maxBytes)
            {
                return false;
            }

            call.Meter.Add(steps.Length / PartBytesPerStep);
            description.MakeRoom(steps.Length, call.Meter);
            description.Write(steps);
        }
        while (next > 0);

        call.CountWork(description.WrittenCount);
        Span<byte> head = [(byte)ResultKind.Bytes, 0, 0, 0, 0];
        BinaryPrimitives.WriteInt32LittleEndian(head[1..], description.WrittenCount);
        call.Output.Write(head);
        description.MoveTo(call.Output);
        return true;
    }

    /// <summary>See <see cref="Function.Edit"/>: the number of elements.</summary>
    private static ApplyStatus Edit(ref CallContext call)
    {
        CallKey key = call.NextKey();
        ReadOnlySpan<byte> log = call.Next();
        ReadOnlySpan<byte> deadline = call.Next();
        var reader = new EditReader(log);
        bool isNew = reader.TryRead(out EditItem first) && first.Step == EditStep.Clear;
        if (!MayHold(call, reader.Type) && !(reader.Type == KeyType.Space && call.IsReplaying))
        {
            return call.Refuse(StoredErrors.EditTypeUnknown);
        }

        bool revives = !isNew && call.Revives(key);
        if (StoredTypes.Of(reader.Type).Open(call, key, isNew) is not { } edit)
        {
            return ApplyStatus.WrongType;
        }

        if (deadline.Length is not (0 or sizeof(ulong)) || !EditReplay.IsSound(log, edit.Count, call))
        {
            return call.Refuse(StoredErrors.EditMismatch);
        }

        if (call.TryOmit(edit))
        {
            return ApplyStatus.Applied;
        }

        if (revives)
        {
            // A backup or a watch may have taken the key for absent, so steps alone would mislead it.
            edit.OmitSteps();
        }

        EditReplay.Apply(log, edit);
        if (deadline.Length > 0)
        {
            edit.ExpireAt(BinaryPrimitives.ReadUInt64LittleEndian(deadline));
        }

        call.Result.Integer(edit.Count);
        return ApplyStatus.Applied;
    }

    /// <summary>See <see cref="Function.Notify"/>.</summary>
    private static ApplyStatus Notify(ref CallContext call)
    {
        CallKey key = call.NextKey();
        ReadOnlySpan<byte> causes = call.Next();
        ReadOnlySpan<byte> count = call.Next();
        int operations = count.Length == sizeof(int) ? BinaryPrimitives.ReadInt32LittleEndian(count) : -1;
        if (causes.IsEmpty || causes.Length % ChangeCause.Size != 0 || operations is < 0 or int.MaxValue)
        {
            return call.RefuseSyntax();
        }

        call.DescribeNext(key, causes, operations);
        call.Result.Ok();
        return ApplyStatus.Applied;
    }

    /// <summary>See <see cref="Function.Restore"/>.</summary>
    private static ApplyStatus Restore(ref CallContext call)
    {
        CallKey key = call.NextKey();
        ReadOnlySpan<byte> content = call.Next();
        ReadOnlySpan<byte> time = call.Next();
        ReadOnlySpan<byte> flags = call.Next();
        if (content.IsEmpty || time.Length != sizeof(ulong) || flags.Length != 1)
        {
            return call.RefuseSyntax();
        }

        if ((flags[0] & 1) == 0 && call.TypeOf(key) is not null)
        {
            return call.Refuse("BUSYKEY Target key name already exists."u8);
        }

        ulong milliseconds = BinaryPrimitives.ReadUInt64LittleEndian(time);
        Lifetime lifetime = milliseconds == 0 ? Lifetime.None : (flags[0] & 2) == 0 ? Lifetime.At(milliseconds) : Lifetime.After(milliseconds);
        ApplyStatus status = ApplyStatus.Applied;
        if (call.IsPast(lifetime))
        {
            call.Remove(key);
        }
        else if ((KeyType)content[0] == KeyType.String)
        {
            status = content.Length - 1 > call.MaxValueBytes ? ApplyStatus.ValueTooLarge : ApplyStatus.Applied;
            if (status == ApplyStatus.Applied)
            {
                call.PutUntil(key, content[1..], lifetime);
            }
        }
        else
        {
            status = RestoreCollection(call, key, content, lifetime);
        }

        if (status == ApplyStatus.Applied)
        {
            call.Result.Ok();
        }

        return status;
    }

    private static ApplyStatus RestoreCollection(in CallContext call, in CallKey key, ReadOnlySpan<byte> log, Lifetime lifetime)
    {
        var reader = new EditReader(log);
        if (!MayHold(call, reader.Type) || !reader.TryRead(out EditItem first) || first.Step != EditStep.Clear
            || !EditReplay.IsSound(log, count: 0, call))
        {
            return call.Refuse("Bad data format"u8);
        }

        if (StoredTypes.Of(reader.Type).ValueBytesOf(log) > call.MaxValueBytes)
        {
            return ApplyStatus.ValueTooLarge;
        }

        CollectionEdit edit = StoredTypes.Of(reader.Type).Open(call, key, isNew: true)!;
        EditReplay.Apply(log, edit);
        if (lifetime != Lifetime.None)
        {
            call.SetLifetime(edit, lifetime);
        }

        return ApplyStatus.Applied;
    }

    // A version that didn't know a type refused its logs, and a replay of that entry must refuse them too.
    private static bool MayHold(in CallContext call, KeyType type) =>
        TypeTable.Find(type) is CollectionType known && (type <= KeyType.Stream || call.Rules.Level >= known.Level);
}
