using Holdfast.Rest.Calls;
using Holdfast.Rest.Json;
using Holdfast.Rest.Problems;

namespace Holdfast.Rest.Cluster;

/// <summary>Shows the settings of this node or proxy. Thread-safe.</summary>
internal sealed class SettingsCalls(Func<Task<SettingsBody>> read)
{
    /// <summary><c>GET /v1/settings</c>.</summary>
    public async ValueTask<Problem?> ShowAsync(RestCall call)
    {
        if (call.Query.Check() is { } unknown)
        {
            return unknown;
        }

        await call.Response.WriteJsonAsync(200, await read().WaitAsync(call.Aborted), RestJson.Default.SettingsBody);
        return null;
    }
}

/// <summary>The response of <c>GET /v1/settings</c>. It contains no secrets, paths or URLs.</summary>
/// <param name="Node">The node's ID; null for a proxy.</param>
/// <param name="Startup">The settings that the process was started with, by the names of their flags.</param>
/// <param name="Runtime">The current values of the settings that CONFIG SET can change.</param>
public sealed record SettingsBody(uint? Node, IReadOnlyDictionary<string, string> Startup, IReadOnlyDictionary<string, string> Runtime)
{
    /// <summary>The settings that the cluster stores for all nodes; null from 0.4.0.</summary>
    public IReadOnlyDictionary<string, string>? Shared { get; init; }

    /// <summary>No settings.</summary>
    public static SettingsBody Empty { get; } = new(null, new Dictionary<string, string>(), new Dictionary<string, string>());
}
