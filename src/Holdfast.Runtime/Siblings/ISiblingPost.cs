using Holdfast.Api;

namespace Holdfast.Runtime;

/// <summary>The way to the other engines of a node (docs/adr/0048). Letters arrive once, and in order from each sender.</summary>
public interface ISiblingPost
{
    /// <summary>Has an engine <see cref="Engine.Receive(Letter)"/> a letter on its own thread. Never blocks.</summary>
    void Send(int engine, Letter letter);
}

/// <summary>What one engine of a node tells another. The sender doesn't change it while it is on its way.</summary>
public abstract class Letter
{
    private protected Letter()
    {
    }

    /// <summary>The engine that sent it.</summary>
    internal int From { get; set; }
}

/// <summary>What an engine needs that is one of several.</summary>
/// <param name="Post">The way to the others.</param>
/// <param name="Counts">Where it counts its requests: the node's for the first engine, a part of those for the others.</param>
public sealed record SiblingPorts(ISiblingPost Post, RequestCounts Counts);
