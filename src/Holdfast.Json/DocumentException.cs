namespace Holdfast.Json;

/// <summary>Fails a command, which then changes nothing. Replicas store the message of a write, so a released one never changes.</summary>
public sealed class DocumentException(string message) : FormatException(message)
{
    /// <summary>Commands never cause this, but a native client can store any items.</summary>
    internal static DocumentException Damaged() => new("the stored JSON document is malformed; replace or delete it");

    internal static DocumentException TooDeep() => new($"recursion limit exceeded: a JSON document can have {JsonText.MaxDepth} levels");

    internal static DocumentException TooLarge(string what, long maxBytes) => new($"the {what} exceeds the limit of {maxBytes} bytes");
}
