using System.Text;
using Holdfast.Api;
using Holdfast.Redis;

namespace Holdfast.Keyspace;

/// <summary>INCREX: an increment with bounds and an expiry time. It returns the new value and the increment that was applied.</summary>
internal ref struct BoundedIncrement
{
    private ExpiryOption _expiry;
    private ReadOnlySpan<byte> _lowerBound;
    private ReadOnlySpan<byte> _upperBound;
    private bool _hasLowerBound;
    private bool _hasUpperBound;
    private long? _byInteger;
    private LongDouble? _byFloat;
    private bool _saturates;
    private bool _keepsExistingExpiry;

    public static FunctionImplementation[] All { get; } = [new(Function.IncrEx, Run)];

    private static ReadOnlySpan<byte> CrossedBounds => "LBOUND can't be greater than UBOUND"u8;

    private static ApplyStatus Run(ref CallContext call)
    {
        CallKey key = call.NextKey();
        BoundedIncrement increment = default;
        ApplyStatus status = ApplyStatus.Applied;
        while (status == ApplyStatus.Applied && call.ArgumentsLeft > 0)
        {
            status = increment.ReadOption(ref call);
        }

        return status != ApplyStatus.Applied ? status
            : increment._byFloat is { } by ? increment.AddFloat(call, key, by)
            : increment.AddInteger(call, key, increment._byInteger ?? 1);
    }

    private static byte[] TextOf(LongDouble number) => Encoding.ASCII.GetBytes(number.ToString());

    private ApplyStatus ReadOption(ref CallContext call)
    {
        ReadOnlySpan<byte> option = call.Next();
        bool hasArgument = call.ArgumentsLeft > 0;
        if (hasArgument && _byInteger is null && _byFloat is null && (option.Is("byint"u8) || option.Is("byfloat"u8)))
        {
            return ReadIncrement(call.Next(), option.Is("byfloat"u8), call);
        }

        if (hasArgument && !_hasLowerBound && option.Is("lbound"u8))
        {
            _hasLowerBound = true;
            _lowerBound = call.Next();
        }
        else if (hasArgument && !_hasUpperBound && option.Is("ubound"u8))
        {
            _hasUpperBound = true;
            _upperBound = call.Next();
        }
        else if (!_saturates && option.Is("saturate"u8))
        {
            _saturates = true;
        }
        else if (!_keepsExistingExpiry && option.Is("enx"u8))
        {
            _keepsExistingExpiry = true;
        }
        else if (_expiry.IsGiven || !_expiry.TryRead(option, "persist"u8, ref call))
        {
            return call.RefuseSyntax();
        }

        return _keepsExistingExpiry && _expiry.HasWord ? call.RefuseSyntax() : ApplyStatus.Applied;
    }

    private ApplyStatus ReadIncrement(scoped ReadOnlySpan<byte> text, bool isFloat, scoped in CallContext call)
    {
        if (!isFloat)
        {
            _byInteger = DecimalInteger.TryParse(text, out long integer) ? integer : null;
            return _byInteger is null ? call.Refuse("Increment is not an integer or out of range"u8) : ApplyStatus.Applied;
        }

        _byFloat = LongDouble.TryParse(text, call.Rules.HasLegacyFloats, out LongDouble number) ? number : null;
        return _byFloat is null ? call.Refuse("Increment is not a valid float"u8)
            : number.IsInfinite ? call.Refuse("BYFLOAT increment cannot be Infinity"u8)
            : ApplyStatus.Applied;
    }

    // Does the checks that follow those of the bounds, and chooses the lifetime and the events.
    private readonly ApplyStatus Prepare(in CallContext call, in CallKey key, out Lifetime lifetime)
    {
        ApplyStatus status = _expiry.Resolve(call, "increx"u8, _expiry.HasWord ? Lifetime.None : Lifetime.Keep, out lifetime);
        lifetime = _keepsExistingExpiry && call.Expires(key) ? Lifetime.Keep : lifetime;
        call.Notify(
            _byFloat is null ? KeyEvent.IncrBy : KeyEvent.IncrByFloat,
            lifetime.Kind == LifetimeKind.At ? KeyEvent.Expire : _expiry.HasWord && call.Expires(key) ? KeyEvent.Persist : default);
        return _keepsExistingExpiry && !_expiry.HasTime ? call.Refuse("ENX flag requires an expiration"u8)
            : status == ApplyStatus.Applied && call.TypeOf(key) is not (null or KeyType.String) ? ApplyStatus.WrongType
            : status;
    }

    private readonly ApplyStatus AddInteger(in CallContext call, in CallKey key, long by)
    {
        (long lowest, long highest, long old, Lifetime lifetime) = (long.MinValue, long.MaxValue, 0, default);
        ApplyStatus status =
            _hasLowerBound && !DecimalInteger.TryParse(_lowerBound, out lowest) ? call.Refuse("LBOUND is not an integer or out of range"u8)
            : _hasUpperBound && !DecimalInteger.TryParse(_upperBound, out highest)
                ? call.Refuse("UBOUND is not an integer or out of range"u8)
            : lowest > highest ? call.Refuse(CrossedBounds)
            : Prepare(call, key, out lifetime);
        if (status != ApplyStatus.Applied)
        {
            return status;
        }

        ReadOnlySpan<byte> value = call.Get(key, out bool found);
        if (found && !DecimalInteger.TryParse(value, out old))
        {
            return ApplyStatus.NotAnInteger;
        }

        Int128 sum = (Int128)old + by;
        bool applies = _saturates || (sum >= lowest && sum <= highest);
        long result = applies ? (long)Int128.Clamp(sum, lowest, highest) : old;
        Int128 applied = (Int128)result - old;
        if (applied != (long)applied)
        {
            return call.Refuse("applied increment would overflow"u8);
        }

        if (applies)
        {
            Span<byte> digits = stackalloc byte[DecimalInteger.MaxLength];
            ExpiryOption.Store(call, key, digits[..DecimalInteger.Format(result, digits)], lifetime);
        }

        call.Result.Array(2);
        call.Result.Integer(result);
        call.Result.Integer((long)applied);
        return status;
    }

    private readonly ApplyStatus AddFloat(in CallContext call, in CallKey key, LongDouble by)
    {
        (LongDouble lowest, LongDouble highest, Lifetime lifetime) = (LongDouble.MaxValue.Negated, LongDouble.MaxValue, default);
        bool isLegacy = call.Rules.HasLegacyFloats;
        ApplyStatus status =
            _hasLowerBound && !LongDouble.TryParse(_lowerBound, isLegacy, out lowest) ? call.Refuse("LBOUND is not a valid float"u8)
            : _hasUpperBound && !LongDouble.TryParse(_upperBound, isLegacy, out highest) ? call.Refuse("UBOUND is not a valid float"u8)
            : lowest.IsAbove(highest) ? call.Refuse(CrossedBounds)
            : Prepare(call, key, out lifetime);
        if (status != ApplyStatus.Applied)
        {
            return status;
        }

        ReadOnlySpan<byte> value = call.Get(key, out bool found);
        LongDouble old = default;
        if ((found && !LongDouble.TryParse(value, isLegacy, out old)) || old.IsInfinite)
        {
            return old.IsInfinite ? call.Refuse("value cannot be Infinity"u8) : call.RefuseFloat();
        }

        bool overflows = !LongDouble.TryAdd(old, by, out LongDouble sum);
        bool isAbove = overflows ? !by.IsNegative : sum.IsAbove(highest);
        bool isOutside = overflows || isAbove || lowest.IsAbove(sum);
        LongDouble result = !isOutside ? sum : !_saturates ? old : isAbove ? highest : lowest;
        if (!LongDouble.TryAdd(result, old.Negated, out LongDouble applied))
        {
            return call.Refuse("applied increment would be Infinity"u8);
        }

        byte[] text = TextOf(result);
        if (text.Length > call.MaxValueBytes)
        {
            return ApplyStatus.ValueTooLarge;
        }

        if (_saturates || !isOutside)
        {
            ExpiryOption.Store(call, key, text, lifetime);
        }

        call.Result.Array(2);
        call.Result.Number(text);
        call.Result.Number(TextOf(applied));
        return status;
    }
}
