using System.Buffers;
using System.Globalization;
using System.Text;
using Holdfast.Api;
using Holdfast.Keyspace;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Transactions;

namespace Holdfast.Runtime.Data.Drafts.Copies;

/// <summary>
/// The steps that the collections and long strings of a scratch keyspace have taken since a revision, and the causes of all changes. They
/// are read from its history in one pass.
/// </summary>
/// <param name="workspace">The draft. Its scripts use this object one after the other.</param>
internal sealed class CollectionLogs(Workspace workspace) : IChangeVisitor
{
    // The next script reuses only this many logs of this size, so a round that waits for its commit holds little.
    private const int MaxSpareLogs = 16;
    private const int MaxSpareLogBytes = 4 << 10;

    private readonly Stack<KeyLog> _spare = new();
    private Dictionary<byte[], KeyLog> _logs = new(BytesComparer.Instance);
    private bool _commitsCopies;
    private List<CollectionCopy>? _copies;

    // The key that the next edit is a copy of.
    private ScriptKey? _source;

    /// <summary>Reads the changes of the running script, except those that only copied a key into the keyspace.</summary>
    /// <param name="commitsCopies">Whether the caller commits the result of <see cref="FindCopies"/> before all steps.</param>
    public CollectionLogs Read(bool commitsCopies = false)
    {
        Invariant.Require(_logs.Count == 0, "the changes of the last script were cleared");
        _commitsCopies = commitsCopies;
        CollectionLogs visitor = this;
        var query = new ChangeQuery { After = workspace.ScriptStart, WithEvents = true };
        ChangesResult result = workspace.State!.ReadChanges(query, ref visitor);
        Invariant.Require(!result.HasGap && !result.More, "a scratch keyspace keeps all its changes");
        return this;
    }

    /// <summary>Forgets what was read. The steps and causes that it has returned become invalid.</summary>
    public void Clear()
    {
        (_copies, _source) = (null, null);
        if (_logs.Count > MaxSpareLogs)
        {
            _logs = new(BytesComparer.Instance);
            return;
        }

        foreach (KeyLog log in _logs.Values)
        {
            if (log.Steps.Capacity + log.Causes.Capacity <= MaxSpareLogBytes)
            {
                log.Reset();
                _spare.Push(log);
            }
        }

        _logs.Clear();
    }

    /// <summary>Whether a key was changed at all, even if it is as absent now as it was before.</summary>
    public bool Contains(byte[] key) => _logs.ContainsKey(key);

    /// <summary>The copies that give keys the values on which their steps build, in the script's order; null if there are none.</summary>
    public List<CollectionCopy>? FindCopies()
    {
        if (_copies is null)
        {
            return null;
        }

        foreach (KeyLog log in _logs.Values.Where(static log => log.LastCopy is not null))
        {
            for (CollectionCopy? copy = log.IsUntold ? null : log.LastCopy; copy is { IsNeeded: false }; copy = copy.Previous)
            {
                copy.IsNeeded = true;
            }
        }

        return _copies.FindAll(static copy => copy.IsNeeded) is { Count: > 0 } needed ? needed : null;
    }

    /// <summary>The steps of a changed collection, or those that build it if some are missing; null if those exceed a size.</summary>
    public ReadOnlyMemory<byte>? Of(byte[] key, ValueView now, int maxBytes)
    {
        KeyLog log = _logs[key];
        ReadOnlyMemory<byte>? steps = log.IsUntold ? default(ReadOnlyMemory<byte>?) : log.Steps.WrittenMemory;

        // After very many steps, the collection may be smaller than they are.
        if (steps is { Length: var length } && (length <= Limits.MaxSmallBatchBytes || now.Bytes >= length / 2))
        {
            return steps;
        }

        var whole = new ArrayBufferWriter<byte>();
        int expectedBytes = (int)Math.Min(now.Bytes + (now.Elements * sizeof(ulong)), maxBytes);
        whole.Reserve(expectedBytes);
        bool fits = now.TryDescribe(maxBytes, whole, workspace.CountVisited);
        workspace.CountCopied(whole.WrittenCount);
        return fits ? whole.WrittenMemory : steps;
    }

    /// <summary>The calls of SETRANGE that make a changed string what it is; null if it was replaced, or if they exceed a size.</summary>
    /// <param name="key">The string's key.</param>
    /// <param name="maxBytes">The size.</param>
    /// <param name="hasNewDeadline">Whether its deadline was set or removed as well.</param>
    public List<byte[]>? OverwritesOf(byte[] key, int maxBytes, out bool hasNewDeadline)
    {
        KeyLog log = _logs[key];
        hasNewDeadline = log.HasNewDeadline;
        if (log.Steps.WrittenCount == 0)
        {
            return null;
        }

        List<byte[]> calls = [];
        for (var steps = new EditReader(log.Steps.WrittenSpan); steps.TryRead(out EditItem step);)
        {
            byte[] offset = Encoding.ASCII.GetBytes(step.Index.ToString(CultureInfo.InvariantCulture));
            calls.Add(KeyContent.Call(Function.SetRange, [key, offset, step.Value.ToArray()]));
            maxBytes -= new Request { Key = key, Value = calls[^1] }.EncodedBytes;
            if (step.Step != EditStep.Set || maxBytes < 0)
            {
                return null;
            }
        }

        return calls;
    }

    /// <summary>The call that gives a key's causes to the operations that store it. False if they have the same ones anyway.</summary>
    /// <param name="key">The key.</param>
    /// <param name="operations">How many operations follow the call.</param>
    /// <param name="write">The operation, if there is only one.</param>
    /// <param name="notify">The call.</param>
    public bool TryGetNotify(byte[] key, int operations, scoped in Request write, out Request notify)
    {
        ReadOnlySpan<byte> causes = _logs.TryGetValue(key, out KeyLog? log) ? log.Causes.WrittenSpan : default;
        ChangeCause own = write.Operation == Operation.Delete
            ? new(KeyEvent.Del)
            : new(KeyEvent.Set, write.Expiry.Kind == ExpiryKind.At ? KeyEvent.Expire : default);
        bool isOwn = write.Operation is Operation.Put or Operation.Delete && causes.Length == ChangeCause.Size
            && ChangeCause.Read(causes).After(PriorValue.SameType) == own;
        notify = causes.IsEmpty || isOwn ? default : NotifyCall.Of(key, causes, operations);
        return !notify.Value.IsEmpty;
    }

    /// <inheritdoc/>
    public void Visit(ChangeView change)
    {
        workspace.CountVisited();
        if (workspace.IsCopy(change.Revision))
        {
            return;
        }

        if (change.Kind == ChangeKind.Events && change.Value.IsEmpty)
        {
            _source = _commitsCopies ? workspace.Open(change.Key) : null;
            return;
        }

        Dictionary<byte[], KeyLog>.AlternateLookup<ReadOnlySpan<byte>> byKey = _logs.GetAlternateLookup<ReadOnlySpan<byte>>();
        if (!byKey.TryGetValue(change.Key, out KeyLog? log))
        {
            log = _spare.TryPop(out KeyLog? spare) ? spare : new KeyLog();
            _logs.Add(workspace.Find(change.Key)?.Name ?? change.Key.ToArray(), log);
            if (workspace.IsFlushed(change.Key))
            {
                // A partition tries the commit before it flushes, so the steps must replace the value that is still there.
                log.Remove();
            }
        }

        if (workspace.IsFlush(change.Revision))
        {
            log.Remove();
            return;
        }

        log.AddCauses(change);
        if (change.Kind != ChangeKind.Events && !TryAddCopy(log, change))
        {
            MakeRoom(log, change.Value.Length);
            log.AddSteps(change, workspace);
        }

        workspace.CountCopied(change.Value.Length);
    }

    // False if the change is no copy that the partition can repeat. Its own steps then build the collection.
    private bool TryAddCopy(KeyLog log, ChangeView change)
    {
        if (_source is not { } source)
        {
            return false;
        }

        _source = null;
        ScriptKey destination = workspace.Open(change.Key);
        KeyLog original = _logs.GetValueOrDefault(source.Name) ?? new KeyLog();
        bool isInPartition = original.LastCopy is not null
            || (!original.IsReplaced && source.Committed != Revision.None && source.Remote is null);

        // If the first event overwrites the key, the partition looks up what it overwrote, and must not find the copy.
        bool isOverwritten = log.Causes.WrittenCount > 0 && ChangeCause.Read(log.Causes.WrittenSpan).First.Overwrites();
        if (!isInPartition || isOverwritten || source.Partition != destination.Partition || destination.Remote is { HasWritten: true }
            || original.IsUntold || original.Steps.WrittenCount > change.Value.Length)
        {
            return false;
        }

        var copy = new CollectionCopy(source, destination, original.LastCopy);
        (_copies ??= []).Add(copy);
        log.StartFrom(copy, original, new EditReader(change.Value).Type);
        return true;
    }

    // A large buffer that grew by itself would double its size.
    private static void MakeRoom(KeyLog log, int bytes)
    {
        int written = log.Steps.WrittenCount;
        if (written + bytes >= LargeCopies.MinBytes && log.Steps.FreeCapacity < bytes)
        {
            var larger = new ArrayBufferWriter<byte>();
            larger.Reserve(written + Math.Max(written / 2, bytes + 1));
            larger.Append(log.Steps.WrittenSpan);
            log.Steps = larger;
        }
    }

    private sealed class KeyLog
    {
        private const int StepsPerVisit = 16;

        private bool _wasRemoved;

        public ArrayBufferWriter<byte> Steps { get; set; } = new();

        /// <summary>A list of <see cref="ChangeCause"/>.</summary>
        public ArrayBufferWriter<byte> Causes { get; } = new(4 * ChangeCause.Size);

        /// <summary>Whether more was done than the steps say.</summary>
        public bool IsUntold { get; set; }

        /// <summary>Whether the key has lost the value that it had when the script started.</summary>
        public bool IsReplaced { get; private set; }

        /// <summary>The copy that the steps build on, if any.</summary>
        public CollectionCopy? LastCopy { get; private set; }

        /// <summary>Whether a change had no steps, and so changed only the deadline.</summary>
        public bool HasNewDeadline { get; private set; }

        /// <summary>Makes it like a new one.</summary>
        public void Reset()
        {
            Steps.ResetWrittenCount();
            Causes.ResetWrittenCount();
            (_wasRemoved, IsUntold, IsReplaced, LastCopy, HasNewDeadline) = (false, false, false, null, false);
        }

        /// <summary>Forgets the steps so far, because the value is gone.</summary>
        public void Remove()
        {
            Steps.ResetWrittenCount();
            (_wasRemoved, IsUntold, IsReplaced, LastCopy) = (true, false, true, null);
        }

        /// <summary>The key gets the value of another one. The copy is made before all edits, so it needs that key's steps too.</summary>
        public void StartFrom(CollectionCopy copy, KeyLog original, KeyType type)
        {
            Remove();
            (_wasRemoved, LastCopy) = (false, copy);
            EditLog.Begin(type, Steps);
            Steps.Append(original.Steps.WrittenCount == 0 ? default : original.Steps.WrittenSpan[1..]);
        }

        public void AddCauses(ChangeView change)
        {
            if (change.Kind == ChangeKind.Events)
            {
                Causes.Write(change.Value);
            }
            else if (change.Cause != default)
            {
                change.Cause.Write(Causes.GetSpan(ChangeCause.Size));
                Causes.Advance(ChangeCause.Size);
            }
        }

        public void AddSteps(ChangeView change, Workspace workspace)
        {
            if (change.Kind != ChangeKind.Edit)
            {
                Remove();
                return;
            }

            var reader = new EditReader(change.Value);
            bool isNew = reader.TryRead(out EditItem first) && first.Step == EditStep.Clear;
            if (isNew)
            {
                Remove();
            }

            if (Steps.WrittenCount == 0)
            {
                EditLog.Begin(reader.Type, Steps);
            }

            IsUntold |= first.Step == EditStep.Untold;
            for (int read = 1; reader.TryRead(out EditItem item); read++)
            {
                IsUntold |= item.Step == EditStep.Untold;
                if (read % StepsPerVisit == 0)
                {
                    workspace.CountVisited();
                }
            }

            if (_wasRemoved && !isNew)
            {
                EditLog.Add(new EditItem { Step = EditStep.Clear }, Steps);
            }

            _wasRemoved = false;
            HasNewDeadline |= change.Value.Length == 1;
            Steps.Append(change.Value[1..]);
        }
    }
}
