using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Resp;

/// <summary>
/// A reserved name that stands in for a key that is too long to exist. A read of it gives the reply for an absent key, whatever the
/// command, and keeps its place in a transaction.
/// </summary>
internal static class AbsentKey
{
    private static int[]? _tagsBySlot;

    private static ReadOnlySpan<byte> Marker => "-absent:"u8;

    /// <summary>The stand-in for a key. With <paramref name="routes"/> it is in the key's slot, so it needs no other partition.</summary>
    public static byte[] For(ReadOnlySpan<byte> key, IRouteMap? routes)
    {
        byte[] tag = routes is null ? [] : TagOf((_tagsBySlot ??= FindTags(routes))[routes.SlotOf(key)]);
        return [.. KeyDatabase.Others, .. Marker, .. tag, .. Encoding.ASCII.GetBytes(Convert.ToHexString(SHA256.HashData(key)))];
    }

    /// <summary>Whether a name is a stand-in.</summary>
    public static bool Is(ReadOnlySpan<byte> key) =>
        key.StartsWith(KeyDatabase.Others) && key[KeyDatabase.Others.Length..].StartsWith(Marker);

    private static byte[] TagOf(int number) => Encoding.ASCII.GetBytes(string.Create(CultureInfo.InvariantCulture, $"{{{number}}}"));

    // The numbers up to about 110,000 cover all slots.
    private static int[] FindTags(IRouteMap routes)
    {
        int[] tags = new int[Slot.Count];
        for (int number = 1, missing = tags.Length; missing > 0; number++)
        {
            ref int tag = ref tags[routes.SlotOf(TagOf(number))];
            if (tag == 0)
            {
                tag = number;
                missing--;
            }
        }

        return tags;
    }
}
