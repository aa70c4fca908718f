using Holdfast.Primitives;

namespace Holdfast.Consensus;

/// <summary>
/// What another replica said that could not be if all had kept what they promised: one of them goes on from an older copy of its data. It
/// was not obeyed.
/// </summary>
/// <param name="Peer">Who said it.</param>
/// <param name="What">What it was at first, to finish "replica 2 ...".</param>
/// <param name="Tick">When it was last said.</param>
public sealed record Contradiction(ReplicaId Peer, string What, long Tick);
