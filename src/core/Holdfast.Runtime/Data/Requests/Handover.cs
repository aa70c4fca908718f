using Holdfast.Api;

namespace Holdfast.Runtime.Data.Requests;

/// <summary>When a request left this node's queues: it was proposed, or sent to another node. Told to its session right before the reply.</summary>
/// <param name="Micros">The engine's time then; zero: not known.</param>
/// <param name="Operation">What it asks.</param>
internal readonly record struct Handover(long Micros, Operation Operation);
