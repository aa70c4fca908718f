using System.Globalization;
using System.IO.Hashing;
using Holdfast.Api;

namespace Holdfast.Keyspace;

/// <summary>The writes to strings that depend on a value, its digest, or the existence of several keys.</summary>
internal static class ConditionalWrites
{
    private const int DigestLength = 16;

    public static FunctionImplementation[] All { get; } =
    [
        new(Function.SetIf, SetIf),
        new(Function.DelEx, DelEx),
        new(Function.Digest, Digest) { FirstString = 0 },
        new(Function.MSetEx, MSetEx),
    ];

    /// <summary>SET key value, with the options of SET.</summary>
    private static ApplyStatus SetIf(ref CallContext call)
    {
        CallKey key = call.NextKey();
        ReadOnlySpan<byte> value = call.Next();
        WriteOptions options = default;
        ApplyStatus status = options.Read(ref call, isSet: true, out Lifetime lifetime);
        if (status != ApplyStatus.Applied)
        {
            return status;
        }

        KeyType? type = call.TypeOf(key);
        bool isMet = options.Allows(exists: type is not null);
        bool compares = isMet && type is not null && !options.Comparison.IsEmpty;
        if ((compares || options.ReturnsOld) && type is not (null or KeyType.String))
        {
            return ApplyStatus.WrongType;
        }

        ReadOnlySpan<byte> old = type == KeyType.String ? call.Get(key, out _) : default;
        status = compares ? Compare(call, options.Comparison, options.Operand, old, out isMet) : status;
        if (status != ApplyStatus.Applied || value.Length > call.MaxValueBytes)
        {
            return status != ApplyStatus.Applied ? status : ApplyStatus.ValueTooLarge;
        }

        if (options.ReturnsOld && call.ExceedsResultLimit(old))
        {
            return call.RefuseLength();
        }

        if (options.ReturnsOld && type is not null)
        {
            call.Result.Bytes(old);
        }
        else if (isMet && !options.ReturnsOld)
        {
            call.Result.Ok();
        }
        else
        {
            call.Result.Null();
        }

        if (isMet)
        {
            call.Notify(KeyEvent.Set, lifetime.Kind == LifetimeKind.At ? KeyEvent.Expire : default);
            ExpiryOption.Store(call, key, value, lifetime);
        }

        return status;
    }

    /// <summary>DELEX key [IFEQ value|IFNE value|IFDEQ digest|IFDNE digest].</summary>
    private static ApplyStatus DelEx(ref CallContext call)
    {
        CallKey key = call.NextKey();
        if (call.ArgumentsLeft is not (0 or 2))
        {
            return call.Refuse("wrong number of arguments for 'delex' command"u8);
        }

        KeyType? type = call.TypeOf(key);
        bool isMet = type is not null;
        if (isMet && call.ArgumentsLeft > 0)
        {
            ReadOnlySpan<byte> comparison = call.Next();
            ReadOnlySpan<byte> operand = call.Next();
            ApplyStatus status = type != KeyType.String ? call.Refuse("Key should be of string type if conditions are specified"u8)
                : !IsComparison(comparison) ? call.Refuse("Invalid condition. Use IFEQ, IFNE, IFDEQ, or IFDNE"u8)
                : Compare(call, comparison, operand, call.Get(key, out _), out isMet);
            if (status != ApplyStatus.Applied)
            {
                return status;
            }
        }

        if (isMet)
        {
            call.Remove(key);
        }

        call.Result.Integer(isMet ? 1 : 0);
        return ApplyStatus.Applied;
    }

    private static ApplyStatus Digest(ref CallContext call)
    {
        ReadOnlySpan<byte> value = call.Get(call.NextKey(), out bool found);
        if (found)
        {
            call.Result.Bytes(DigestOf(value, stackalloc byte[DigestLength]));
        }
        else
        {
            call.Result.Null();
        }

        return ApplyStatus.Applied;
    }

    private static ApplyStatus MSetEx(ref CallContext call)
    {
        int count = call.KeysLeft;
        if (call.ArgumentsLeft < 2 * count)
        {
            return call.Refuse("wrong number of key-value pairs"u8);
        }

        CallContext keys = call;
        int existing = 0;
        while (call.KeysLeft > 0)
        {
            existing += call.TypeOf(call.NextKey()) is null ? 0 : 1;
        }

        CallContext values = call;
        int longest = 0;
        for (int i = 0; i < count; i++)
        {
            longest = Math.Max(longest, call.Next().Length);
        }

        WriteOptions options = default;
        ApplyStatus status = options.Read(ref call, isSet: false, out Lifetime lifetime);
        if (status != ApplyStatus.Applied || longest > call.MaxValueBytes)
        {
            return status != ApplyStatus.Applied ? status : ApplyStatus.ValueTooLarge;
        }

        bool isMet = (existing == 0 || options.Allows(exists: true)) && (existing == count || options.Allows(exists: false));
        bool expires = lifetime.Kind == LifetimeKind.At;
        call.Notify(expires ? KeyEvent.Expire : KeyEvent.Set, expires ? KeyEvent.Set : default);
        while (isMet && keys.KeysLeft > 0)
        {
            ExpiryOption.Store(call, keys.NextKey(), values.Next(), lifetime);
        }

        call.Result.Integer(isMet ? 1 : 0);
        return status;
    }

    private static bool IsComparison(ReadOnlySpan<byte> word) =>
        word.Is("ifeq"u8) || word.Is("ifne"u8) || word.Is("ifdeq"u8) || word.Is("ifdne"u8);

    private static bool WantsEqual(ReadOnlySpan<byte> comparison) => comparison[^2..].Is("eq"u8);

    private static ApplyStatus Compare(
        scoped in CallContext call, ReadOnlySpan<byte> comparison, ReadOnlySpan<byte> operand, ReadOnlySpan<byte> value, out bool isMet)
    {
        bool isDigest = comparison.Is("ifdeq"u8) || comparison.Is("ifdne"u8);
        bool isEqual = isDigest ? operand.Is(DigestOf(value, stackalloc byte[DigestLength])) : operand.SequenceEqual(value);
        isMet = isEqual == WantsEqual(comparison);
        return isDigest && operand.Length != DigestLength
            ? call.Refuse("must be exactly 16 hexadecimal characters"u8)
            : ApplyStatus.Applied;
    }

    private static ReadOnlySpan<byte> DigestOf(ReadOnlySpan<byte> value, Span<byte> buffer)
    {
        _ = XxHash3.HashToUInt64(value).TryFormat(buffer, out _, "x16", CultureInfo.InvariantCulture);
        return buffer;
    }

    /// <summary>The options of SET and MSETEX.</summary>
    private ref struct WriteOptions
    {
        private bool _needsAbsent;
        private bool _needsPresent;

        public bool ReturnsOld { get; private set; }

        public ReadOnlySpan<byte> Comparison { get; private set; }

        public ReadOnlySpan<byte> Operand { get; private set; }

        public readonly bool Allows(bool exists) =>
            exists ? !_needsAbsent : !_needsPresent && (Comparison.IsEmpty || !WantsEqual(Comparison));

        public ApplyStatus Read(ref CallContext call, bool isSet, out Lifetime lifetime)
        {
            ExpiryOption expiry = default;
            lifetime = default;
            while (call.ArgumentsLeft > 0)
            {
                ReadOnlySpan<byte> option = call.Next();
                if (!expiry.TryRead(option, "keepttl"u8, ref call) && !TryRead(option, isSet, ref call))
                {
                    return call.RefuseSyntax();
                }
            }

            return expiry.Resolve(call, isSet ? "set"u8 : "msetex"u8, expiry.HasWord ? Lifetime.Keep : Lifetime.None, out lifetime);
        }

        // As in Redis, NX and XX may follow a comparison, but not precede it.
        private bool TryRead(ReadOnlySpan<byte> option, bool isSet, ref CallContext call)
        {
            if (isSet && IsComparison(option) && call.ArgumentsLeft > 0)
            {
                bool fits = !_needsAbsent && !_needsPresent && (Comparison.IsEmpty || Comparison.Is(option));
                Comparison = option;
                Operand = call.Next();
                return fits;
            }

            _needsAbsent |= option.Is("nx"u8);
            _needsPresent |= option.Is("xx"u8);
            ReturnsOld |= option.Is("get"u8);
            return (option.Is("nx"u8) || option.Is("xx"u8) || (isSet && option.Is("get"u8))) && !(_needsAbsent && _needsPresent);
        }
    }
}
