using System.Buffers.Binary;
using Holdfast.Api;

namespace Holdfast.Redis;

/// <summary>
/// The byte limit of an XCLAIM or XAUTOCLAIM, as an extra argument directly after the key. It works like
/// <see cref="StreamReadOptions.HasByteLimit"/>.
/// </summary>
public static class ClaimLimit
{
    private const int MinBytes = 1024;

    // No name in UTF-8 starts like this.
    private static ReadOnlySpan<byte> Prefix => [0xFF, 0, (byte)'c', (byte)'l'];

    /// <summary>Whether a function accepts the argument.</summary>
    public static bool IsTakenBy(Function function) => function is Function.XClaim or Function.XAutoClaim;

    /// <summary>Reads an argument; null if it doesn't hold a valid limit.</summary>
    public static int? Read(ReadOnlySpan<byte> argument) => argument.Length == Prefix.Length + sizeof(int) && argument.StartsWith(Prefix)
        && BinaryPrimitives.ReadInt32LittleEndian(argument[Prefix.Length..]) is >= MinBytes and int bytes
            ? bytes
            : null;

    /// <summary>The argument that holds a limit.</summary>
    public static byte[] ToArgument(int bytes)
    {
        byte[] argument = [.. Prefix, 0, 0, 0, 0];
        BinaryPrimitives.WriteInt32LittleEndian(argument.AsSpan(Prefix.Length), Math.Max(bytes, MinBytes));
        return argument;
    }
}
