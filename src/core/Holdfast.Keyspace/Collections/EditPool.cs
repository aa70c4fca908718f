using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <summary>The collections that a function has open, and others to be used again.</summary>
internal sealed class EditPool
{
    private const int MaxSearched = 8;
    private const int MaxIdle = 16;

    private readonly List<CollectionEdit> _open = [];
    private readonly List<CollectionEdit> _idle = [];

    // For calls with many keys: the first so many open ones by their keys.
    private Dictionary<byte[], CollectionEdit>? _byKey;
    private int _indexed;

    /// <summary>Those that are open, in the order in which they were opened. Enumerating an interface would allocate.</summary>
    public List<CollectionEdit> Open => _open;

    /// <summary>The open one of a key, unless it is to replace what the key has.</summary>
    public CollectionEdit? Find(in CallKey key)
    {
        if (_open.Count > MaxSearched)
        {
            return FindIndexed(key.Key);
        }

        foreach (CollectionEdit edit in _open)
        {
            if (!edit.Replaces && edit.Slot == key.Slot && edit.Key.SequenceEqual(key.Key))
            {
                return edit;
            }
        }

        return null;
    }

    /// <summary>Opens one.</summary>
    public TEdit Take<TEdit>()
        where TEdit : CollectionEdit, new()
    {
        int index = _idle.FindLastIndex(static edit => edit.GetType() == typeof(TEdit));
        TEdit edit = index < 0 ? new TEdit() : (TEdit)_idle[index];
        if (index >= 0)
        {
            _idle.RemoveAt(index);
        }

        _open.Add(edit);
        return edit;
    }

    /// <summary>Closes all.</summary>
    public void Close()
    {
        _idle.AddRange(_open);
        _idle.RemoveRange(0, Math.Max(0, _idle.Count - MaxIdle));
        _open.Clear();
        (_byKey, _indexed) = (null, 0);
    }

    private CollectionEdit? FindIndexed(ReadOnlySpan<byte> key)
    {
        var byKey = (_byKey ??= new(BytesComparer.Instance)).GetAlternateLookup<ReadOnlySpan<byte>>();
        for (; _indexed < _open.Count; _indexed++)
        {
            if (_open[_indexed] is { Replaces: false } edit)
            {
                byKey[edit.Key] = edit;
            }
        }

        return byKey.TryGetValue(key, out CollectionEdit? found) ? found : null;
    }
}
