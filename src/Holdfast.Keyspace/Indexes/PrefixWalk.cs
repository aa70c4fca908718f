namespace Holdfast.Keyspace;

/// <summary>Visits the records under some prefixes in bounded steps, while the table changes.</summary>
internal sealed class PrefixWalk(byte[][] prefixes)
{
    public const int RecordsPerStep = 16;

    private int _prefix;
    private byte[]? _nextKey;

    public bool IsDone => _prefix == prefixes.Length;

    public long Visited { get; private set; }

    public void Step(RecordTable table, Action<Record> visit)
    {
        TreeCursor cursor = table.Seek(_nextKey ?? prefixes[_prefix], exclusive: false);
        for (int left = RecordsPerStep; cursor.Current is { IsNone: false } record && record.Key.StartsWith(prefixes[_prefix]); left--)
        {
            if (left == 0)
            {
                _nextKey = record.Key.ToArray();
                return;
            }

            visit(record);
            Visited++;
            cursor.MoveNext();
        }

        (_prefix, _nextKey) = (_prefix + 1, null);
    }
}
