using System.Numerics;
using System.Text;
using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <summary>Writes the element of an index, and what goes with it if that is asked for.</summary>
internal delegate void ElementWriter<TEdit>(CallContext call, TEdit collection, long index, bool withValue);

/// <summary>How many elements of a collection a client wants to see, of those that chance gives.</summary>
internal sealed class RandomPick
{
    private const int MaxBitsOfEach = 512;

    private SeededRandom _random = null!;
    private long? _count;
    private bool _withValues;

    /// <summary>Reads the seed, and then [count [WITHVALUES]].</summary>
    public static bool TryRead(ref CallContext call, ReadOnlySpan<byte> withValues, out RandomPick pick, out ApplyStatus status)
    {
        pick = new RandomPick { _random = call.NextRandom() };
        status = ApplyStatus.Applied;
        if (call.ArgumentsLeft == 0)
        {
            return true;
        }

        if (!DecimalInteger.TryParse(call.Next(), out long count) || count == long.MinValue)
        {
            status = count == long.MinValue
                ? call.Refuse("value is out of range, value must between -9223372036854775807 and 9223372036854775807"u8)
                : ApplyStatus.NotAnInteger;
            return false;
        }

        pick._count = count;
        if (call.ArgumentsLeft == 0)
        {
            return true;
        }

        pick._withValues = Ascii.EqualsIgnoreCase(call.Next(), withValues) && call.ArgumentsLeft == 0;
        status = !pick._withValues ? call.RefuseSyntax()
            : count is < -(long.MaxValue / 2) or > long.MaxValue / 2 ? call.Refuse("value is out of range"u8)
            : ApplyStatus.Applied;
        return status == ApplyStatus.Applied;
    }

    /// <summary>Writes them: one, or null; or so many different ones; or, with a negative count, as many as it says, each of all.</summary>
    public ApplyStatus Write<TEdit>(in CallContext call, long size, TEdit collection, ElementWriter<TEdit> write)
    {
        if (_count is not { } count)
        {
            if (size == 0)
            {
                call.Result.Null();
            }
            else
            {
                write(call, collection, Next(size), false);
            }

            return call.EndReading();
        }

        long given = size == 0 ? 0 : count < 0 ? -count : Math.Min(count, size);
        if (given > int.MaxValue)
        {
            return call.RefuseLength();
        }

        if (_withValues)
        {
            call.Result.Pairs((int)given);
        }
        else
        {
            call.Result.Array((int)given);
        }

        IEnumerable<long> indexes = count < 0 ? Any(size, given) : Different(_random, size, given, call.Meter);
        foreach (long index in indexes)
        {
            write(call, collection, index, _withValues);
            call.CountWork(1);
            if (call.HasLongResult)
            {
                return call.RefuseLength();
            }
        }

        return ApplyStatus.Applied;
    }

    /// <summary>So many different indexes below a size, in rising order.</summary>
    public static IEnumerable<long> Different(SeededRandom random, long size, long count, WorkMeter meter)
    {
        // Those that are left out where they are fewer (Floyd 1987). A bit for each index is worth it unless few are chosen.
        bool leavesOut = count > size / 2;
        SortedSet<long>? few = count < size / MaxBitsOfEach ? [] : null;
        ulong[] bits = few is null ? new ulong[(size + 63) / 64] : [];
        for (long last = size - (leavesOut ? size - count : count); last < size; last++)
        {
            meter.Add(few is null ? 2 : WorkMeter.TreeSteps);
            if (!Choose((long)(random.NextUInt64() % (ulong)(last + 1))))
            {
                Choose(last);
            }
        }

        return few ?? Indexes(bits, size, leavesOut ? ulong.MaxValue : 0);

        bool Choose(long index)
        {
            if (few is not null)
            {
                return few.Add(index);
            }

            ulong before = bits[index / 64];
            return (bits[index / 64] |= 1UL << (int)(index % 64)) != before;
        }
    }

    private static IEnumerable<long> Indexes(ulong[] bits, long size, ulong flipped)
    {
        for (long word = 0; word < bits.Length; word++)
        {
            for (ulong left = bits[word] ^ flipped; left != 0; left &= left - 1)
            {
                if ((word * 64) + BitOperations.TrailingZeroCount(left) is var index && index < size)
                {
                    yield return index;
                }
            }
        }
    }

    private long Next(long size) => (long)(_random.NextUInt64() % (ulong)size);

    private IEnumerable<long> Any(long size, long count)
    {
        for (long i = 0; i < count; i++)
        {
            yield return Next(size);
        }
    }
}
