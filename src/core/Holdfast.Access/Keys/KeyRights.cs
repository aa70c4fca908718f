using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Access;

/// <summary>Which keys a user may access, and for what. One pattern must allow all that a command does with a key, as in Redis. Immutable.</summary>
public sealed class KeyRights
{
    private readonly KeyPattern[] _patterns;
    private KeyRights?[]? _inDatabases;

    private KeyRights(KeyPattern[] patterns) => _patterns = patterns;

    /// <summary>No key.</summary>
    public static KeyRights None { get; } = new([]);

    /// <summary>Every key.</summary>
    public static KeyRights All { get; } = new([KeyPattern.All]);

    /// <summary>Whether every key is allowed for everything.</summary>
    public bool AllowsAll => _patterns is [{ IsPrefix: true, Access: KeyAccess.Both, Prefix.IsEmpty: true }];

    /// <summary>How many patterns there are.</summary>
    public int Count => _patterns.Length;

    /// <summary>Whether a key may be used so.</summary>
    public bool Allows(ReadOnlySpan<byte> key, KeyAccess access)
    {
        foreach (KeyPattern pattern in _patterns)
        {
            if ((pattern.Access & access) == access && pattern.Matches(key))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Whether all keys of a range may be used so. An empty start or end is the first or last of all keys.</summary>
    public bool AllowsRange(ReadOnlySpan<byte> start, ReadOnlySpan<byte> end, KeyAccess access)
    {
        foreach (KeyPattern pattern in _patterns)
        {
            if ((pattern.Access & access) == access && pattern.Covers(start, end))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Whether some pattern may allow this access to a key that starts with a prefix.</summary>
    public bool MayAllowUnder(byte[] prefix, KeyAccess access) => Array.Exists(_patterns, pattern =>
        (pattern.Access & access) == access && (pattern.Prefix.StartsWith(prefix) || prefix.AsSpan().StartsWith(pattern.Prefix)));

    /// <summary>The part of a range outside of which no key may be read. An empty start or end is the first or last of all keys.</summary>
    /// <returns>False when no key of it may be read.</returns>
    public bool TryNarrow(ref ReadOnlySpan<byte> start, ref ReadOnlySpan<byte> end)
    {
        ReadOnlySpan<byte> first = default;
        ReadOnlySpan<byte> last = default;
        bool isFirst = true;
        foreach (KeyPattern pattern in _patterns)
        {
            if ((pattern.Access & KeyAccess.Read) == KeyAccess.None)
            {
                continue;
            }

            ReadOnlySpan<byte> ends = KeyRange.EndOfPrefix(pattern.Prefix);
            first = isFirst || pattern.Prefix.SequenceCompareTo(first) < 0 ? pattern.Prefix : first;
            last = isFirst || (!last.IsEmpty && (ends.IsEmpty || ends.SequenceCompareTo(last) > 0)) ? ends : last;
            isFirst = false;
        }

        start = first.SequenceCompareTo(start) > 0 ? first : start;
        end = end.IsEmpty || (!last.IsEmpty && last.SequenceCompareTo(end) < 0) ? last : end;
        return !isFirst && (end.IsEmpty || start.SequenceCompareTo(end) < 0);
    }

    /// <summary>The patterns of the keys that may be read.</summary>
    public IEnumerable<KeyPattern> Readable => _patterns.Where(static pattern => (pattern.Access & KeyAccess.Read) != KeyAccess.None);

    /// <summary>Whether all keys that a count looks for may be read: those of its range, or of its patterns.</summary>
    public bool AllowsCount(ReadOnlySpan<byte> start, in CountedKeys counted)
    {
        if (AllowsRange(start, counted.End, KeyAccess.Read))
        {
            return true;
        }

        ArgumentReader patterns = counted.Patterns;
        while (patterns.Left > 0)
        {
            if (!IsReadable(patterns.Next()))
            {
                return false;
            }
        }

        return counted.PatternCount > 0;
    }

    /// <summary>These rights and those of one more pattern. <c>~*</c> replaces the others, except those for etcd keyspaces.</summary>
    public KeyRights With(KeyPattern pattern) => new(pattern is { IsPrefix: true, Access: KeyAccess.Both, Prefix.IsEmpty: true }
        ? [pattern, .. Under(SpaceRules.CommonPrefix)._patterns]
        : [.. _patterns.Where(known => known.ToString() != pattern.ToString()), pattern]);

    /// <summary>The words that make these rights.</summary>
    public override string ToString() => string.Join(' ', _patterns.AsEnumerable());

    /// <summary>The keys that any of the patterns allows.</summary>
    internal static KeyRights Of(KeyPattern[] patterns) => new(patterns);

    /// <summary>Only the patterns that spell out a prefix.</summary>
    internal KeyRights Under(byte[] prefix) => new(Array.FindAll(_patterns, pattern => pattern.Prefix.StartsWith(prefix)));

    /// <summary>The keys that any of several rights allow.</summary>
    internal static KeyRights Union(KeyRights[] rights) => rights is [var only] ? only
        : Array.Find(rights, static one => one.AllowsAll) ?? new([.. rights.SelectMany(static one => one._patterns)]);

    /// <summary>These rights for the stored keys of a database. A pattern that begins with a wildcard also applies unchanged.</summary>
    internal KeyRights InDatabase(int database)
    {
        // Threads that race here compute equal results.
        KeyRights?[] known = _inDatabases ??= new KeyRights?[KeyDatabase.Count];
        return known[database] ??= new(
            [.. _patterns.Select(pattern => pattern.InDatabase(database)), .. _patterns.Where(static pattern => pattern.Prefix.IsEmpty)]);
    }

    private bool IsReadable(ReadOnlySpan<byte> pattern)
    {
        foreach (KeyPattern known in Readable)
        {
            if (known.Bytes.SequenceEqual(pattern))
            {
                return true;
            }
        }

        return false;
    }
}
