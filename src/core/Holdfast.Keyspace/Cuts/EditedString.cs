using System.Runtime.InteropServices;
using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <summary>
/// A cut's version of a string that is too long to copy: the current string, and the bytes that were overwritten since the cut. It is valid
/// until the key is replaced or removed.
/// </summary>
internal sealed class EditedString(RecordTable table, Slot slot, byte[] key, int length)
{
    private const int WordBytes = sizeof(ulong);

    /// <summary>An entry of the dictionary, with some of its spare capacity.</summary>
    private const int BytesPerWord = 32;

    private readonly Dictionary<int, ulong> _words = [];

    public int Length => length;

    public long MemoryBytes => (long)_words.Count * BytesPerWord;

    /// <summary>The key's record. An edit may move it in memory.</summary>
    public Record Current
    {
        get
        {
            Record record = table.Find(slot, key);
            Invariant.Require(!record.IsNone, "a cut is lost before its edited string is removed");
            return record;
        }
    }

    /// <summary>Saves a range of the current value before it is overwritten. False if that takes more than the free bytes.</summary>
    public bool TrySave(ReadOnlySpan<byte> value, int offset, int count, long freeBytes)
    {
        for (int at = offset - (offset % WordBytes); at < Math.Min(offset + count, length); at += WordBytes)
        {
            ulong word = 0;
            value[at..Math.Min(at + WordBytes, length)].CopyTo(MemoryMarshal.AsBytes(new Span<ulong>(ref word)));
            if (_words.TryAdd(at, word) && (freeBytes -= BytesPerWord) < 0)
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>Fills a span with the bytes that the string had at the cut, from an offset on.</summary>
    public void CopyTo(int offset, Span<byte> output)
    {
        Current.Value.Slice(offset, output.Length).CopyTo(output);
        int end = offset + output.Length;
        for (int at = offset - (offset % WordBytes); at < end && _words.Count > 0; at += WordBytes)
        {
            if (_words.TryGetValue(at, out ulong word))
            {
                int from = Math.Max(at, offset);
                Span<byte> saved = MemoryMarshal.AsBytes(new Span<ulong>(ref word));
                saved[(from - at)..Math.Min(WordBytes, end - at)].CopyTo(output[(from - offset)..]);
            }
        }
    }
}
