using Holdfast.Api;

namespace Holdfast.EtcdSnapshot;

/// <summary>Sends linearizable reads to a space. Several may be in flight.</summary>
public interface ISpaceReader
{
    /// <summary>The space.</summary>
    SpaceName Name { get; }

    /// <summary>Sends a read, and throws if it fails.</summary>
    ValueTask<SpaceReply<T>> ReadAsync<T>(SpaceCall<T> call);
}
