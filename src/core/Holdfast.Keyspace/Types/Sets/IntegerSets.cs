using Holdfast.Api;

namespace Holdfast.Keyspace;

/// <summary>Redis keeps a small set of integers sorted, and programs rely on that order. Holdfast sorts when it reads.</summary>
internal static class IntegerSets
{
    // The default of set-max-intset-entries. Results in the log depend on it, so it never changes.
    private const int MaxMembers = 512;

    /// <summary>The indexes of a set's items in numeric order; null unless it is a small set of integers.</summary>
    public static int[]? OrderOf(in CallContext call, MapEdit set)
    {
        if (!call.Rules.FollowsRedis8 || set.Count is < 2 or > MaxMembers)
        {
            return null;
        }

        Span<long> numbers = stackalloc long[(int)set.Count];
        for (ItemCursor items = set.Items.From(0); items.MoveNext();)
        {
            if (!DecimalInteger.TryParse(MapEdit.FieldOf(items.Current), out numbers[(int)items.Index]))
            {
                return null;
            }
        }

        call.Meter.Add(8 * numbers.Length);
        int[] order = [.. Enumerable.Range(0, numbers.Length)];
        numbers.Sort(order.AsSpan());
        return order;
    }

    /// <summary>Writes the encoded members of a result in numeric order; false, without writing, unless they are few integers.</summary>
    public static bool TryWriteSorted(in CallContext call, ReadOnlySpan<byte> members, int count)
    {
        if (!call.Rules.FollowsRedis8 || count > MaxMembers)
        {
            return false;
        }

        Span<long> numbers = stackalloc long[count];
        var reader = new ResultReader(members);
        foreach (ref long number in numbers)
        {
            if (!reader.TryRead(out ResultNode member) || !DecimalInteger.TryParse(member.Bytes, out number))
            {
                return false;
            }
        }

        numbers.Sort();
        Span<byte> digits = stackalloc byte[DecimalInteger.MaxLength];
        foreach (long number in numbers)
        {
            call.Result.Bytes(digits[..DecimalInteger.Format(number, digits)]);
        }

        return true;
    }
}
