using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Resp.Server;

/// <summary>The node's <see cref="StreamSettings"/>, as CONFIG SET has left them. Thread-safe.</summary>
internal sealed class StreamConfig
{
    private readonly Lock _changing = new();
    private volatile byte[]? _argument;

    /// <summary>The settings.</summary>
    public StreamSettings Current => StreamSettings.Read(_argument) ?? StreamSettings.Default;

    /// <summary>Changes some of the settings.</summary>
    public void Change(Func<StreamSettings, StreamSettings> change)
    {
        lock (_changing)
        {
            StreamSettings next = change(Current);
            _argument = next == StreamSettings.Default ? null : next.ToArgument();
        }
    }

    /// <summary>The argument that passes the settings to a function; null for the defaults, or while older nodes can't read it.</summary>
    public byte[]? ArgumentFor(IClusterViewSource cluster) =>
        _argument is { } argument && cluster.Latest.FeatureLevel is { Active: >= FeatureLevels.StreamSettings } ? argument : null;
}
