using Holdfast.Wire.Control;

namespace Holdfast.Runtime.Control.SystemGroup;

/// <summary>Group 0 as the request path sees it, on a node or on a proxy.</summary>
internal interface ISystemGroup
{
    /// <summary>The cluster's level, and at least the oldest one: nothing that a request writes is logged below that.</summary>
    uint FeatureLevel { get; }

    /// <inheritdoc cref="LocalNode.SupportedLevel"/>
    uint SupportedLevel { get; }

    /// <summary>Whether changes must wait. See <see cref="LocalNode.IsOpen"/> and <see cref="LocalNode.IsHeld"/>.</summary>
    bool IsHeld(long nowMicros) => false;

    /// <summary>
    /// Sends a command toward the leader of group 0. It may be lost, and has no effect if another change to the same record commits
    /// first. The caller watches the record and retries.
    /// </summary>
    void Propose(SystemCommand command);
}
