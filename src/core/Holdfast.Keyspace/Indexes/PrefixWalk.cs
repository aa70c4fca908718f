namespace Holdfast.Keyspace;

/// <summary>Visits the records under some prefixes in bounded steps, while the table changes.</summary>
internal sealed class PrefixWalk(byte[][] prefixes)
{
    private int _prefix;
    private byte[]? _nextKey;

    public bool IsDone => _prefix == prefixes.Length;

    public long Visited { get; private set; }

    /// <summary>Visits records until a visit returns false, or the current prefix ends. A visit must not change the table.</summary>
    public void Continue(RecordTable table, Func<Record, bool> visit)
    {
        TreeCursor cursor = table.Seek(_nextKey ?? prefixes[_prefix], exclusive: false);
        for (bool continues = true; cursor.Current is { IsNone: false } record && record.Key.StartsWith(prefixes[_prefix]);)
        {
            if (!continues)
            {
                _nextKey = record.Key.ToArray();
                return;
            }

            continues = visit(record);
            Visited++;
            cursor.MoveNext();
        }

        (_prefix, _nextKey) = (_prefix + 1, null);
    }
}
