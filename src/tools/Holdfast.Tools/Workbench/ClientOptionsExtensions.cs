using Holdfast.Client;

namespace Holdfast.Workbench;

/// <summary>Spreads many clients over the nodes of a cluster.</summary>
public static class ClientOptionsExtensions
{
    /// <summary>Rotates the endpoints, so that the client with this number tries its own node first and the others after it.</summary>
    public static HoldfastClientOptions StartingAt(this HoldfastClientOptions options, int client)
    {
        int first = client % options.Endpoints.Count;
        return options with { Endpoints = [.. options.Endpoints.Skip(first), .. options.Endpoints.Take(first)] };
    }
}
