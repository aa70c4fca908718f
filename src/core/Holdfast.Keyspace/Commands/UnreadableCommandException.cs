namespace Holdfast.Keyspace;

/// <summary>
/// A stored command that only a newer program can read. It is never skipped, since replicas would differ then: the node stops. The message
/// says what this program doesn't know.
/// </summary>
public sealed class UnreadableCommandException(string message) : Exception(message);
