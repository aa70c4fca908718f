using Holdfast.Primitives;

namespace Holdfast.Runtime.Control.Bootstrap;

/// <summary>An address of a node as operators write it, in the form by which it is compared: small letters, and one name for this machine.</summary>
internal readonly record struct NodeAddress(string Host, string Port)
{
    private const string ThisMachine = "localhost";

    /// <summary>Whether it stands for all addresses of a machine, and so for none in particular.</summary>
    public bool IsAny => Host is "0.0.0.0" or "::";

    private bool IsNumber => Host.Contains(':') || Host.All(letter => char.IsAsciiDigit(letter) || letter == '.');

    /// <summary>Reads <c>host:port</c>; what isn't one is compared as it stands.</summary>
    public static NodeAddress Of(string address)
    {
        (string host, string port) = AddressText.Split(address.Trim().ToLowerInvariant());
        host = host.TrimEnd('.');
        bool isLoopback = host is "::1" || host.StartsWith("127.", StringComparison.Ordinal);
        return new NodeAddress(isLoopback ? ThisMachine : host, port);
    }

    /// <summary>
    /// Whether two addresses can't be the same node's. One by name and one by number may be, as may a name with its domain and without.
    /// </summary>
    public bool IsSurelyNot(NodeAddress other) =>
        Port != other.Port
        || (!IsAny && !other.IsAny && IsNumber == other.IsNumber && Label != other.Label)
        || (IsNumber && other.IsNumber && !IsAny && !other.IsAny && Host != other.Host);

    private string Label => IsNumber ? Host : Host.Split('.')[0];
}
