using Holdfast.Api;

namespace Holdfast.ConsoleSite;

/// <summary>What the page may load and whom it may ask, as its browser enforces it.</summary>
internal static class PagePolicy
{
    /// <summary>Some proxies refuse long headers. With more nodes than that the page reaches the first of them.</summary>
    private const int MostNodes = 32;

    private const string Fixed = "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' data: blob:; base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

    /// <summary>Nothing from elsewhere, except answers of the cluster's other nodes: the page goes on with them when its own is gone.</summary>
    public static string For(ClusterView view)
    {
        IEnumerable<string> nodes = view.Nodes
            .Where(node => node.State != NodeState.Removed && node.Address.All(static letter => char.IsAsciiLetterOrDigit(letter) || ".:-[]_".Contains(letter, StringComparison.Ordinal)))
            .Take(MostNodes)
            .Select(static node => $" http://{node.Address} https://{node.Address}");
        return $"{Fixed}; connect-src 'self'{string.Concat(nodes)}";
    }
}
