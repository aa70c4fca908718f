using System.Runtime.InteropServices;
using Holdfast.Primitives;

namespace Holdfast.Search;

/// <summary>Finds the parts of a long OR that a row may match by looking up the row's terms. Immutable.</summary>
internal sealed class TermLookup
{
    /// <summary>Fewer parts are tested one by one.</summary>
    public const int MinParts = 8;

    private const int TermSteps = 3;
    private const int None = -1;

    private readonly List<Clause> _parts;
    private readonly List<int> _partsWithoutTerms = [];

    // Each term has a chain of the parts that name it.
    private readonly Dictionary<byte[], int> _firstLinks = new(BytesComparer.Instance);
    private readonly List<(int Part, int Next)> _links = [];
    private byte[] _lowest = [byte.MaxValue];
    private byte[] _highest = [];

    private TermLookup(List<Clause> parts)
    {
        _parts = parts;
        List<byte[]> terms = [];
        for (int part = 0; part < parts.Count; part++, terms.Clear())
        {
            if (!parts[part].TryAddKeyTerms(terms))
            {
                _partsWithoutTerms.Add(part);
                continue;
            }

            foreach (byte[] term in terms)
            {
                Link(term, part);
            }
        }
    }

    /// <summary>Null if a lookup would save little.</summary>
    public static TermLookup? Of(List<Clause> parts) =>
        parts.Count >= MinParts && new TermLookup(parts) is var lookup && lookup._partsWithoutTerms.Count <= parts.Count / 2
            ? lookup
            : null;

    /// <summary>The parts that the current row may match, in their order.</summary>
    public List<Clause> CandidatesFor(QueryContext query)
    {
        IndexRow row = query.Row;
        (int start, int end) = (row.Seek(_lowest), Math.Min(row.Seek(_highest) + 1, row.TermCount));
        if (end - start > _parts.Count)
        {
            return _parts;
        }

        List<int> found = [.. _partsWithoutTerms];
        Dictionary<byte[], int>.AlternateLookup<ReadOnlySpan<byte>> firstLinks = _firstLinks.GetAlternateLookup<ReadOnlySpan<byte>>();
        for (int at = start; at < end; at++)
        {
            ReadOnlySpan<byte> term = row.TermAt(at);
            query.Host.Meter(TermSteps + (term.Length / IndexLayout.BytesPerStep));
            for (int link = firstLinks.TryGetValue(term, out int first) ? first : None; link != None; link = _links[link].Next)
            {
                found.Add(_links[link].Part);
            }
        }

        query.Host.Meter(TermSteps * (2L + found.Count));
        found.Sort();
        List<Clause> candidates = new(found.Count);
        for (int i = 0; i < found.Count; i++)
        {
            if (i == 0 || found[i] != found[i - 1])
            {
                candidates.Add(_parts[found[i]]);
            }
        }

        return candidates;
    }

    private void Link(byte[] term, int part)
    {
        ref int first = ref CollectionsMarshal.GetValueRefOrAddDefault(_firstLinks, term, out bool exists);
        _links.Add((part, exists ? first : None));
        first = _links.Count - 1;
        _lowest = term.AsSpan().SequenceCompareTo(_lowest) < 0 ? term : _lowest;
        _highest = term.AsSpan().SequenceCompareTo(_highest) > 0 ? term : _highest;
    }
}
