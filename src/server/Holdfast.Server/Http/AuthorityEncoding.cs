using System.Text;
using System.Text.RegularExpressions;

namespace Holdfast.Server.Http;

/// <summary>
/// Decodes the <c>:authority</c> of HTTP/2 requests. gRPC clients put their whole target there, such as a list of addresses, and etcd
/// accepts any. Kestrel resets the stream unless it is a host, and decoding is its only hook before that check.
/// </summary>
internal sealed partial class AuthorityEncoding : Encoding
{
    /// <summary>Replaces what is not a host. The HTTP API refuses this name like any other unknown one.</summary>
    private const string Substitute = "authority.invalid";

    private static readonly AuthorityEncoding Instance = new();

    /// <summary>The encoding of a request header; null is the default.</summary>
    public static Encoding? Select(string header) => header == ":authority" ? Instance : null;

    public override int GetMaxCharCount(int byteCount) => Math.Max(byteCount, Substitute.Length);

    public override int GetCharCount(byte[] bytes, int index, int count) => Decode(bytes, index, count).Length;

    public override int GetChars(byte[] bytes, int byteIndex, int byteCount, char[] chars, int charIndex)
    {
        string host = Decode(bytes, byteIndex, byteCount);
        host.CopyTo(chars.AsSpan(charIndex));
        return host.Length;
    }

    public override int GetMaxByteCount(int charCount) => throw new NotSupportedException();

    public override int GetByteCount(char[] chars, int index, int count) => throw new NotSupportedException();

    public override int GetBytes(char[] chars, int charIndex, int charCount, byte[] bytes, int byteIndex) =>
        throw new NotSupportedException();

    private static string Decode(byte[] bytes, int index, int count) =>
        Latin1.GetString(bytes, index, count) is var text && Host().IsMatch(text) ? text : Substitute;

    [GeneratedRegex(@"\A(?:[A-Za-z0-9!$&'()._~-]+|\[[0-9A-Fa-f:.]{3,}\])(?::[0-9]+)?\z", RegexOptions.NonBacktracking)]
    private static partial Regex Host();
}
