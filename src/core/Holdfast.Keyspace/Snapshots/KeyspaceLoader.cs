using System.Buffers.Binary;
using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <summary>Builds a keyspace from a snapshot that comes in chunks, split anywhere. One thread calls it.</summary>
public sealed class KeyspaceLoader : IDisposable
{
    private readonly KeyspaceArena _arena;
    private readonly KeyspaceOptions _options;
    private readonly byte[] _part = new byte[KeyspaceOptions.MaxKeyBytesLimit];
    private readonly RecordTable _keys;
    private readonly RecordTable _sessionRecords;
    private readonly ChangeHistory _history;
    private readonly HistoryLoader _changes;
    private readonly RecordLoader _keyLoader;
    private readonly RecordLoader _sessionLoader;
    private readonly LoadWorkers? _workers;
    private ParallelKeyLoader? _parallel;
    private SessionTable? _sessions;
    private bool _isOwner = true;

    // What is being read: a part of a known size that is gathered whole, or a value, which goes straight into its record.
    private Stage _stage = Stage.Header;
    private int _partSize = SnapshotFormat.HeaderSize;
    private int _partRead;
    private uint _crc;
    private SnapshotBeginning _header;
    private SnapshotSums _sessionsHead;

    // Of the record being read: what it belongs to.
    private bool _ofSessions;
    private SnapshotRecordHead _head;
    private SnapshotChangeHead _changeHead;

    /// <summary>A loader into an empty keyspace of its own. With workers, large chunks are loaded on several threads.</summary>
    public KeyspaceLoader(KeyspaceArena arena, KeyspaceOptions options, LoadWorkers? workers = null)
    {
        options.Validate();
        _arena = arena;
        _options = options;
        _history = new ChangeHistory(arena, options);
        _changes = new HistoryLoader(_history, options.MaxHistoryBytes);
        _keys = new RecordTable(arena, options.Hasher, _history.Chains);
        _sessionRecords = new RecordTable(arena, options.Hasher, ofSessions: true);
        _keyLoader = new RecordLoader(options.Hasher, _keys.Records);
        _sessionLoader = new RecordLoader(options.Hasher, _sessionRecords.Records);
        _workers = workers;
    }

    private enum Stage
    {
        Header,
        Kind,
        SessionsHead,
        HistoryHead,
        ChangeHead,
        ChangeKey,
        ChangeValue,
        DeltaHead,
        RecordHead,
        Key,
        Value,
        Footer,
        Done,
        Failed,
    }

    /// <summary>Whether the footer was read and all was found to match.</summary>
    public bool IsComplete => _stage == Stage.Done;

    /// <summary>Before the first bytes: see <see cref="KeyspaceState.PostponeOrder"/>.</summary>
    public void PostponeOrder() => _keys.PostponeOrder(_workers);

    /// <summary>Takes the next bytes.</summary>
    /// <exception cref="SnapshotFormatException">They don't go on as a snapshot does. The loader can only be disposed.</exception>
    public void Feed(ReadOnlySpan<byte> chunk)
    {
        Invariant.Require(_stage != Stage.Failed && _isOwner, "a loader is not fed once it failed or was disposed");
        Stage reached = _stage;
        _stage = Stage.Failed;
        while (!chunk.IsEmpty)
        {
            SnapshotFormatException.Require(reached != Stage.Done, "it has extra data after its end");
            chunk = reached switch
            {
                Stage.Value => FeedValue(chunk, ref reached),
                Stage.ChangeValue => FeedChangeValue(chunk, ref reached),
                Stage.Kind when _workers is { } workers => FeedKeys(workers, chunk, ref reached),
                _ => FeedPart(chunk, ref reached),
            };
        }

        _stage = reached;
    }

    /// <summary>Hands over the keyspace.</summary>
    /// <exception cref="SnapshotFormatException">The snapshot is not complete.</exception>
    public KeyspaceState Complete()
    {
        SnapshotFormatException.Require(IsComplete, "it is truncated");
        Invariant.Require(_isOwner, "a loader hands its keyspace over once");
        _isOwner = false;
        return new KeyspaceState(_arena, _options, _keys, _history, _options.Bugs.LosesSessionsInSnapshots ? Lose() : Sessions, _header.TimeMs)
        {
            FeatureLevel = _header.FeatureLevel,
        };
    }

    private SessionTable Lose()
    {
        long budget = long.MaxValue;
        _sessionRecords.Heap.Release(ref budget);
        return new SessionTable(new RecordTable(_arena, _options.Hasher, ofSessions: true), Revision.None);
    }

    /// <summary>Frees what was built and not handed over.</summary>
    public void Dispose()
    {
        long budget = long.MaxValue;
        if (_isOwner)
        {
            EndParallel();
            _keys.Heap.Release(ref budget);
            _sessionRecords.Heap.Release(ref budget);
            _history.Dispose();
            _isOwner = false;
        }
    }

    private ReadOnlySpan<byte> FeedPart(ReadOnlySpan<byte> chunk, scoped ref Stage stage)
    {
        int taken = Math.Min(chunk.Length, _partSize - _partRead);
        chunk[..taken].CopyTo(_part.AsSpan(_partRead));
        _partRead += taken;
        if (_partRead == _partSize)
        {
            stage = EndPart(stage, _part.AsSpan(0, _partSize));
        }

        return chunk[taken..];
    }

    private Stage EndPart(Stage stage, ReadOnlySpan<byte> part)
    {
        switch (stage)
        {
            case Stage.Header:
                _crc = Crc32C.Compute(part, _crc);
                ReadHeader(part);
                return BeginPart(Stage.Kind, 1);
            case Stage.Kind:
                return ReadKind(part[0]);
            case Stage.SessionsHead:
                _crc = Crc32C.Compute(part, _crc);
                ReadSessionsHead(part);
                return BeginPart(Stage.Kind, 1);
            case Stage.HistoryHead:
                _crc = Crc32C.Compute(part, _crc);
                _changes.ReadHead(SnapshotFormat.ReadHistoryHead(part), _header.Keys.Revision);
                return BeginPart(Stage.Kind, 1);
            case Stage.ChangeHead:
                _crc = Crc32C.Compute(part, _crc);
                return ReadChangeHead(part);
            case Stage.ChangeKey:
                _crc = Crc32C.Compute(part, _crc);
                return BeginChange(part);
            case Stage.DeltaHead:
                _crc = Crc32C.Compute(part, _crc);
                _changes.BeginDelta(SnapshotFormat.ReadDeltaHead(part));
                return Stage.ChangeValue;
            case Stage.RecordHead:
                _crc = Crc32C.Compute(part, _crc);
                ReadRecordHead(part);
                return BeginPart(Stage.Key, _head.KeyLength);
            case Stage.Key:
                _crc = Crc32C.Compute(part, _crc);
                return BeginRecord(part);
            case Stage.Footer:
                ReadFooter(part);
                return Stage.Done;
            default:
                throw Invariant.Unreachable("a part is read in a stage that has parts");
        }
    }

    private Stage BeginPart(Stage stage, int size, int read = 0)
    {
        _partSize = size;
        _partRead = read;
        return stage;
    }

    private void ReadHeader(ReadOnlySpan<byte> part)
    {
        _header = SnapshotFormat.ReadHeader(part);
        SnapshotFormatException.Require(_header.HashSeed == _options.HashSeed, "it belongs to a cluster with a different hash seed");
    }

    // The kind stays the first byte of the part that it begins.
    private Stage ReadKind(byte kind) => kind switch
    {
        _ when RecordLoader.HeadSizeOf(kind, _header.Rules) is > 0 and int size => BeginPart(Stage.RecordHead, size, read: 1),
        SnapshotFormat.SessionRecordKind => BeginPart(Stage.RecordHead, SnapshotFormat.RecordHeadSize, read: 1),
        SnapshotFormat.SessionsHeadKind => BeginPart(Stage.SessionsHead, SnapshotFormat.SessionsHeadSize, read: 1),
        SnapshotFormat.HistoryHeadKind => BeginPart(Stage.HistoryHead, SnapshotFormat.HistoryHeadSize, read: 1),
        SnapshotFormat.ChangeItemKind => BeginPart(Stage.ChangeHead, SnapshotFormat.ChangeHeadSize, read: 1),
        SnapshotFormat.TransactionChangeKind when _header.Rules.NamesTransactions =>
            BeginPart(Stage.ChangeHead, SnapshotFormat.TransactionChangeHeadSize, read: 1),
        SnapshotFormat.DeltaKind when _header.Rules.HasStringDeltas =>
            BeginPart(Stage.DeltaHead, SnapshotFormat.DeltaHeadSize, read: 1),
        SnapshotFormat.FooterKind => BeginPart(Stage.Footer, SnapshotFormat.FooterSize, read: 1),
        SnapshotFormat.FormerSessionsHeadKind => throw SnapshotFormatException.Because(
            "it contains sessions in a pre-release format that this version can't read"),
        _ => throw SnapshotFormatException.Because($"it contains an item of kind {kind}, which this version does not support"),
    };

    private void ReadSessionsHead(ReadOnlySpan<byte> part)
    {
        _sessionsHead = SnapshotFormat.ReadSessionsHead(part);
        SnapshotFormatException.Require(
            _sessions is null && _sessionsHead.Revision != Revision.None, "its session header is duplicated or invalid");
        _sessions = new SessionTable(_sessionRecords, _sessionsHead.Revision);
    }

    private Stage ReadChangeHead(ReadOnlySpan<byte> part)
    {
        _changeHead = SnapshotFormat.ReadChangeHead(part);
        SnapshotFormatException.Require(
            _changeHead.KeyLength <= KeyspaceOptions.MaxKeyBytesLimit, "it contains a change with an invalid key length");
        SnapshotFormatException.Require(
            part[0] == SnapshotFormat.ChangeItemKind || !_changeHead.Transaction.IsNone,
                "it contains a change with an invalid transaction ID");
        return _changeHead.KeyLength == 0 ? BeginChange([]) : BeginPart(Stage.ChangeKey, _changeHead.KeyLength);
    }

    private Stage BeginChange(ReadOnlySpan<byte> key) =>
        _changes.Begin(_changeHead, key, _header) ? Stage.ChangeValue : BeginPart(Stage.Kind, 1);

    private ReadOnlySpan<byte> FeedChangeValue(ReadOnlySpan<byte> chunk, scoped ref Stage stage)
    {
        if (_changes.FeedValue(ref chunk, out ReadOnlySpan<byte> taken))
        {
            stage = BeginPart(Stage.Kind, 1);
        }

        _crc = Crc32C.Compute(taken, _crc);
        return chunk;
    }

    private void ReadRecordHead(ReadOnlySpan<byte> part)
    {
        _ofSessions = part[0] == SnapshotFormat.SessionRecordKind;
        _head = RecordLoader.ReadHead(part, Announced, State.LogicalBytes);
    }

    private Stage BeginRecord(ReadOnlySpan<byte> key)
    {
        Stage stage = Stage.Value;
        Records.Begin(_head, key);

        // An empty value is complete already.
        FeedValue([], ref stage);
        return stage;
    }

    private ReadOnlySpan<byte> FeedValue(ReadOnlySpan<byte> chunk, scoped ref Stage stage)
    {
        ReadOnlySpan<byte> rest = chunk;
        Record record = Records.Feed(ref rest);
        _crc = Crc32C.Compute(chunk[..^rest.Length], _crc);
        if (!record.IsNone)
        {
            Add(State.PlaceOf(record), record);
            stage = BeginPart(Stage.Kind, 1);
        }

        return rest;
    }

    private void Add(KeyPlace place, Record record)
    {
        if (_ofSessions)
        {
            SnapshotFormatException.RequireState(State.Find(place, record.Slot, record.Key).IsNone, "it contains a duplicate key");
            SnapshotFormatException.Require(SessionTable.IsWellFormed(record),
                "it contains a malformed session, result or idempotency key");
            Sessions.Load(place, record);
            return;
        }

        record.Sum = StateSum.Of(place.Hash, record);
        if (_parallel is null)
        {
            ParallelKeyLoader.Index(_keys, place, record);
        }
        else
        {
            _parallel.Add(place, record);
        }
    }

    /// <summary>Gives whole records of keys to the workers. Any other item takes the usual way.</summary>
    private ReadOnlySpan<byte> FeedKeys(LoadWorkers workers, ReadOnlySpan<byte> chunk, scoped ref Stage stage)
    {
        if (RecordLoader.HeadSizeOf(chunk[0], _header.Rules) > 0)
        {
            _parallel ??= new ParallelKeyLoader(_keys, _options.Hasher, _header, workers);
            if (_parallel.Feed(chunk, ref _crc) is > 0 and int size)
            {
                return chunk[size..];
            }
        }

        return FeedPart(chunk, ref stage);
    }

    private void EndParallel()
    {
        _parallel?.Join();
        _parallel = null;
    }

    private void ReadFooter(ReadOnlySpan<byte> part)
    {
        _parallel?.IndexLoaded();
        EndParallel();
        _crc = Crc32C.Compute(part[..SnapshotFormat.FooterCrcAt], _crc);
        SnapshotFormatException.Require(
            BinaryPrimitives.ReadUInt32LittleEndian(part[SnapshotFormat.FooterCrcAt..]) == _crc, "it is corrupt: the CRC does not match");
        SnapshotFormatException.Require(
            BinaryPrimitives.ReadInt64LittleEndian(part[1..]) == _keys.Count && _keys.Count == _header.Keys.Count, "some keys are missing");
        SnapshotFormatException.RequireState(
            SnapshotSums.Of(_keys, _header.Keys.Revision) == _header.Keys, "its keys do not match its header");
        SnapshotFormatException.RequireState(
            SnapshotSums.Of(_sessionRecords, _sessionsHead.Revision) == _sessionsHead, "its sessions do not match the session header");
        _changes.Complete(_keys, _header.Keys.Revision);
    }

    // Of the records being read: where they go, and what was said of them in advance.
    private RecordTable State => _ofSessions ? _sessionRecords : _keys;

    private RecordLoader Records => _ofSessions ? _sessionLoader : _keyLoader;

    private SnapshotSums Announced => _ofSessions ? _sessionsHead : _header.Keys;

    private SessionTable Sessions => _sessions ??= new SessionTable(_sessionRecords, Revision.None);
}
