namespace Holdfast.Api;

/// <summary>
/// Whether a request on keys is tied to its <see cref="Request.Partition"/> (docs/adr/0085). A bound request is never routed to another
/// partition, where it could overtake others or miss its stored result. If its keys have left, it fails with <see cref="FaultCode.Moved"/>.
/// </summary>
public enum Binding : byte
{
    /// <summary>Its key decides its partition.</summary>
    None = 0,

    /// <summary>The partition must own its first key. A batch may have further keys in others.</summary>
    Home = 1,

    /// <summary>The partition must own all its keys.</summary>
    AllKeys = 2,

    /// <summary>Between nodes: it only passes through the partition's log, and its keys needn't be there.</summary>
    Partition = 3,
}
