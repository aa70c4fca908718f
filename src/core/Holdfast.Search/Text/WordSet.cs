using Holdfast.Primitives;

namespace Holdfast.Search;

/// <summary>A fixed set of words. It rules out most other words by their length and first letter, without hashing them.</summary>
internal sealed class WordSet
{
    private const int Lengths = 32;

    private readonly ulong[] _firstLetters = new ulong[Lengths];
    private readonly HashSet<byte[]>.AlternateLookup<ReadOnlySpan<byte>> _words;

    public WordSet(IEnumerable<byte[]> words)
    {
        _words = new HashSet<byte[]>(words, BytesComparer.Instance).GetAlternateLookup<ReadOnlySpan<byte>>();
        foreach (byte[] word in _words.Set)
        {
            _firstLetters[word.Length % Lengths] |= BitOf(word);
        }
    }

    public bool Contains(ReadOnlySpan<byte> word) => (_firstLetters[word.Length % Lengths] & BitOf(word)) != 0 && _words.Contains(word);

    private static ulong BitOf(ReadOnlySpan<byte> word) => word.IsEmpty ? 1 : 1UL << word[0];
}
