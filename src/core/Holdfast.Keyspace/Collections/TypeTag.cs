using Holdfast.Api;

namespace Holdfast.Keyspace;

/// <summary>How a key's type is written in the result of a measure, and at the start of an edit.</summary>
public static class TypeTag
{
    private static readonly byte[] Numbers = [.. Enumerable.Range(0, byte.MaxValue + 1).Select(static number => (byte)number)];

    /// <summary>Empty for a string; otherwise the type's number.</summary>
    public static ReadOnlySpan<byte> Of(KeyType type) => type == KeyType.String ? default : Numbers.AsSpan((int)type, 1);
}
