using Holdfast.Api;
using Holdfast.Rest.Json;
using Holdfast.Rest.Problems;

namespace Holdfast.Rest.Target;

/// <summary>Finds the key that a call names, in its path or as <c>?key=</c>.</summary>
internal static class KeyInTarget
{
    private const string Advice = "Pass the key as ?key=, percent-encoded.";

    /// <summary>
    /// The key of a path's encoded remainder. A zero byte and the segments <c>.</c> and <c>..</c>, encoded or not, are refused:
    /// clients and proxies on the way rewrite them, and so would address another key. <paramref name="isBase64"/>: the key is in base64 besides.
    /// </summary>
    public static Problem? FromPath(ReadOnlySpan<char> encoded, bool isBase64, out byte[] key)
    {
        key = [];
        if (!PercentEncoding.TryDecode(encoded, isQuery: false, out byte[]? decoded))
        {
            return Problem.Of(FaultCode.InvalidKey, "The key in the path has invalid percent-encoding.");
        }

        if (decoded.AsSpan().Contains((byte)0))
        {
            return Problem.Of(FaultCode.InvalidKey, $"A key that contains a zero byte can't be used in a path. {Advice}");
        }

        foreach (Range segment in MemoryExtensions.Split(decoded, (byte)'/'))
        {
            if (decoded.AsSpan(segment) is [(byte)'.'] or [(byte)'.', (byte)'.'])
            {
                return Problem.Of(FaultCode.InvalidKey, $"A key with a '.' or '..' segment can't be used in a path. {Advice}");
            }
        }

        key = decoded;
        return isBase64 && !EncodedBytes.TryDecodeTarget(decoded, out key)
            ? Problem.Of(FaultCode.InvalidKey, "'key_encoding' is 'base64', but the key in the path is not valid base64.")
            : Check(key);
    }

    /// <summary>The key that the query names.</summary>
    public static Problem? FromQuery(QueryParameters query, out byte[] key)
    {
        bool isNamed = query.TryGet("key", out byte[]? named);
        key = named ?? [];
        return isNamed ? Check(key) : Problem.Of(FaultCode.BadRequest, $"The request has no key. {Advice}");
    }

    /// <summary>Whether a key has a length that keys may have.</summary>
    public static Problem? Check(ReadOnlySpan<byte> key) => key.Length switch
    {
        0 => Problem.Of(FaultCode.InvalidKey, "A key must not be empty."),
        > Limits.MaxKeyBytes => Problem.Of(FaultCode.KeyTooLarge, $"A key must have at most {Limits.MaxKeyBytes} bytes."),
        _ => null,
    };
}
