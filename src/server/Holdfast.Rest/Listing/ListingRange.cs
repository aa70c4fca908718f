using Holdfast.Access;
using Holdfast.Api;
using Holdfast.Rest.Problems;
using Holdfast.Rest.Target;

namespace Holdfast.Rest.Listing;

/// <summary>One range of keys in the order of unsigned bytes, whichever of prefix, start, end and after it was given as.</summary>
/// <param name="Start">The first key; empty: from the first of all.</param>
/// <param name="AfterStart">Whether <paramref name="Start"/> itself is left out.</param>
/// <param name="End">The first key after the range; empty: to the last of all.</param>
internal readonly record struct ListingRange(byte[] Start, bool AfterStart, byte[] End)
{
    /// <summary>The parameters that bound a listing.</summary>
    public static ReadOnlySpan<string> Parameters => Names;

    private static readonly string[] Names = ["prefix", "start", "end", "after"];

    /// <summary>From a key to itself there is none.</summary>
    private static readonly ListingRange Nothing = new([0], AfterStart: false, [0]);

    /// <summary>Whether no key can be in the range.</summary>
    public bool IsEmpty => End.Length > 0 && Start.AsSpan().SequenceCompareTo(End) >= 0;

    /// <summary>Reads the range that a query gives.</summary>
    public static Problem? Read(QueryParameters parameters, out ListingRange range)
    {
        range = default;
        byte[] after = parameters.BytesOrEmpty("after");
        bool isEncoded = NextKey.TryRead(after, out byte[] next);
        foreach (string name in Names)
        {
            if (parameters.BytesOrEmpty(name).Length > Limits.MaxKeyBytes && !(isEncoded && name == "after"))
            {
                return Problem.Of(FaultCode.KeyTooLarge, $"'{name}' must have at most {Limits.MaxKeyBytes} bytes.");
            }
        }

        byte[] prefix = parameters.BytesOrEmpty("prefix");
        byte[] start = Later(prefix, parameters.BytesOrEmpty("start"));
        after = isEncoded ? next : after;
        bool afterStart = after.Length > 0 && after.AsSpan().SequenceCompareTo(start) >= 0;
        byte[] end = Earlier(KeyRange.EndOfPrefix(prefix), parameters.BytesOrEmpty("end"));
        range = new ListingRange(afterStart ? after : start, afterStart, end);
        return null;
    }

    /// <summary>The part of it outside of which a user may read nothing.</summary>
    public ListingRange Narrow(User user, RequiredCommands listing)
    {
        KeyRights keys = user.Permissions.ListedAt(listing, Start);
        ReadOnlySpan<byte> start = Start;
        ReadOnlySpan<byte> end = End;
        return keys.TryNarrow(ref start, ref end) ? new ListingRange(start.ToArray(), AfterStart && start.SequenceEqual(Start), end.ToArray()) : Nothing;
    }

    /// <summary>What is left of it after all keys with a prefix.</summary>
    public ListingRange After(byte[] prefix)
    {
        byte[] next = KeyRange.EndOfPrefix(prefix);
        return next.Length == 0 ? Nothing : new ListingRange(next, AfterStart: false, End);
    }

    private static byte[] Later(byte[] left, byte[] right) => left.AsSpan().SequenceCompareTo(right) >= 0 ? left : right;

    /// <summary>The earlier of two ends, of which an empty one is no end.</summary>
    private static byte[] Earlier(byte[] left, byte[] right) =>
        left.Length == 0 ? right : right.Length == 0 || left.AsSpan().SequenceCompareTo(right) <= 0 ? left : right;
}
