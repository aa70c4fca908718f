using System.Globalization;

namespace Holdfast.Transfer.Replay;

/// <summary>
/// Keys that the source has and the cluster couldn't take. Later changes of such a key are skipped, because they would create it with a
/// part of its value. It stops being missing when the source deletes or replaces it.
/// </summary>
internal sealed class MissingKeys
{
    /// <summary>The text is written with each transaction, so it is bounded.</summary>
    private const int MaxTextLength = 32 * 1024;

    private readonly HashSet<SourceKey> _keys = [];

    public IReadOnlyCollection<SourceKey> All => _keys;

    /// <summary>Whether it has a key, as a cluster names it: with its database.</summary>
    public bool Contains(byte[] key) => _keys.Count > 0 && _keys.Contains(SourceKey.Of(key));

    /// <summary>Replaces the keys by those in the result of <see cref="ToText"/>.</summary>
    public void Load(string? text)
    {
        _keys.Clear();
        foreach (string[] key in (text ?? "").Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(key => key.Split(':')))
        {
            _keys.Add(new SourceKey(int.Parse(key[0], CultureInfo.InvariantCulture), Convert.FromBase64String(key[1])));
        }
    }

    /// <summary>As many of these keys and the others as fit into a record; null if there are none.</summary>
    public string? ToText(MissingKeys others)
    {
        int length = 0;
        return _keys.Count + others._keys.Count == 0 ? null : string.Join(
            ' ', _keys.Union(others._keys).Select(key => $"{key.Database}:{Convert.ToBase64String(key.Bytes)}")
                .TakeWhile(key => (length += key.Length) <= MaxTextLength));
    }

    /// <summary>Whether the result of <see cref="ToText"/> lacks some of the keys.</summary>
    public bool IsTruncated(string? text, MissingKeys others) =>
        text.AsSpan().Count(':') < _keys.Count + others._keys.Count(key => !_keys.Contains(key));

    /// <summary>Adds keys, except those that a cluster can never have.</summary>
    public void Add(params IEnumerable<SourceKey> keys) => _keys.UnionWith(keys.Where(key => key.Problem is null));

    /// <summary>Whether the result of a command depends on a missing key.</summary>
    public bool Affect(CommandKeys keys) => _keys.Count > 0 && keys.Inputs.Any(_keys.Contains);

    /// <summary>Updates the set for a command. Returns whether it depends on a missing key, so that its outputs are missing now.</summary>
    public bool Track(ReplayCommand command)
    {
        if (_keys.Count == 0)
        {
            return false;
        }

        if (command.IsFlush)
        {
            _keys.RemoveWhere(key => command.Name == "FLUSHALL" || key.Database == command.Database);
        }

        var keys = CommandKeys.Of(command);
        bool isAffected = Affect(keys);
        _keys.ExceptWith([.. keys.Removed, .. keys.Outputs]);
        Add(isAffected ? keys.Outputs : []);
        return isAffected;
    }
}
