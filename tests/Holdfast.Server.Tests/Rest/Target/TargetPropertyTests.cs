using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;
using Holdfast.Primitives;
using Holdfast.Rest.Target;

namespace Holdfast.Rest.Tests.Target;

/// <summary>What holds for the target of any request.</summary>
public sealed partial class TargetPropertyTests
{
    private const int Count = 20_000;

    [Fact]
    public void A_query_gives_the_bytes_that_were_encoded() => Seeds.Each(Count, random =>
    {
        byte[] key = Damage.Bytes(random, 0, 20);
        byte[] other = Damage.Bytes(random, 0, 20);
        bool isBase64 = random.Chance(0.3);
        string query = $"key={Encoded(isBase64 ? Base64(key, random) : key, random, isQuery: true)}&x={Encoded(other, random, isQuery: true)}"
            + (isBase64 ? "&key_encoding=base64" : string.Empty);

        Assert.Null(QueryParameters.Parse(RequestTarget.Parse("/v1/kv?" + query).Query, out QueryParameters parameters));
        Assert.Equal(key, parameters.BytesOrEmpty("key"));
        Assert.Equal(other, parameters.BytesOrEmpty("x"));
    });

    [Fact]
    public void A_path_gives_the_key_that_was_encoded_unless_clients_would_rewrite_it() => Seeds.Each(Count, random =>
    {
        byte[] key = [.. Enumerable.Range(0, random.Next(1, 8)).Select(_ => random.Chance(0.5) ? (byte)"./a\0"[random.Next(4)] : (byte)random.Next(256))];
        string path = RequestTarget.Parse($"http://localhost:8000/{Encoded(key, random, isQuery: false)}?x").Path;
        string text = Encoding.Latin1.GetString(key);

        bool isRefused = KeyInTarget.FromPath(path.AsSpan(1), isBase64: false, out byte[] read) is not null;
        Assert.Equal(text.Contains('\0', StringComparison.Ordinal) || text.Split('/').Any(segment => segment is "." or ".."), isRefused);
        Assert.Equal(isRefused ? [] : key, read);
    });

    [Fact]
    public void Percent_encoding_that_was_damaged_is_read_as_its_slow_twin_does() => Seeds.Each(Count, random =>
    {
        bool isQuery = random.Chance(0.5);
        byte[] whole = Encoding.ASCII.GetBytes(Encoded(Damage.Bytes(random, 1, 20), random, isQuery));
        string text = Encoding.Latin1.GetString(Damage.Of(whole, random));

        bool isRead = PercentEncoding.TryDecode(text, isQuery, out byte[]? bytes);
        Assert.Equal(text.All(char.IsAscii) && !BrokenEscape().IsMatch(text), isRead);
        if (isRead)
        {
            string plain = isQuery ? text.Replace('+', ' ') : text;
            string decoded = Escape().Replace(plain, escape => ((char)byte.Parse(escape.ValueSpan[1..], NumberStyles.HexNumber, CultureInfo.InvariantCulture)).ToString());
            Assert.Equal(decoded, Encoding.Latin1.GetString(bytes!));
        }
    });

    /// <summary>Percent-encoded as different clients do: some escape more than they must, in either letter case, and forms write a space as a plus.</summary>
    internal static string Encoded(byte[] bytes, SeededRandom random, bool isQuery)
    {
        var text = new StringBuilder();
        foreach (byte each in bytes)
        {
            bool isPlain = char.IsAsciiLetterOrDigit((char)each) || "-._~/:@!$'()*,;".Contains((char)each, StringComparison.Ordinal);
            text.Append(
                isPlain && random.Chance(0.8) ? ((char)each).ToString()
                : each == ' ' && isQuery && random.Chance(0.5) ? "+"
                : random.Chance(0.5) ? $"%{each:X2}" : $"%{each:x2}");
        }

        return text.ToString();
    }

    /// <summary>In either alphabet, padded or not.</summary>
    private static byte[] Base64(byte[] bytes, SeededRandom random)
    {
        string text = Convert.ToBase64String(bytes);
        text = random.Chance(0.5) ? text : text.Replace('+', '-').Replace('/', '_');
        return Encoding.ASCII.GetBytes(random.Chance(0.5) ? text : text.TrimEnd('='));
    }

    [GeneratedRegex("%(?![0-9A-Fa-f]{2})", RegexOptions.None, 60_000)]
    private static partial Regex BrokenEscape();

    [GeneratedRegex("%..", RegexOptions.Singleline, 60_000)]
    private static partial Regex Escape();
}
