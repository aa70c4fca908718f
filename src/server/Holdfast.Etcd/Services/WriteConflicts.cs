using System.Text;
using Holdfast.Api;

namespace Holdfast.Etcd;

/// <summary>Refuses a branch of a transaction that puts a key twice, or puts and deletes it. The rules are etcd's.</summary>
internal sealed class WriteConflicts
{
    // Keys are Latin-1 strings, whose ordinal order is that of their bytes.
    private readonly HashSet<string> _puts = new(StringComparer.Ordinal);

    // The deleted ranges: sorted, disjoint, and with exclusive ends.
    private readonly List<string> _starts = [];
    private readonly List<string> _ends = [];

    private WriteConflicts(IReadOnlyList<SpaceOperation> branch)
    {
        foreach (SpaceDelete delete in branch.OfType<SpaceDelete>())
        {
            // As in etcd, a deletion without an end counts as empty, so a transaction can replace all keys.
            string start = TextOf(delete.Keys.Key);
            AddDeleted(start, delete.Keys.IsSingle ? start + '\0' : TextOf(delete.Keys.End));
        }

        foreach (SpaceTxn nested in branch.OfType<SpaceTxn>())
        {
            // Only one of the two branches runs, so they don't conflict with each other.
            WriteConflicts success = new(nested.Success), failure = new(nested.Failure);
            foreach (string key in success._puts.Union(failure._puts, StringComparer.Ordinal))
            {
                AddPut(key);
            }

            foreach ((string start, string end) in success._starts.Zip(success._ends).Concat(failure._starts.Zip(failure._ends)))
            {
                AddDeleted(start, end);
            }
        }

        foreach (SpacePut put in branch.OfType<SpacePut>())
        {
            AddPut(TextOf(put.Key));
        }
    }

    public static void Check(IReadOnlyList<SpaceOperation> branch)
    {
        if (branch is not ([] or [not SpaceTxn]))
        {
            _ = new WriteConflicts(branch);
        }
    }

    private static string TextOf(ReadOnlyMemory<byte> key) => Encoding.Latin1.GetString(key.Span);

    /// <summary>How many of the sorted texts are at most a text.</summary>
    private static int CountUpTo(List<string> sorted, string text) =>
        sorted.BinarySearch(text, StringComparer.Ordinal) is var index && index >= 0 ? index + 1 : ~index;

    private void AddPut(string key)
    {
        if (!_puts.Add(key) || CountUpTo(_starts, key) > CountUpTo(_ends, key))
        {
            throw EtcdErrors.Of(SpaceError.DuplicateKey);
        }
    }

    private void AddDeleted(string start, string end)
    {
        if (string.CompareOrdinal(start, end) >= 0)
        {
            return;
        }

        int first = CountUpTo(_ends, start);
        int overlapping = CountUpTo(_starts, end) - first;
        if (overlapping > 0)
        {
            start = string.CompareOrdinal(_starts[first], start) < 0 ? _starts[first] : start;
            end = string.CompareOrdinal(_ends[first + overlapping - 1], end) > 0 ? _ends[first + overlapping - 1] : end;
            _starts.RemoveRange(first, overlapping);
            _ends.RemoveRange(first, overlapping);
        }

        _starts.Insert(first, start);
        _ends.Insert(first, end);
    }
}
