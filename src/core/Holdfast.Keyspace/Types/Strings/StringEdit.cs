namespace Holdfast.Keyspace;

/// <summary>
/// Overwrites parts of a key's string for a function, as one change. A long string is changed in place and any other in a copy. The
/// function must not fail after its first write, and must call <see cref="Commit"/>.
/// </summary>
internal ref struct StringEdit
{
    private readonly CallScope _scope;
    private readonly CallKey _key;
    private readonly int _length;
    private readonly int _overwrittenBytes;
    private readonly Span<byte> _copy;

    // None if the edit works on the copy.
    private Record _record;
    private bool _isChanged;

    /// <summary>An edit that pads the string with zeros to a length, and overwrites about so many bytes.</summary>
    public StringEdit(CallScope scope, CallKey key, int length, int overwrittenBytes)
    {
        (_scope, _length, _overwrittenBytes) = (scope, length, overwrittenBytes);
        _key = key;
        Record record = scope.Find(key);
        ReadOnlySpan<byte> value = record.IsNone ? default : record.Value;
        int growth = length - value.Length;
        if (scope.Editor.CanOverwrite(record))
        {
            _record = record;
            scope.CountWork((long)overwrittenBytes + growth);
        }
        else
        {
            _copy = scope.Buffer(length);
            value.CopyTo(_copy);
            _copy[value.Length..].Clear();
        }

        if (growth > 0)
        {
            BeginChange();
        }
    }

    /// <summary>The padded string with all writes so far. It is valid until the next write.</summary>
    public readonly ReadOnlySpan<byte> Value => _record.IsNone ? _copy : _record.Value;

    /// <summary>Overwrites at least one byte. That is a change even if the bytes are the same.</summary>
    public void Write(int offset, scoped ReadOnlySpan<byte> bytes)
    {
        BeginChange();
        if (_record.IsNone)
        {
            bytes.CopyTo(_copy[offset..]);
        }
        else
        {
            _scope.Editor.Overwrite(_record, offset, bytes);
        }
    }

    /// <summary>Ends the edit. The key keeps its deadline, and its revision too if nothing was written or padded.</summary>
    public readonly void Commit()
    {
        if (_isChanged && _record.IsNone)
        {
            _scope.Put(_key, _copy, deadlineMs: null);
        }
        else if (_isChanged)
        {
            _scope.Editor.EndOverwrite(_record);
        }
    }

    private void BeginChange()
    {
        if (!_isChanged && !_record.IsNone)
        {
            _record = _scope.Editor.BeginOverwrite(_record, _length, _overwrittenBytes);
        }

        _isChanged = true;
    }
}
