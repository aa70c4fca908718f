using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Simulation;

/// <summary>What one write carries to be known again.</summary>
/// <param name="Session">Its number in a session, or none.</param>
/// <param name="Token">An idempotency token; null for none.</param>
/// <param name="Home">The partition of the session, which alone can have the stored result.</param>
internal readonly record struct WriteIdentity(SessionNumber Session, string? Token, PartitionId? Home = null);
