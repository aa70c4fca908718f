using System.Numerics;
using System.Runtime.Intrinsics;

namespace Holdfast.Keyspace;

/// <summary>
/// The table of LCS, with one bit for each pair of bytes. It is computed 64 pairs at a time (Hyyrö, "Bit-parallel LCS-length computation
/// revisited"). There is a row for each byte of the shorter string, so that padding wastes little.
/// </summary>
internal sealed class SubsequenceTable
{
    private const int WordBits = 64;

    private readonly ulong[] _grows;
    private readonly int _rowWords;
    private readonly bool _hasRowsOfFirst;

    public SubsequenceTable(ReadOnlySpan<byte> first, ReadOnlySpan<byte> second)
    {
        _hasRowsOfFirst = first.Length <= second.Length;
        ReadOnlySpan<byte> rows = _hasRowsOfFirst ? first : second;
        ReadOnlySpan<byte> columns = _hasRowsOfFirst ? second : first;
        _rowWords = rows.IsEmpty ? 0 : WordsFor(columns.Length);
        _grows = GC.AllocateUninitializedArray<ulong>(rows.Length * _rowWords);

        // A bit is set if its column doesn't lengthen the subsequence of the rows so far.
        ulong[] level = new ulong[_rowWords];
        Array.Fill(level, ulong.MaxValue);
        for (int row = 0; row < rows.Length; row++)
        {
            ulong carry = 0;
            for (int word = 0; word < level.Length; word++)
            {
                ulong before = level[word];
                ulong matches = before & FindMatches(columns[(word * WordBits)..], rows[row]);
                ulong sum = before + matches + carry;

                // A column produces a carry bit if this row lengthens the subsequence there.
                ulong carries = matches | (before & ~sum);
                carry = carries >> (WordBits - 1);
                level[word] = sum | (before & ~matches);
                _grows[(row * _rowWords) + word] = _hasRowsOfFirst ? ~level[word] : carries;
            }
        }

        Length = level.Sum(static word => BitOperations.PopCount(~word));
    }

    /// <summary>The length of the longest common subsequence.</summary>
    public int Length { get; }

    /// <summary>The memory that a table takes.</summary>
    public static long BytesFor(int firstLength, int secondLength) => Math.Min(firstLength, secondLength) is > 0 and int rows
        ? (rows + 1L) * WordsFor(Math.Max(firstLength, secondLength)) * sizeof(ulong)
        : 0;

    /// <summary>Whether the subsequence of the strings up to these indexes is shorter without that byte of the second string.</summary>
    public bool GrowsWithSecond(int first, int second)
    {
        (int row, int column) = _hasRowsOfFirst ? (first, second) : (second, first);
        return ((_grows[(row * _rowWords) + (column / WordBits)] >> (column % WordBits)) & 1) != 0;
    }

    private static int WordsFor(int bits) => (bits + WordBits - 1) / WordBits;

    // One bit for each of the first 64 bytes.
    private static ulong FindMatches(ReadOnlySpan<byte> text, byte wanted)
    {
        if (text.Length >= WordBits)
        {
            return Vector512.Equals(Vector512.Create(text), Vector512.Create(wanted)).ExtractMostSignificantBits();
        }

        ulong matches = 0;
        for (int i = 0; i < text.Length; i++)
        {
            matches |= (text[i] == wanted ? 1UL : 0) << i;
        }

        return matches;
    }
}
