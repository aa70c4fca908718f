namespace Holdfast.Keyspace;

/// <summary>The option EX, PX, EXAT or PXAT of a write to a string, or a word such as KEEPTTL that excludes them.</summary>
internal ref struct ExpiryOption
{
    private ReadOnlySpan<byte> _name;
    private ReadOnlySpan<byte> _time;

    public bool HasTime { get; private set; }

    public readonly bool IsGiven => !_name.IsEmpty;

    /// <summary>Whether the word that stands for a time was given.</summary>
    public readonly bool HasWord => IsGiven && !HasTime;

    /// <summary>Reads an option with its argument; false if it is none, or conflicts with an earlier one. It may be repeated.</summary>
    public bool TryRead(ReadOnlySpan<byte> option, ReadOnlySpan<byte> word, ref CallContext call)
    {
        bool isTime = call.ArgumentsLeft > 0 && (option.Is("ex"u8) || option.Is("px"u8) || option.Is("exat"u8) || option.Is("pxat"u8));
        if ((!isTime && !option.Is(word)) || (IsGiven && !option.Is(_name)))
        {
            return false;
        }

        _name = option;
        _time = isTime ? call.Next() : default;
        HasTime = isTime;
        return true;
    }

    /// <summary>Validates the time. Without one, the lifetime is <paramref name="fallback"/>.</summary>
    public readonly ApplyStatus Resolve(scoped in CallContext call, ReadOnlySpan<byte> command, Lifetime fallback, out Lifetime lifetime)
    {
        lifetime = fallback;
        if (!HasTime)
        {
            return ApplyStatus.Applied;
        }

        if (!DecimalInteger.TryParse(_time, out long time))
        {
            return ApplyStatus.NotAnInteger;
        }

        long factor = _name[0] is (byte)'e' or (byte)'E' ? 1000 : 1;
        long startMs = _name.Length == 2 ? (long)call.NowMs : 0;
        if (time <= 0 || time > (long.MaxValue - startMs) / factor)
        {
            return call.Refuse([.. "invalid expire time in '"u8, .. command, .. "' command"u8]);
        }

        lifetime = Lifetime.At((ulong)(startMs + (time * factor)));
        return ApplyStatus.Applied;
    }

    /// <summary>Sets a key with a lifetime. A time in the past deletes the key.</summary>
    public static void Store(in CallContext call, in CallKey key, ReadOnlySpan<byte> value, Lifetime lifetime)
    {
        if (lifetime.Kind == LifetimeKind.Keep)
        {
            call.Put(key, value);
        }
        else if (call.IsPast(lifetime))
        {
            call.Remove(key);
        }
        else
        {
            call.PutUntil(key, value, lifetime);
        }
    }
}
