using System.Text;
using Holdfast.Api;

namespace Holdfast.Keyspace;

/// <summary>The functions on keys of any type.</summary>
internal static class KeyFunctions
{
    private const int LongestEmbedded = 44;

    public static FunctionImplementation[] All { get; } =
    [
        new(Function.ObjectEncoding, ObjectEncoding),
        new(Function.MemoryUsage, MemoryUsage),
    ];

    /// <summary>OBJECT ENCODING key: what Redis would most likely keep the value as, since clients ask.</summary>
    private static ApplyStatus ObjectEncoding(ref CallContext call)
    {
        CallKey key = call.NextKey();
        ReadOnlySpan<byte> value = call.Peek(key, out bool found);
        if (found && call.TypeOf(key) is { } type && type != KeyType.String)
        {
            call.Result.Bytes(call.EncodingOf(key, type));
        }
        else if (found)
        {
            call.Result.Bytes(DecimalInteger.TryParse(value, out _) ? "int"u8 : value.Length <= LongestEmbedded ? "embstr"u8 : "raw"u8);
        }
        else
        {
            call.Result.Null();
        }

        return ApplyStatus.Applied;
    }

    /// <summary>MEMORY USAGE key [SAMPLES count].</summary>
    private static ApplyStatus MemoryUsage(ref CallContext call)
    {
        CallKey key = call.NextKey();
        if (call.ArgumentsLeft > 0)
        {
            bool isSamples = Ascii.EqualsIgnoreCase(call.Next(), "samples"u8) && call.ArgumentsLeft == 1;
            if (!isSamples)
            {
                return call.RefuseSyntax();
            }

            if (!DecimalInteger.TryParse(call.Next(), out long samples))
            {
                return ApplyStatus.NotAnInteger;
            }

            if (samples < 0)
            {
                return call.RefuseSyntax();
            }
        }

        long bytes = call.MemoryOf(key);
        if (bytes == 0)
        {
            call.Result.Null();
        }
        else
        {
            call.Result.Integer(bytes);
        }

        return ApplyStatus.Applied;
    }
}
