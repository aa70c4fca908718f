using Holdfast.Api;

namespace Holdfast.Resp.Streams;

/// <summary>The <see cref="StreamSettings"/>. Values that the cluster stores override those of this process. Thread-safe.</summary>
internal sealed class StreamConfig(Func<SharedSettings> shared)
{
    private volatile Snapshot _snapshot = new(StreamSettings.Default, SharedSettings.None, null);

    /// <summary>The settings in effect.</summary>
    public StreamSettings Current => shared().Override(_snapshot.Own);

    /// <summary>Changes some of this process's own settings, at startup.</summary>
    public void Change(Func<StreamSettings, StreamSettings> change) => _snapshot = new(change(_snapshot.Own), null, null);

    /// <summary>The argument that passes the settings to a function; null for the defaults.</summary>
    public byte[]? ToArgument()
    {
        (Snapshot snapshot, SharedSettings stored) = (_snapshot, shared());
        if (!ReferenceEquals(snapshot.Shared, stored))
        {
            StreamSettings settings = stored.Override(snapshot.Own);
            _snapshot = snapshot = new(snapshot.Own, stored, settings == StreamSettings.Default ? null : settings.ToArgument());
        }

        return snapshot.Argument;
    }

    private sealed record Snapshot(StreamSettings Own, SharedSettings? Shared, byte[]? Argument);
}
