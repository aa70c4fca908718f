namespace Holdfast.Primitives;

/// <summary>The two parts of a node's address, <c>host:port</c> or <c>[v6]:port</c>.</summary>
public static class AddressText
{
    /// <summary>Splits an address: the host without brackets, and what stands for the port; empty without one.</summary>
    public static (string Host, string Port) Split(string address)
    {
        int colon = address.LastIndexOf(':');
        return colon < 0 ? (address, "") : (address[..colon].Trim('[', ']'), address[(colon + 1)..]);
    }
}
