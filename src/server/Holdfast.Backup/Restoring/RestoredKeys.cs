using System.Text;
using Holdfast.Api;
using Holdfast.Backup.Format;
using Holdfast.Primitives;

namespace Holdfast.Backup.Restoring;

/// <summary>Which keys are restored, and under what names. A key always stays in its database. Thread-safe.</summary>
internal sealed class RestoredKeys
{
    private readonly RestoreOptions _options;

    // Null for all databases.
    private readonly int? _database;
    private readonly ReadOnlyMemory<byte> _prefix;

    // For each selected database, what is stored before the original name of a restored key.
    private readonly byte[][] _destinations;

    public RestoredKeys(RestoreOptions options)
    {
        (_options, _database, _prefix) = (options, options.Database, options.Prefix);
        if (_database is null && !(_prefix.IsEmpty && options.Pattern.IsEmpty))
        {
            // As elsewhere in the HTTP API, a prefix may start with that of a database.
            _database = KeyDatabase.Of(_prefix.Span);
            _prefix = _prefix[KeyDatabase.Prefix(_database.Value).Length..];
        }

        IEnumerable<int> databases = _database is { } one ? [one] : Enumerable.Range(0, KeyDatabase.Count);
        _destinations = [.. databases.Select(database => (byte[])[.. KeyDatabase.Prefix(database), .. options.Into.Span])];
    }

    /// <summary>Whether all keys are restored, under their own names.</summary>
    public bool AreAll => HasKeys && !IsSelection && _options.Into.IsEmpty;

    /// <summary>Whether ordinary keys are restored at all.</summary>
    public bool HasKeys => _options.Space is null;

    /// <summary>Whether keys are selected by database, prefix or pattern.</summary>
    public bool IsSelection => _database is not null;

    /// <summary>Whether all of database 0 is restored in place. The indexes belong to that database, and its flush drops them.</summary>
    public bool HasIndexes => HasKeys && _database is null or 0 && _prefix.IsEmpty && _options.Pattern.IsEmpty && _options.Into.IsEmpty;

    /// <summary>Every key that <see cref="Covers"/> accepts is stored with one of these prefixes.</summary>
    public IEnumerable<byte[]> StoredPrefixes
    {
        get
        {
            ReadOnlySpan<byte> literal = GlobPattern.LiteralPrefix(_options.Pattern.Span);
            byte[] start = (literal.Length > _prefix.Length ? literal : _prefix.Span).ToArray();
            return AreAll ? [[]] : _destinations.Select(destination => (byte[])[.. destination, .. start]);
        }
    }

    /// <summary>The selection for people, such as <c>database 2, prefix 'a'</c>; null if there is none.</summary>
    public string? Describe() => _database is null ? null : string.Concat(
        FormattableString.Invariant($"database {_database}"),
        _prefix.IsEmpty ? "" : $", prefix '{Encoding.UTF8.GetString(_prefix.Span)}'",
        _options.Pattern.IsEmpty ? "" : $", pattern '{Encoding.UTF8.GetString(_options.Pattern.Span)}'");

    /// <summary>Whether a restored key could be stored under this name.</summary>
    public bool Covers(ReadOnlySpan<byte> key)
    {
        if (_options.Into.IsEmpty)
        {
            return Selects(key);
        }

        foreach (byte[] destination in _destinations)
        {
            if (key.StartsWith(destination) && Matches(key[destination.Length..]))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>The space that a change belongs to; null if it isn't restored, or the change is of an ordinary key.</summary>
    public SpaceName? SpaceOf(in ChangeItem change) =>
        change.IsOfSpace() && SpaceName.OfKey(change.Key) is { } space
        && ((AreAll && !_options.SkipsSpaces) || space.Equals(_options.Space))
            ? space
            : null;

    /// <summary>The name under which an ordinary key's change is restored; null when it isn't.</summary>
    /// <exception cref="Cluster.BackupRefusedException">It would be longer than a key may be.</exception>
    public byte[]? NameOf(in ChangeItem change)
    {
        ReadOnlySpan<byte> key = change.Key;
        if (!HasKeys || change.IsOfSpace() || !Selects(key))
        {
            return null;
        }

        if (_options.Into.IsEmpty)
        {
            // An earlier version may have stored a key whose name is now reserved. It can only be restored under another name.
            return SpaceName.IsReserved(key) ? null : key.ToArray();
        }

        byte[] name = [.. KeyDatabase.Prefix(KeyDatabase.Of(key)), .. _options.Into.Span, .. KeyDatabase.NameOf(key)];
        return name.Length <= Limits.MaxKeyBytes ? name : throw new Cluster.BackupRefusedException(new Fault(
            FaultCode.KeyTooLarge, Outcome.NotApplied,
            $"a key of {key.Length} bytes would be too long after adding the prefix '{Encoding.UTF8.GetString(_options.Into.Span)}'"));
    }

    private bool Selects(ReadOnlySpan<byte> key) =>
        _database is null || (KeyDatabase.Of(key) == _database && Matches(KeyDatabase.NameOf(key)));

    private bool Matches(ReadOnlySpan<byte> name) =>
        name.StartsWith(_prefix.Span) && (_options.Pattern.IsEmpty || GlobPattern.Matches(_options.Pattern.Span, name));
}
