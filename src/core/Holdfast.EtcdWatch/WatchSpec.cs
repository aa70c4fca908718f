using Holdfast.Api;

namespace Holdfast.EtcdWatch;

/// <summary>A request to create a watcher.</summary>
/// <param name="Keys">The keys. An empty first key means the lowest key.</param>
public sealed record WatchSpec(SpaceKeys Keys)
{
    /// <summary>The ID within the stream; zero lets the stream choose.</summary>
    public long Id { get; init; }

    /// <summary>The first revision to report; zero means the one after the revision of the created response.</summary>
    public long StartRevision { get; init; }

    /// <summary>Whether events include the replaced version.</summary>
    public bool WithPrevious { get; init; }

    /// <summary>Whether to omit puts.</summary>
    public bool OmitsPuts { get; init; }

    /// <summary>Whether to omit deletions.</summary>
    public bool OmitsDeletions { get; init; }

    /// <summary>Whether a large revision may be split over several responses.</summary>
    public bool AllowsFragments { get; init; }

    /// <summary>Whether to send progress notifications while there are no events.</summary>
    public bool NotifiesProgress { get; init; }
}
