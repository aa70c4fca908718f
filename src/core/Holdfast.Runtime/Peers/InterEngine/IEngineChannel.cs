using Holdfast.Api;

namespace Holdfast.Runtime;

/// <summary>Carries messages between the engines of a node (docs/adr/0048). They arrive once, and in order from each sender.</summary>
public interface IEngineChannel
{
    /// <summary>Queues a call of <see cref="Engine.Receive(EngineMessage)"/> on an engine's thread. Never blocks.</summary>
    void Send(int engine, EngineMessage message);
}

/// <summary>A message from one engine of a node to another. The sender doesn't modify it while it is in flight.</summary>
public abstract class EngineMessage
{
    private protected EngineMessage()
    {
    }

    /// <summary>The engine that sent it.</summary>
    internal int From { get; set; }
}

/// <summary>What an engine needs when its node runs several.</summary>
/// <param name="Channel">Carries its messages to the others.</param>
/// <param name="Counts">Where it counts its requests: the node's for the first engine, a part of those for the others.</param>
public sealed record InterEnginePorts(IEngineChannel Channel, RequestCounts Counts);
