using System.Globalization;
using Holdfast.EndToEnd.Harness;
using Holdfast.EndToEnd.Tls;

namespace Holdfast.EndToEnd.Users;

/// <summary>A node that takes TLS and clear text, and nobody but the user <c>shop</c>, who may use what begins with <c>shop/</c>.</summary>
public sealed class ClosedNode : IAsyncLifetime, IDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly Certificates _certificates = new();
    private Cluster? _cluster;

    internal string Port => _cluster!.PortOf(0).ToString(CultureInfo.InvariantCulture);

    internal string Secret { get; private set; } = "";

    internal string AuthorityFile => _certificates.AuthorityFile;

    /// <inheritdoc/>
    public async Task InitializeAsync()
    {
        _cluster = await Cluster.StartDefaultAsync(null, nodes: 1, [.. _certificates.Flags, "--cluster-secret-file", _folder["secret"]]);
        Secret = (await _cluster.HoldfastAsync(0, ["user", "add", "shop", "--role", "writer", "--prefix", "shop/"])).Succeeded().Out.Trim();
        (await _cluster.HoldfastAsync(0, ["user", "set", "default", "--off", "--yes"])).Succeeded();
    }

    /// <inheritdoc/>
    public async Task DisposeAsync() => await _cluster!.DisposeAsync();

    /// <inheritdoc/>
    public void Dispose()
    {
        _certificates.Dispose();
        _folder.Dispose();
    }
}
