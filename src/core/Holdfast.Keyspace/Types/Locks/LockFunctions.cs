using System.Buffers.Binary;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <summary>The functions on locks: keys that hold a <see cref="LockValue"/> until a deadline. Whatever else a key holds is in the way of who wants the lock, until it is gone.</summary>
internal static class LockFunctions
{
    public static FunctionImplementation[] All { get; } =
    [
        new(Function.Lock, Lock),
        new(Function.Renew, Renew),
        new(Function.Unlock, Unlock),
        new(Function.Fence, Fence),
    ];

    private static ApplyStatus Lock(ref CallContext call)
    {
        CallKey key = call.NextKey();
        ReadOnlySpan<byte> holder = call.Next();
        if (holder.Length is 0 or > LockValue.MaxHolderBytes || !TryReadLifetime(call.Next(), out Lifetime lifetime))
        {
            return call.RefuseSyntax();
        }

        bool isFree = call.TypeOf(key) is null;
        bool isHeld = TryFind(call, key, out LockValue held);
        if (!isFree && !(isHeld && held.Holder.SequenceEqual(holder)))
        {
            return TellHolder(call, isHeld, held);
        }

        Revision token = isFree ? call.NextRevisionOf(key) : held.Token;
        call.Notify(KeyEvent.Set, KeyEvent.Expire);
        Keep(call, key, new LockValue(token, holder), lifetime);
        call.Result.Integer((long)token.Value);
        return ApplyStatus.Applied;
    }

    private static ApplyStatus Renew(ref CallContext call)
    {
        CallKey key = call.NextKey();
        if (!TryReadToken(call.Next(), out Revision token) || !TryReadLifetime(call.Next(), out Lifetime lifetime))
        {
            return call.RefuseSyntax();
        }

        bool isHeld = TryFind(call, key, out LockValue held);
        if (!isHeld || held.Token != token)
        {
            return TellHolder(call, isHeld, held);
        }

        Keep(call, key, held, lifetime);
        call.Result.Integer((long)token.Value);
        return ApplyStatus.Applied;
    }

    private static ApplyStatus Unlock(ref CallContext call)
    {
        CallKey key = call.NextKey();
        if (!TryReadToken(call.Next(), out Revision token))
        {
            return call.RefuseSyntax();
        }

        bool isHeld = TryFind(call, key, out LockValue held);
        if (!isHeld || (held.Token != token && !call.Bugs.ReleasesLocksOfOthers))
        {
            return TellHolder(call, isHeld, held);
        }

        call.Remove(key);
        call.Result.Integer((long)token.Value);
        return ApplyStatus.Applied;
    }

    private static ApplyStatus Fence(ref CallContext call)
    {
        CallKey key = call.NextKey();
        if (!TryReadToken(call.Next(), out Revision token))
        {
            return call.RefuseSyntax();
        }

        if (!TryFind(call, key, out LockValue held) || held.Token != token)
        {
            return ApplyStatus.ConditionFailed;
        }

        call.Result.Ok();
        return ApplyStatus.Applied;
    }

    // The value that is there may be overwritten by its copy.
    private static void Keep(in CallContext call, in CallKey key, in LockValue held, Lifetime lifetime)
    {
        Span<byte> value = stackalloc byte[LockValue.MaxBytes];
        call.PutUntil(key, value[..held.Write(value)], lifetime);
    }

    private static ApplyStatus TellHolder(in CallContext call, bool isHeld, in LockValue held)
    {
        if (isHeld)
        {
            Span<byte> value = stackalloc byte[LockValue.MaxBytes];
            call.Result.Bytes(value[..held.Write(value)]);
        }
        else
        {
            call.Result.Null();
        }

        return ApplyStatus.Applied;
    }

    private static bool TryFind(in CallContext call, in CallKey key, out LockValue held)
    {
        held = default;
        return call.TypeOf(key) == KeyType.String && LockValue.TryRead(call.Peek(key, out _), out held);
    }

    private static bool TryReadToken(ReadOnlySpan<byte> argument, out Revision token)
    {
        bool isOne = argument.Length == sizeof(ulong);
        token = isOne ? new Revision(BinaryPrimitives.ReadUInt64LittleEndian(argument)) : Revision.None;
        return isOne;
    }

    private static bool TryReadLifetime(ReadOnlySpan<byte> argument, out Lifetime lifetime)
    {
        ulong milliseconds = argument.Length == sizeof(ulong) ? BinaryPrimitives.ReadUInt64LittleEndian(argument) : 0;
        lifetime = Lifetime.After(milliseconds);
        return milliseconds > 0;
    }
}
