namespace Holdfast.Api;

/// <summary>Which of a pipeline's requests a session keeps in order, besides those in one partition (docs/adr/0057).</summary>
public enum RequestOrder : byte
{
    /// <summary>No others. The caller orders them by waiting for replies.</summary>
    None,

    /// <summary>
    /// A batch across partitions and the requests that share a key with it, and a message after all earlier requests. Other requests run
    /// concurrently, because clients of the native protocol send unrelated calls on one connection.
    /// </summary>
    SharedKeys,

    /// <summary>A batch across partitions and all other requests on keys.</summary>
    Partition,

    /// <summary>All requests on keys, and messages.</summary>
    Strict,
}
