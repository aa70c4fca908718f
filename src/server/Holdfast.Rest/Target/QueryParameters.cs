using System.Diagnostics.CodeAnalysis;
using System.Text;
using Holdfast.Api;
using Holdfast.Rest.Json;
using Holdfast.Rest.Problems;

namespace Holdfast.Rest.Target;

/// <summary>
/// A query's parameters: names as sent, values decoded to bytes. A name may come once unless it is a list's, and a name that a call does not know is
/// refused: ignoring a misspelt condition or range would do something that the client did not ask for.
/// </summary>
internal sealed class QueryParameters
{
    /// <summary>Says how the keys of a query, or of its path, are given; named as beside the keys that answers give.</summary>
    public const string KeyEncoding = "key_encoding";

    /// <summary>Parameters that are keys, or that keys begin with.</summary>
    private static readonly string[] Keys = ["key", "prefix", "start", "end", "after"];

    /// <summary>Parameters that may come more than once.</summary>
    private static readonly string[] Lists = ["delimiter", "channel", "pattern", "shard_channel"];

    private readonly List<KeyValuePair<string, byte[]>> _values = [];

    /// <summary>Whether keys are given in base64.</summary>
    public bool KeysAreBase64 { get; private set; }

    /// <summary>Reads a query without its question mark.</summary>
    public static Problem? Parse(string query, out QueryParameters parameters)
    {
        parameters = new QueryParameters();
        foreach (Range range in query.AsSpan().Split('&'))
        {
            ReadOnlySpan<char> part = query.AsSpan()[range];
            if (part.IsEmpty)
            {
                continue;
            }

            int equals = part.IndexOf('=');
            string name = (equals < 0 ? part : part[..equals]).ToString();
            ReadOnlySpan<char> text = equals < 0 ? default : part[(equals + 1)..];
            if (!PercentEncoding.TryDecode(text, isQuery: true, out byte[]? value))
            {
                return Problem.Of(FaultCode.BadRequest, $"The value of '{name}' has invalid percent-encoding.");
            }

            if (parameters.Has(name) && !Lists.Contains(name))
            {
                return Problem.Of(FaultCode.BadRequest, $"The parameter '{name}' is given twice.");
            }

            parameters._values.Add(new(name, value));
        }

        return parameters.DecodeKeys();
    }

    /// <summary>Whether a parameter was given.</summary>
    public bool Has(string name) => TryGet(name, out _);

    /// <summary>The bytes of a parameter, when it was given.</summary>
    public bool TryGet(string name, [NotNullWhen(true)] out byte[]? value)
    {
        foreach (KeyValuePair<string, byte[]> pair in _values)
        {
            if (string.Equals(pair.Key, name, StringComparison.Ordinal))
            {
                value = pair.Value;
                return true;
            }
        }

        value = null;
        return false;
    }

    /// <summary>The bytes of a parameter, or none.</summary>
    public byte[] BytesOrEmpty(string name) => TryGet(name, out byte[]? value) ? value : [];

    /// <summary>The bytes of a parameter each time that it was given.</summary>
    public IEnumerable<byte[]> All(string name) => _values.Where(pair => pair.Key == name).Select(static pair => pair.Value);

    /// <summary>The text of a parameter; null when it was not given.</summary>
    public string? Text(string name) => TryGet(name, out byte[]? value) ? Encoding.Latin1.GetString(value) : null;

    /// <summary>Reads a parameter that is <c>true</c> or <c>false</c>, in any letter case, as languages write them; false when it was not given.</summary>
    public Problem? ReadFlag(string name, out bool value)
    {
        value = false;
        return Text(name) is not { } text || bool.TryParse(text, out value)
            ? null
            : Problem.Of(FaultCode.BadRequest, $"'{name}' must be 'true' or 'false'.");
    }

    /// <summary>Refuses parameters that are not among <paramref name="known"/>.</summary>
    public Problem? Check(params ReadOnlySpan<string> known)
    {
        foreach ((string name, _) in _values)
        {
            if (!known.Contains(name))
            {
                return Problem.Of(FaultCode.BadRequest,
                    $"Unknown parameter '{name}'. The valid parameters are {string.Join(", ", known!)}.");
            }
        }

        return null;
    }

    private Problem? DecodeKeys()
    {
        string? encoding = Text(KeyEncoding);
        KeysAreBase64 = encoding == EncodedBytes.InBase64;
        for (int i = 0; i < _values.Count && KeysAreBase64; i++)
        {
            (string name, byte[] value) = _values[i];
            if (Keys.Contains(name))
            {
                if (!EncodedBytes.TryDecodeTarget(value, out byte[] key))
                {
                    return Problem.Of(FaultCode.BadRequest, $"'key_encoding' is 'base64', but '{name}' is not valid base64.");
                }

                _values[i] = new(name, key);
            }
        }

        return KeysAreBase64 || encoding is null or EncodedBytes.InUtf8
            ? null
            : Problem.Of(FaultCode.BadRequest, "'key_encoding' must be 'utf8' (the default) or 'base64'.");
    }
}
