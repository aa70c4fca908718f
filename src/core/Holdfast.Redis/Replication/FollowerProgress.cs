using System.Buffers.Binary;
using Holdfast.Api;

namespace Holdfast.Redis;

/// <summary>How much of a partition's log a follower has stored, in the reply to <see cref="Operation.ReadIndex"/>.</summary>
/// <param name="Node">The follower's node.</param>
/// <param name="Match">The index of the last entry that it has acknowledged.</param>
public readonly record struct FollowerProgress(uint Node, ulong Match)
{
    /// <summary>The <see cref="Request.Argument"/> that requests the list.</summary>
    public const long Requested = 1;

    private const int Size = sizeof(uint) + sizeof(ulong);

    /// <summary>Encodes a list.</summary>
    public static byte[] Encode(IReadOnlyList<FollowerProgress> followers)
    {
        byte[] bytes = new byte[followers.Count * Size];
        for (int i = 0; i < followers.Count; i++)
        {
            BinaryPrimitives.WriteUInt32LittleEndian(bytes.AsSpan(i * Size), followers[i].Node);
            BinaryPrimitives.WriteUInt64LittleEndian(bytes.AsSpan((i * Size) + sizeof(uint)), followers[i].Match);
        }

        return bytes;
    }

    /// <summary>Decodes a list.</summary>
    public static List<FollowerProgress> Decode(ReadOnlySpan<byte> bytes)
    {
        List<FollowerProgress> followers = [];
        for (; bytes.Length >= Size; bytes = bytes[Size..])
        {
            ulong match = BinaryPrimitives.ReadUInt64LittleEndian(bytes[sizeof(uint)..]);
            followers.Add(new(BinaryPrimitives.ReadUInt32LittleEndian(bytes), match));
        }

        return followers;
    }
}
