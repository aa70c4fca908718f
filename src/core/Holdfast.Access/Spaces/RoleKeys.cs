using Holdfast.Api;

namespace Holdfast.Access;

/// <summary>
/// Translates the roles of a space's user to key patterns. In etcd, permissions add up, while one pattern must allow a whole range with
/// all its access. So ranges that touch are merged, and keys that are both readable and writable get a pattern of their own.
/// </summary>
internal static class RoleKeys
{
    private static readonly Comparer<byte[]> Order = Comparer<byte[]>.Create(static (a, b) => a.AsSpan().SequenceCompareTo(b));

    public static KeyRights Of(SpaceAccess settings, SpaceMember member, byte[] prefix)
    {
        HashSet<string> roles = new(member.Roles, StringComparer.Ordinal);
        SpacePermission[] permissions = roles.Contains(SpaceUsers.Root)
            ? [new(SpaceKeys.All.Key, SpaceKeys.All.End, KeyAccess.Both)]
            : [.. settings.Roles.Where(role => roles.Contains(role.Name)).SelectMany(static role => role.Permissions)];
        List<Range> RangesWith(KeyAccess access) =>
            Merge(permissions.Where(permission => permission.Access.HasFlag(access)).Select(permission => RangeOf(permission, prefix)));
        IEnumerable<KeyPattern> Patterns(IEnumerable<Range> ranges, KeyAccess access) =>
            ranges.Select(range => KeyPattern.OfRange(prefix, range.Start, range.End, access));

        (List<Range> read, List<Range> written) = (RangesWith(KeyAccess.Read), RangesWith(KeyAccess.Write));
        return KeyRights.Of(
        [
            .. Patterns(Intersect(read, written), KeyAccess.Both), .. Patterns(read, KeyAccess.Read), .. Patterns(written, KeyAccess.Write),
        ]);
    }

    private static Range RangeOf(SpacePermission permission, byte[] prefix)
    {
        var keys = new SpaceKeys(permission.Key, permission.End);
        byte[] end = keys.IsSingle ? [.. prefix, .. keys.Key.Span, 0]
            : keys.IsOpenEnded ? [.. KeyRange.EndOfPrefix(prefix)]
            : [.. prefix, .. keys.End.Span];

        // No key is empty, so a range from the first possible key also covers requests that start at the empty one.
        return new Range(keys.Key.Span is [0] ? prefix : [.. prefix, .. keys.Key.Span], end);
    }

    private static List<Range> Merge(IEnumerable<Range> ranges)
    {
        List<Range> merged = [];
        foreach (Range range in ranges.OrderBy(static range => range.Start, Order))
        {
            if (merged is [.., var last] && Order.Compare(range.Start, last.End) <= 0)
            {
                merged[^1] = last with { End = Max(last.End, range.End) };
            }
            else
            {
                merged.Add(range);
            }
        }

        return merged;
    }

    private static IEnumerable<Range> Intersect(List<Range> first, List<Range> second)
    {
        for (int i = 0, j = 0; i < first.Count && j < second.Count;)
        {
            byte[] start = Max(first[i].Start, second[j].Start);
            byte[] end = Order.Compare(first[i].End, second[j].End) < 0 ? first[i++].End : second[j++].End;
            if (Order.Compare(start, end) < 0)
            {
                yield return new Range(start, end);
            }
        }
    }

    private static byte[] Max(byte[] a, byte[] b) => Order.Compare(a, b) < 0 ? b : a;

    private readonly record struct Range(byte[] Start, byte[] End);
}
