using System.Buffers;
using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <summary>
/// Writes a keyspace as it was when the walk began, its history and sessions first, in bounded steps, while the keyspace goes on changing. Same thread
/// as its keyspace.
/// </summary>
/// <remarks>
/// Old records held back are at most the state at the beginning, each once; so are changes that the history lets go meanwhile. To
/// bound the records further the owner compares <see cref="PendingBytes"/> with its limit after each change, and steps the walk before
/// it applies more.
/// </remarks>
public sealed class SnapshotWalk : IDisposable
{
    private readonly RecordStore _store;
    private readonly SessionTable _sessionTable;
    private readonly StateWalk _sessions;
    private readonly StateWalk _keys;
    private readonly HistoryWalk _history;
    private readonly SnapshotBeginning _header;
    private SnapshotParts _writer;
    private bool _historyWritten;
    private bool _sessionsWritten;
    private bool _ended;

    internal SnapshotWalk(RecordStore store, SessionTable sessions)
    {
        (_store, _sessionTable) = (store, sessions);
        _keys = store.BeginWalk();
        _sessions = sessions.Walk = new StateWalk(sessions.State, sessions.Changes, SnapshotFormat.SessionRecordKind);
        _history = store.History.BeginWalk();
        _header = new SnapshotBeginning(store.Options.HashSeed, _keys.Beginning, store.Clock.TimeMs, store.FeatureLevel);
    }

    /// <summary>The revision that the snapshot shows.</summary>
    public Revision Revision => _header.Keys.Revision;

    /// <summary>The number of keys that the snapshot holds.</summary>
    public long Count => _header.Keys.Count;

    /// <summary>The bytes of records held only because they wait to be written.</summary>
    public long PendingBytes => _keys.PendingBytes + _sessions.PendingBytes;

    /// <summary>Whether the footer was written.</summary>
    public bool IsDone { get; private set; }

    /// <summary>
    /// Writes at most <paramref name="maxBytes"/> more and what is needed to make progress, the size of a key; returns whether the
    /// snapshot is complete.
    /// </summary>
    public bool Step(int maxBytes, IBufferWriter<byte> output)
    {
        Invariant.Require(!_ended || IsDone, "a disposed walk takes no more steps");
        Invariant.Require(maxBytes > 0, "a step may write something");
        if (IsDone)
        {
            return true;
        }

        long budget = maxBytes;
        if (!_writer.HasBegun)
        {
            budget -= _writer.WriteHeader(_header, output);
            budget -= _writer.WriteHistoryHead(_history.Beginning, output);
            budget -= _writer.WriteSessionsHead(_sessions.Beginning, output);
        }

        _historyWritten = _historyWritten || _history.Step(ref budget, ref _writer, output);
        _sessionsWritten = _historyWritten && (_sessionsWritten || _sessions.Step(ref budget, ref _writer, output));
        if (_sessionsWritten && _keys.Step(ref budget, ref _writer, output))
        {
            _writer.WriteFooter(_header.Keys.Count, output);
            IsDone = true;
            End();
        }

        return IsDone;
    }

    /// <summary>Ends the walk, finished or not; what it held back is freed by <see cref="KeyspaceState.Reclaim"/>.</summary>
    public void Dispose()
    {
        if (!_ended)
        {
            _keys.GiveUp();
            _sessions.GiveUp();
            End();
        }
    }

    /// <inheritdoc cref="KeyspaceState.SnapshotBytes"/>
    internal static long EstimateBytes(RecordTable keys, RecordTable sessions, ChangeHistory history) =>
        SnapshotFormat.FixedBytes + keys.LogicalBytes + sessions.LogicalBytes + history.Bytes
        + ((keys.Count + sessions.Count) * SnapshotFormat.RecordHeadSize) + (keys.Collections * SnapshotFormat.AddedByCollections)
        + (history.Count * (SnapshotFormat.ChangeHeadSize - Change.HeadSize));

    private void End()
    {
        _ended = true;
        _sessionTable.Walk = null;
        _store.EndWalk(_keys);
    }
}
