namespace Holdfast.EtcdWatch;

/// <summary>The load of a <see cref="WatchHub"/>.</summary>
/// <param name="Streams">The open streams.</param>
/// <param name="Watchers">The watchers.</param>
/// <param name="LaggingWatchers">The watchers that read the history, because they started in the past or fell behind.</param>
/// <param name="BacklogBytes">The memory of the responses that are not written yet.</param>
/// <param name="EventsSent">The events that hosts have taken.</param>
public readonly record struct WatchCounts(int Streams, int Watchers, int LaggingWatchers, long BacklogBytes, long EventsSent);
