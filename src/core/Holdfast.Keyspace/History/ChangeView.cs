using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <summary>One change as it stands in memory: valid while it is visited.</summary>
public readonly ref struct ChangeView
{
    private readonly Change _change;
    private readonly EarlierValues? _values;

    internal ChangeView(Change change, EarlierValues? values) => (_change, _values) = (change, values);

    /// <summary>What happened.</summary>
    public ChangeKind Kind => _change.Fields.Kind;

    /// <summary>
    /// The partition's revision that this change led to. Those deleted by one clear of an old log entry share one; all others have one
    /// of their own.
    /// </summary>
    public Revision Revision => _change.Revision;

    /// <summary>After a put: when the key expires, in ms of group time; else 0, as for never.</summary>
    public ulong DeadlineMs => _change.Fields.DeadlineMs;

    /// <summary>The group time at which it was applied.</summary>
    public ulong TimeMs => _change.Fields.TimeMs;

    /// <summary>The cause of the change; zero if that was not recorded.</summary>
    public ChangeCause Cause => _change.Fields.Cause;

    /// <summary>The key; empty for a flush.</summary>
    public ReadOnlySpan<byte> Key => _change.Key;

    /// <summary>After a put: the whole value; else empty. Each use may have to rebuild it.</summary>
    public ReadOnlySpan<byte> Value => _values is null ? default : _values.Of(_change);

    /// <summary>Whether the value was left out (<see cref="ChangeQuery.MaxStringBytes"/>).</summary>
    public bool LacksValue => _values is null;

    /// <summary>
    /// What it was changed with: that of a batch in this partition alone has the revision of its first change, and a zero in the place of the partition, which a
    /// keyspace doesn't know. None for a change that stood alone, and below level 5.
    /// </summary>
    public TransactionId Transaction => _change.Transaction;
}

/// <summary>Receives the changes of a <see cref="KeyspaceState.ReadChanges"/>. Must not change the keyspace.</summary>
public interface IChangeVisitor
{
    /// <summary>Takes the next change; what it keeps it must copy.</summary>
    void Visit(ChangeView change);
}
