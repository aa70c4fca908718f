using System.Text;
using Holdfast.Api;

namespace Holdfast.Json;

/// <summary>Fails a command, which then changes nothing. Replicas store the message of a write, so a released one never changes.</summary>
public sealed class DocumentException(string message) : FormatException(message)
{
    /// <summary>Whether the result exceeds its limit, for which the host has its own error.</summary>
    public bool IsResultTooLong { get; internal init; }

    /// <summary>Commands never cause this, but a native client can store any items.</summary>
    internal static DocumentException Damaged() => new("the stored JSON document is malformed; replace or delete it");

    internal static DocumentException TooDeep() => new($"recursion limit exceeded: a JSON document can have {JsonText.MaxDepth} levels");

    internal static DocumentException TooLarge(string what, long maxBytes) => OverLimit($"the {what} has more than {maxBytes} bytes");

    /// <summary>A limit that Redis lacks, which therefore aborts a whole transaction.</summary>
    internal static DocumentException OverLimit(string detail) => new(Encoding.ASCII.GetString(StoredErrors.JsonLimitPrefix) + detail);

    internal static DocumentException UnsupportedPattern() =>
        new("the pattern in the JSON path has a backreference or a lookaround, or is too complex");

    internal static DocumentException OutOfMemory() => new(Encoding.ASCII.GetString(StoredErrors.WorkMemoryExceeded));
}
