using Holdfast.Api;
using Holdfast.Client;
using Holdfast.Redis;

namespace Holdfast.Transfer.Migrate.Changes;

/// <summary>The net effect of a series of changes on one key. Changes that a later one overwrote are dropped.</summary>
internal sealed class KeyDelta(byte[] key, uint partition)
{
    private readonly List<WatchEvent> _edits = [];
    private WatchEvent? _whole;

    /// <summary>Whether a change was part of a transaction.</summary>
    public bool IsInTransaction { get; private set; }

    /// <summary>The commands that write the key as it is after the changes; null unless it was read.</summary>
    public List<KeyCommand>? Replacement { get; set; }

    public byte[] Key => key;

    public uint Partition => partition;

    /// <summary>What the key has to hold for it, if anything: the type of a collection.</summary>
    public KeyType? Needs => Replacement is null && _whole is null && !BeginsAnew(_edits[0].Log.Span) ? _edits[0].Type : null;

    /// <summary>Adds the next change.</summary>
    public void Add(WatchEvent change)
    {
        IsInTransaction |= change.Transaction is not null;
        if (change.Kind != WatchEventKind.Edit)
        {
            _edits.Clear();
            _whole = change;
            return;
        }

        if (BeginsAnew(change.Log.Span))
        {
            _edits.Clear();
            _whole = null;
        }

        _edits.Add(change);
    }

    /// <summary>The commands that do the same; null when the changes don't say all that was done.</summary>
    /// <param name="count">How many elements the key has, if it <see cref="Needs"/> some.</param>
    /// <param name="target">What the copy supports.</param>
    public List<KeyCommand>? ToCommands(long count, TargetFeatures target)
    {
        if (Replacement is not null)
        {
            return Replacement;
        }

        var commands = new KeyCommands(key, target) { Count = count };
        if (_whole is { Kind: WatchEventKind.Put })
        {
            commands.Put(_whole.Value);
            if (_whole.DeadlineMs > 0)
            {
                commands.ExpireAt(_whole.DeadlineMs);
            }
        }
        else if (_whole is not null)
        {
            commands.Delete();
        }

        foreach (WatchEvent edit in _edits)
        {
            if (!commands.TryEdit(edit.Log.Span))
            {
                return null;
            }
        }

        if (_edits.Count > 0)
        {
            commands.ExpireAt(_edits[^1].DeadlineMs);
        }

        return commands.Take();
    }

    private static bool BeginsAnew(ReadOnlySpan<byte> log) => new EditReader(log).TryRead(out EditItem first) && first.Step == EditStep.Clear;
}
