using Holdfast.Api;

namespace Holdfast.Keyspace;

/// <summary>The functions on the deadlines of hash fields, and HGETDEL.</summary>
internal static class FieldExpiryFunctions
{
    private const int Seconds = 1000;
    private const int Milliseconds = 1;

    // Redis's reply codes for each field.
    private const int NoField = -2;
    private const int NoDeadline = -1;
    private const int NotMet = 0;
    private const int Changed = 1;
    private const int Deleted = 2;

    public static FunctionImplementation[] All { get; } =
    [
        Write(Function.HExpire, (ref call) => Expire(ref call, "hexpire", Seconds, isRelative: true)),
        Write(Function.HPExpire, (ref call) => Expire(ref call, "hpexpire", Milliseconds, isRelative: true)),
        Write(Function.HExpireAt, (ref call) => Expire(ref call, "hexpireat", Seconds, isRelative: false)),
        Write(Function.HPExpireAt, (ref call) => Expire(ref call, "hpexpireat", Milliseconds, isRelative: false)),
        new(Function.HTtl, (ref call) => ReadDeadlines(ref call, Seconds, isRelative: true)),
        new(Function.HPTtl, (ref call) => ReadDeadlines(ref call, Milliseconds, isRelative: true)),
        new(Function.HExpireTime, (ref call) => ReadDeadlines(ref call, Seconds, isRelative: false)),
        new(Function.HPExpireTime, (ref call) => ReadDeadlines(ref call, Milliseconds, isRelative: false)),
        Write(Function.HPersist, HPersist),
        Write(Function.HGetEx, HGetEx),
        Write(Function.HSetEx, HSetEx),
        Write(Function.HGetDel, HGetDel),
        Write(Function.ShiftFieldDeadlines, Shift),
    ];

    private static FunctionImplementation Write(Function function, FunctionBody body) =>
        new(function, body) { Effort = WriteEffort.PerArgument };

    private static ApplyStatus Expire(ref CallContext call, string command, int unitMs, bool isRelative)
    {
        FieldArguments arguments = default;
        ApplyStatus status = call.TryOpenHash(call.NextKey(), out HashEdit hash)
            ? arguments.ReadExpire(call, command, unitMs, isRelative)
            : ApplyStatus.WrongType;
        if (status != ApplyStatus.Applied)
        {
            return status;
        }

        ulong deadlineMs = arguments.DeadlineMs!.Value;
        call.Result.Array(arguments.Count);
        for (int i = 0; i < arguments.Count; i++)
        {
            ReadOnlySpan<byte> field = arguments.Fields.Next();
            call.Result.Integer(!hash.Contains(field) ? NoField
                : !arguments.Condition.IsMetBy(hash.DeadlineOf(field), deadlineMs) ? NotMet
                : SetDeadline(call, hash, field, deadlineMs, DeadlineCause.Changed));
        }

        return ApplyStatus.Applied;
    }

    private static int SetDeadline(in CallContext call, HashEdit hash, ReadOnlySpan<byte> field, ulong deadlineMs, DeadlineCause cause)
    {
        if (deadlineMs <= call.NowMs)
        {
            hash.RemoveAsExpired(field);
            hash.Notify(KeyEvent.HDel);
            return Deleted;
        }

        hash.SetDeadline(field, deadlineMs, cause);
        hash.Notify(KeyEvent.HExpire);
        return Changed;
    }

    private static ApplyStatus Shift(ref CallContext call)
    {
        CallKey key = call.NextKey();
        ReadOnlySpan<byte> shift = call.Next();
        if (shift.Length != FieldDeadlineShift.Size)
        {
            return call.RefuseSyntax();
        }

        call.Result.Integer(call.TryOpenHash(key, out HashEdit hash) ? hash.ShiftDeadlines(FieldDeadlineShift.Read(shift)) : 0);
        return ApplyStatus.Applied;
    }

    private static int Persist(HashEdit hash, ReadOnlySpan<byte> field)
    {
        if (hash.DeadlineOf(field) == 0)
        {
            return NoDeadline;
        }

        hash.SetDeadline(field, deadlineMs: 0);
        hash.Notify(KeyEvent.HPersist);
        return Changed;
    }

    private static ApplyStatus OpenFields(ref CallContext call, out HashEdit hash) =>
        call.TryOpenHash(call.NextKey(), out hash) ? FieldArguments.ReadCount(ref call) : ApplyStatus.WrongType;

    private static ApplyStatus ReadDeadlines(ref CallContext call, int unitMs, bool isRelative)
    {
        if (OpenFields(ref call, out HashEdit hash) is not ApplyStatus.Applied and var status)
        {
            return status;
        }

        long sinceMs = isRelative ? (long)call.NowMs : 0;
        call.Result.Array(call.ArgumentsLeft);
        while (call.ArgumentsLeft > 0)
        {
            // The clock can be a little ahead of group time. A field that is still visible then has 1 ms left, as a key does.
            ReadOnlySpan<byte> field = call.Next();
            call.Result.Integer(!hash.Contains(field) ? NoField
                : hash.DeadlineOf(field) is > 0 and var deadlineMs ? ((Math.Max(1, (long)deadlineMs - sinceMs) - 1) / unitMs) + 1
                : NoDeadline);
        }

        return ApplyStatus.Applied;
    }

    private static ApplyStatus HPersist(ref CallContext call)
    {
        if (OpenFields(ref call, out HashEdit hash) is not ApplyStatus.Applied and var status)
        {
            return status;
        }

        call.Result.Array(call.ArgumentsLeft);
        while (call.ArgumentsLeft > 0)
        {
            ReadOnlySpan<byte> field = call.Next();
            call.Result.Integer(hash.Contains(field) ? Persist(hash, field) : NoField);
        }

        return ApplyStatus.Applied;
    }

    private static ApplyStatus HGetDel(ref CallContext call)
    {
        if (OpenFields(ref call, out HashEdit hash) is not ApplyStatus.Applied and var status)
        {
            return status;
        }

        if (!ValuesFitReply(call, call.ArgumentsLeft, hash))
        {
            return call.RefuseLength();
        }

        call.Result.Array(call.ArgumentsLeft);
        while (call.ArgumentsLeft > 0)
        {
            ReadOnlySpan<byte> field = call.Next();
            if (HashFunctions.WriteValue(call, hash, field))
            {
                hash.Remove(field);
            }
        }

        return ApplyStatus.Applied;
    }

    private static ApplyStatus HGetEx(ref CallContext call)
    {
        FieldArguments arguments = default;
        ApplyStatus status = call.TryOpenHash(call.NextKey(), out HashEdit hash)
            ? arguments.ReadOptions(call, isSet: false)
            : ApplyStatus.WrongType;
        if (status != ApplyStatus.Applied)
        {
            return status;
        }

        if (!ValuesFitReply(arguments.Fields, arguments.Count, hash))
        {
            return call.RefuseLength();
        }

        call.Result.Array(arguments.Count);
        for (int i = 0; i < arguments.Count; i++)
        {
            ReadOnlySpan<byte> field = arguments.Fields.Next();
            bool exists = HashFunctions.WriteValue(call, hash, field);
            if (exists && arguments.DeadlineMs is { } deadlineMs)
            {
                SetDeadline(call, hash, field, deadlineMs, DeadlineCause.Changed);
            }
            else if (exists && arguments.HasTtlFlag)
            {
                Persist(hash, field);
            }
        }

        return ApplyStatus.Applied;
    }

    // A function can't be refused once it has changed something, so the length is checked first.
    private static bool ValuesFitReply(CallContext fields, int count, HashEdit hash)
    {
        const int MaxHeadBytes = 8;
        long bytes = MaxHeadBytes;
        for (int i = 0; i < count; i++)
        {
            hash.TryGet(fields.Next(), out ReadOnlySpan<byte> value);
            bytes += MaxHeadBytes + value.Length;
        }

        return bytes <= fields.MaxReplyBytes;
    }

    private static ApplyStatus HSetEx(ref CallContext call)
    {
        CallKey key = call.NextKey();
        FieldArguments arguments = default;
        if (arguments.ReadOptions(call, isSet: true) is not ApplyStatus.Applied and var status)
        {
            return status;
        }

        if (!call.TryOpenHash(key, out HashEdit hash))
        {
            return ApplyStatus.WrongType;
        }

        bool isMet = MeetsConditions(arguments, hash);
        for (int i = 0; isMet && i < arguments.Count; i++)
        {
            ReadOnlySpan<byte> field = arguments.Fields.Next();
            if (arguments.HasTtlFlag)
            {
                hash.Update(field, arguments.Fields.Next());
                continue;
            }

            hash.Put(field, arguments.Fields.Next());
            if (arguments.DeadlineMs is { } deadlineMs)
            {
                SetDeadline(call, hash, field, deadlineMs, DeadlineCause.Put);
            }
        }

        call.Result.Integer(isMet ? 1 : 0);
        return ApplyStatus.Applied;
    }

    private static bool MeetsConditions(FieldArguments arguments, HashEdit hash)
    {
        bool isMet = arguments.KeyMustExist != (hash.Count == 0);
        for (int i = 0; isMet && arguments.FieldsMustExist is { } mustExist && i < arguments.Count; i++)
        {
            isMet = hash.Contains(arguments.Fields.Next()) == mustExist;
            arguments.Fields.Next();
        }

        return isMet;
    }
}
