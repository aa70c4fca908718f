using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <summary>Counts the bytes that each slot would take in a parcel, so that a plan can name the heavy slots without a scan.</summary>
internal sealed class SlotSizes
{
    /// <summary>Smaller slots move quickly on any node.</summary>
    private const long MinListedBytes = 64 << 10;

    private const int MaxListed = 32;
    private const int SlotsPerPage = 256;

    // A partition pays only for the ranges in which it has had keys.
    private readonly long[]?[] _pages = new long[Slot.Count / SlotsPerPage][];

    public void Add(Slot slot, long bytes) =>
        (_pages[slot.Value / SlotsPerPage] ??= new long[SlotsPerPage])[slot.Value % SlotsPerPage] += bytes;

    /// <inheritdoc cref="KeyspaceState.FindLargestSlots"/>
    public List<(Slot Slot, long Bytes)> FindLargest()
    {
        List<(Slot Slot, long Bytes)> largest = [];
        long smallBytes = MinListedBytes - 1;
        for (int page = 0; page < _pages.Length; page++)
        {
            ReadOnlySpan<long> rest = _pages[page];
            while (rest.IndexOfAnyExceptInRange(long.MinValue, smallBytes) is >= 0 and int found)
            {
                int rank = largest.Count;
                while (rank > 0 && largest[rank - 1].Bytes < rest[found])
                {
                    rank--;
                }

                largest.Insert(rank, (new Slot((ushort)(((page + 1) * SlotsPerPage) - rest.Length + found)), rest[found]));
                rest = rest[(found + 1)..];
                if (largest.Count > MaxListed)
                {
                    largest.RemoveAt(MaxListed);
                    smallBytes = largest[^1].Bytes;
                }
            }
        }

        return largest;
    }
}
