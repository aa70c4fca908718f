using System.Buffers.Binary;
using System.Globalization;
using System.Text;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <summary>The member in an item.</summary>
internal delegate ReadOnlySpan<byte> MemberReader(ReadOnlySpan<byte> item);

/// <summary>Writes what a scan shows beside a member.</summary>
internal delegate void ScannedWriter(CallContext call, ReadOnlySpan<byte> item);

/// <summary>
/// A step of HSCAN, SSCAN or ZSCAN. It goes in the order of hashes, which never changes, so an element that is there from the first step to the last is seen. A small collection is seen
/// in one step, as in Redis.
/// </summary>
internal static class CollectionScan
{
    private const long DefaultCount = 10;

    /// <summary>Reads the cursor: the hash to go on with.</summary>
    public static bool TryReadCursor(ref CallContext call, out uint cursor)
    {
        ReadOnlySpan<byte> text = call.Next();
        bool isNumber = ulong.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out ulong number);
        cursor = (uint)Math.Min(number, uint.MaxValue);
        return isNumber || text.IsEmpty;
    }

    /// <summary>Reads the options, and writes the next cursor and what was seen.</summary>
    /// <param name="call">The call.</param>
    /// <param name="type">The type of the collection.</param>
    /// <param name="cursor">Where to go on.</param>
    /// <param name="items">The items.</param>
    /// <param name="isLarge">Whether they begin with their hashes, and are in that order.</param>
    /// <param name="memberOf">Finds the member in an item.</param>
    /// <param name="writeValue">Writes what belongs to a member; null where nothing does.</param>
    /// <param name="fields">For a hash, tells which fields have expired.</param>
    /// <param name="order">The indexes of all items, if they are returned in that order and in one step.</param>
    public static ApplyStatus Run(
        ref CallContext call, KeyType type, uint cursor, BlockTree items, bool isLarge, MemberReader memberOf, ScannedWriter? writeValue,
        HashEdit? fields = null, int[]? order = null)
    {
        long count = DefaultCount;
        ReadOnlySpan<byte> pattern = "*"u8;
        while (items.Count > 0 && call.ArgumentsLeft > 0)
        {
            ReadOnlySpan<byte> option = call.Next();
            if (call.ArgumentsLeft > 0 && Ascii.EqualsIgnoreCase(option, "match"u8))
            {
                pattern = call.Next();
            }
            else if (call.Rules.FollowsRedis8 && (option.Is("novalues"u8) || option.Is("noscores"u8)))
            {
                bool isOfHash = option.Is("novalues"u8);
                if (type != (isOfHash ? KeyType.Hash : KeyType.SortedSet))
                {
                    return call.Refuse(
                        isOfHash ? "NOVALUES option can only be used in HSCAN"u8 : "NOSCORES option can only be used in ZSCAN"u8);
                }

                writeValue = null;
            }
            else if (call.ArgumentsLeft == 0 || !Ascii.EqualsIgnoreCase(option, "count"u8))
            {
                return call.RefuseSyntax();
            }
            else if (!DecimalInteger.TryParse(call.Next(), out count))
            {
                return ApplyStatus.NotAnInteger;
            }
            else if (count < 1)
            {
                return call.RefuseSyntax();
            }
        }

        WorkMeter meter = call.Meter;
        GlobMatcher? matcher = pattern is [(byte)'*'] ? null : new GlobMatcher(pattern, progress: steps => meter.Add(steps / 16));
        var found = new ResultBuffer();
        CallContext output = call.WithResult(found);
        int members = 0;
        uint next = 0;
        Span<byte> from = stackalloc byte[sizeof(uint)];
        BinaryPrimitives.WriteUInt32BigEndian(from, cursor);
        isLarge &= order is null;
        ItemCursor at = items.From(isLarge ? items.Find(from, isBeginning: true, out _) : 0);
        uint last = 0;
        for (long seen = 0; at.MoveNext(); seen++)
        {
            ReadOnlySpan<byte> item = order is null ? at.Current : items[order[seen]];
            uint hash = isLarge ? MapEdit.HashOf(item) : 0;
            if (isLarge && seen >= count && hash != last)
            {
                next = hash;
                break;
            }

            last = hash;
            ReadOnlySpan<byte> member = memberOf(item);
            call.CountWork(item.Length);
            call.Meter.Add(member.Length / 8);
            if (matcher?.Matches(member) != false && fields?.HasExpired(member) != true)
            {
                members++;
                output.WriteElement(member);
                writeValue?.Invoke(output, item);
            }

            if (output.HasLongResult)
            {
                return call.RefuseLength();
            }
        }

        call.Result.Array(2);
        call.Result.Bytes(Encoding.ASCII.GetBytes(next.ToString(CultureInfo.InvariantCulture)));
        call.Result.Array(writeValue is null ? members : 2 * members);
        call.WriteResult(found.WrittenSpan);
        return ApplyStatus.Applied;
    }
}
