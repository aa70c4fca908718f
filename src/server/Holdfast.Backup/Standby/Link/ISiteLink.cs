using Holdfast.Api;
using Holdfast.Backup.Stores;

namespace Holdfast.Backup.Standby.Link;

/// <summary>
/// The requests of one site to another, whose <see cref="StandbyService"/> has a method for each. All fail with a
/// <see cref="SiteLinkException"/>, also after a few seconds of silence.
/// </summary>
public interface ISiteLink : IDisposable
{
    /// <inheritdoc cref="StandbyService.DescribeAsync"/>
    Task<SiteInfo> DescribeAsync(CancellationToken cancellation);

    /// <summary>Reads changes or a full copy into <paramref name="files"/>, and calls <paramref name="onAlive"/> while it waits.</summary>
    Task<FeedReply> ReadAsync(FeedRequest request, IFileSink files, Action onAlive, CancellationToken cancellation);

    /// <inheritdoc cref="StandbyService.YieldAsync"/>
    Task YieldAsync(YieldRequest request, CancellationToken cancellation);
}

/// <summary>The other site can't be reached, or has refused a request.</summary>
/// <param name="message">The cause.</param>
/// <param name="code">The refusal; <see cref="FaultCode.Timeout"/> if there was no reply.</param>
public sealed class SiteLinkException(string message, FaultCode code = FaultCode.Timeout) : Exception(message)
{
    /// <summary>The refusal; <see cref="FaultCode.Timeout"/> if there was no reply.</summary>
    public FaultCode Code => code;
}
