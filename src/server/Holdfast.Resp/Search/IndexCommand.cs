using System.Buffers;
using System.Runtime.InteropServices;
using Holdfast.Access;
using Holdfast.Api;
using Holdfast.Buffers;
using Holdfast.Primitives;
using Holdfast.Resp.Protocol;
using Holdfast.Resp.Replies;
using Holdfast.Resp.Scripts;
using Holdfast.Search;

namespace Holdfast.Resp.Search;

/// <summary>A point at which a command waits: for its requests and its work, or for the steps of a subroutine.</summary>
internal readonly record struct Wait(IEnumerable<Wait>? Steps)
{
    public static Wait ForReplies => default;
}

/// <summary>
/// A search command, written as a sequence of steps. It starts with the catalog that its engine has cached. If that may be the cause of a
/// failure, it reads the catalog and starts again. It also starts again if slots have moved. Later commands of the connection wait for it.
/// </summary>
internal abstract class IndexCommand : PartitionedReply
{
    // When clients change the catalog concurrently, one succeeds in each attempt.
    private const int MaxAttempts = 512;
    private const int MaxUnchangedReads = 16;
    private const int MaxSnapshots = 8;
    private const int MaxInlineBytes = 512 << 10;

    private const string StoppedError = "ERR the query was stopped, because its client has left";

    // The memory of an argument besides its bytes.
    private const int BytesPerArgument = 32;

    // The engine holds a request both encoded and decoded.
    private const int RequestCopies = 2;

    private readonly Stack<IEnumerator<Wait>> _steps = new();

    // For each request in flight: what takes its result, and the partition if it searches keys.
    private readonly List<(Action<byte[]>? OnResult, PartitionId? Searched)> _handlers = [];
    private readonly ChunkedBuffer _reply = new();
    private readonly QueryInstant _instant;
    private readonly ScriptedSearch? _script;

    // Takes the replies of a round that has no results: probes or a broadcast.
    private ReplyAction? _onReply;
    private Reservation? _memory;
    private Reservation? _copies;
    private Exception? _workFailure;
    private bool _keepsResults;
    private bool _hasResult;
    private bool _isFresh;
    private bool _isOutdated;
    private bool _readsCatalog;
    private uint _refreshedVersion;
    private int _attempts;
    private int _unchangedReads;
    private int _snapshots;
    private volatile bool _isStopped;

    protected IndexCommand(RespSession session, byte[][] arguments)
        : this(session, arguments, session.Server.Gate is CopiesGate gate ? new ScriptedSearch(gate) : null)
    {
    }

    private IndexCommand(RespSession session, byte[][] arguments, ScriptedSearch? script)
        : base(script?.Layout ?? session.Layout)
    {
        (_script, _instant) = (script, new QueryInstant(session.Server.QuerySnapshots));
        (Session, Arguments, Number, IsWrite) = (session, arguments, session.NextNumber, session.Replies.Spec!.IsWrite);
        (Rights, Catalog, IsResp3) = (new IndexRights(session), session.Server.Indexes, session.Client.Resp3);
    }

    protected delegate void ReplyAction(in Reply reply);

    protected RespSession Session { get; }

    /// <summary>The arguments after the command's name.</summary>
    protected byte[][] Arguments { get; }

    protected IndexRights Rights { get; }

    protected IndexCatalog Catalog { get; private set; }

    /// <summary>The number of slots of each partition that has some. Requests and results are numbered in this order.</summary>
    protected int[] SlotCounts => [.. Layout.Owners.Select(owner => Layout.SlotsOf(owner).Count)];

    protected bool IsResp3 { get; }

    /// <summary>Writes the reply, also within <see cref="Compute"/>.</summary>
    protected RespWriter Writer => new(_reply, IsResp3);

    /// <summary>The size of the results that it holds.</summary>
    protected long GatheredBytes { get; private set; }

    /// <summary>Whether it must not start with a cached catalog.</summary>
    protected virtual bool ReadsCatalog => IsWrite;

    /// <summary>The snapshot that its requests read; none for the current state.</summary>
    protected TransactionId Cut => _instant.Cut;

    /// <summary>The level of the features that all nodes have.</summary>
    protected uint Level => Session.Server.Cluster.Latest.FeatureLevel?.Active ?? 0;

    // Identifies its requests at the leaders. All runs of a script must send the same requests.
    private long Tag => _script is null ? Session.Client.Id ^ (long)(Number << 52) : 0;

    public void Start()
    {
        _steps.Push((ReadsCatalog ? Refresh(expectsChange: false) : Run()).GetEnumerator());
        Continue(Session);
        if (Outstanding > 0)
        {
            Session.Gather(this, exclusive: true);
            Session.Replies.CountRequest(MemoryOf(Arguments));
            if (!IsWrite && _script is null)
            {
                Session.QueryWatch.Begin(this);
            }

            return;
        }

        Write(Session.Writer);
        ReleaseMemory();
    }

    /// <summary>Makes it fail soon, because its client has left.</summary>
    public void Stop()
    {
        _isStopped = true;
        Fail(StoppedError);
        foreach (PartitionId partition in Layout.Owners)
        {
            Session.Send(new Request { Operation = Operation.EndCut, Partition = partition, Argument = Tag, Id = RequestId.Unheard });
        }
    }

    /// <inheritdoc/>
    public override void Release(HeldReplies held)
    {
        Session.QueryWatch.End(this);
        _instant.Clear();
        ReleaseMemory();
    }

    /// <summary>The command. It fails by throwing a <see cref="SearchException"/>, and may be run again from its start.</summary>
    protected abstract IEnumerable<Wait> Run();

    /// <summary>Finds an index by its name or alias, and checks that the user may use all its keys.</summary>
    protected int Find(byte[] name, string errorIfMissing)
    {
        int index = Catalog.IndexOf(name);
        Rights.Require(index >= 0 ? Catalog.Entries[index] : throw new SearchException(errorIfMissing));
        return index;
    }

    /// <summary>Sends a write.</summary>
    protected void Send(Request request)
    {
        request.Id = Expect();
        Session.Send(request);
    }

    /// <summary>Sends a request that is not a search, and waits for its reply.</summary>
    protected Wait Exchange(Request request, ReplyAction onReply)
    {
        _onReply = onReply;
        Send(request);
        return Wait.ForReplies;
    }

    protected Wait SendToAll(IndexRequest request, Action<byte[]> onResult) =>
        SendToEach(_ => request, (_, result) => onResult(result));

    /// <summary>Sends each partition its request, if it has one, and waits for the results.</summary>
    protected Wait SendToEach(Func<int, IndexRequest?> requestOf, Action<int, byte[]> onResult) => new(SendInRounds(requestOf, onResult));

    /// <summary>Replaces the catalog in all partitions.</summary>
    protected Wait Store(IndexCatalog next)
    {
        // Nothing that was read depends on the layout, and an old one would fail.
        UpdateLayout(Session);
        if (!next.IsSmall && Level < FeatureLevels.LargeCatalogs)
        {
            throw new SearchException("ERR the cluster can have more indexes only when all nodes have been upgraded");
        }

        (SlotLayout layout, Func<byte[], Slot> slotOf) = Session.Server.Routes is { } routes
            ? (Layout, new Func<byte[], Slot>(key => new Slot((ushort)routes.SlotOf(key))))
            : (new SlotLayout(1), static _ => default);

        // If the catalog is unchanged after a failure, its copies may differ. Sending it whole repairs that.
        Send(Level >= FeatureLevels.LargeCatalogs && _unchangedReads == 0
            ? CatalogRequests.Change(Catalog, next, layout, slotOf)
            : CatalogRequests.Replace(Catalog, next, layout, slotOf));
        return Wait.ForReplies;
    }

    /// <summary>Runs work on about so many bytes. Much work runs on another thread, so it must not use the session.</summary>
    protected Wait Compute(long bytes, Action work)
    {
        if (bytes <= MaxInlineBytes || Session.Server.ComputeWorker is not { } worker)
        {
            work();
            return Wait.ForReplies;
        }

        _memory ??= new Reservation(Session.Server.Budget.Replies);
        Action resume = ExpectResumption();
        IRespOutput output = Session.Context.Output;
        if (!worker.TryRun(resume, () => RunGuarded(work), () => output.Post(resume)))
        {
            Outstanding--;
            Fail("TRYAGAIN not-applied: too many large queries are waiting");
        }

        return Wait.ForReplies;
    }

    /// <summary>Long work within <see cref="Compute"/> calls this often. It throws if the work must end.</summary>
    protected void CheckProgress()
    {
        _script?.AllowPause();
        if (_isStopped)
        {
            throw new SearchException(StoppedError);
        }
    }

    /// <summary>Counts memory against the node's budget until the command ends. Also allowed within <see cref="Compute"/>.</summary>
    protected void Reserve(long bytes)
    {
        BudgetShare share = Session.Server.Budget.Replies;
        _memory ??= new Reservation(share);

        // Results that have arrived can't wait for memory, so they may overdraw the share as other replies do.
        if (_memory.Bytes + bytes > share.LimitBytes || share.UsedBytes + bytes > share.HardLimitBytes)
        {
            throw new SearchException(_memory.Bytes + bytes > share.LimitBytes
                ? $"ERR {BufferBudget.DescribeTooLarge("the result of the query", share.LimitBytes)}"
                : "TRYAGAIN not-applied: the node's memory for replies is full");
        }

        _memory.Add(bytes);
    }

    /// <inheritdoc/>
    protected override SlotLayout LayoutOf(RespSession session) => _script?.Layout ?? session.Layout;

    /// <inheritdoc/>
    protected override bool IsResult(FaultCode fault) => fault == FaultCode.ConditionFailed;

    /// <inheritdoc/>
    protected override bool Take(RespSession session, int part, in Reply reply)
    {
        if (_onReply is not null)
        {
            _onReply(reply);
            return false;
        }

        (Action<byte[]>? onResult, PartitionId? searched) = _handlers[part];
        if (searched is { } partition)
        {
            _instant.OnResult(partition, reply);
        }

        _isOutdated |= !_instant.IsBroken
            && (reply.Fault != FaultCode.None || (onResult is not null && (reply.Flags & ReplyFlags.Found) == ReplyFlags.None));
        if (onResult is not null && !_isOutdated && !_instant.IsBroken && !HasMoved && !Failed)
        {
            TakeResult(reply.Payload, onResult);
        }

        return onResult is null && reply is { Fault: FaultCode.None, Number: > 0 };
    }

    /// <inheritdoc/>
    protected override void Continue(RespSession session)
    {
        while (Outstanding == 0 && !HasMoved && !Failed && _steps.Count > 0)
        {
            _handlers.Clear();
            _onReply = null;
            try
            {
                Advance();
            }
            catch (SearchException) when (!_isFresh)
            {
                Restart();
            }
            catch (SearchException refusal)
            {
                Fail(refusal.Message);
            }
        }
    }

    /// <inheritdoc/>
    protected override void Repeat(RespSession session)
    {
        if (!_isOutdated)
        {
            Reset(_readsCatalog ? Refresh(expectsChange: false) : Run());
        }

        Continue(session);
    }

    /// <inheritdoc/>
    protected override void WriteResult(RespWriter writer)
    {
        if (_script is null)
        {
            writer.Encoded(_reply);
        }
        else
        {
            _script.Write(_reply, (ValueOutput)Session.Context.Output.Writer);
        }
    }

    private static int MemoryOf(byte[][] arguments) => arguments.Sum(static argument => BytesPerArgument + argument.Length);

    // Each partition gets its own copy of the command. Large ones wait for their memory, and go to a few partitions at a time.
    private IEnumerable<Wait> SendInRounds(Func<int, IndexRequest?> requestOf, Action<int, byte[]> onResult)
    {
        BudgetShare share = Session.Server.Budget.QueryCopies;
        int[] partitions = [.. Enumerable.Range(0, Layout.Owners.Count).Where(partition => requestOf(partition) is not null)];
        IndexRequest first = requestOf(partitions[0])!;
        IndexDefinition definition = Catalog.Entries[first.Index].Definition;
        _script?.Begin(definition);
        byte[] prefix = definition.CommonPrefix;
        long bytes = RequestCopies * (prefix.Length + MemoryOf(first.Arguments) + first.Statistics.Bytes);
        _keepsResults = first.Result != IndexResult.Statistics;
        foreach (int[] round in partitions.Chunk((int)Math.Clamp(share.LimitBytes / Math.Max(1, bytes), 1, partitions.Length)))
        {
            if (bytes * round.Length > share.UncountedBytes)
            {
                yield return WaitFor(_copies ??= new Reservation(share), bytes * round.Length);
            }

            SendRound(round, prefix, requestOf, onResult);
            yield return Wait.ForReplies;
            _copies?.Add(-_copies.Bytes);
        }

        // Statistics are followed by a query, and a script's commit does its own validation.
        if (first.Result is not (IndexResult.Statistics or IndexResult.Status) && !IsWrite && _script is null
            && Level >= FeatureLevels.AtomicSearches && !Session.Options.Bugs.SkipsQueryProbes)
        {
            yield return Probe(prefix);
        }
    }

    private Wait Probe(byte[] prefix)
    {
        _onReply = _instant.OnProbe;
        foreach ((PartitionId partition, Revision revision) in _instant.Probes)
        {
            SendTo(Session, partition, DatabaseProbes.ForChanges(prefix) with { Revision = revision });
        }

        return Wait.ForReplies;
    }

    private IEnumerable<Wait> RunOnSnapshot()
    {
        if (++_snapshots > MaxSnapshots)
        {
            throw new SearchException("TRYAGAIN not-applied: the index's keys keep changing, and no snapshot of them could be read");
        }

        (Action resume, IRespOutput output) = (ExpectResumption(), Session.Context.Output);
        _instant.TakeSnapshot(() => output.Post(resume));
        yield return Wait.ForReplies;
        yield return new Wait(Run());
    }

    private void SendRound(int[] partitions, byte[] prefix, Func<int, IndexRequest?> requestOf, Action<int, byte[]> onResult)
    {
        (IndexRequest? Request, ArraySegment<byte> Encoded) last = default;
        foreach (int partition in partitions)
        {
            IndexRequest request = requestOf(partition)!;
            last = request == last.Request ? last : (request, request.Encode());
            var search = new Request { Operation = Operation.Search, Key = prefix, Value = last.Encoded, Cut = Cut, Argument = Tag };
            search.TimeMs = _instant.TimeMs;
            _handlers.Add((result => onResult(partition, result), Layout.Owners[partition]));
            SendTo(Session, Layout.Owners[partition], search, part: _handlers.Count - 1);
        }
    }

    private Wait WaitFor(Reservation memory, long bytes)
    {
        Action? resume = null;
        IRespOutput output = Session.Context.Output;

        // Another thread may grant the claim before it is checked here. Then there is nothing to resume.
        resume = memory.Claim(bytes, () => output.Post(() => resume?.Invoke())).IsGranted ? null : ExpectResumption();
        return Wait.ForReplies;
    }

    // The command waits until the action is called on the session's thread.
    private Action ExpectResumption()
    {
        var reply = new ArrayBufferWriter<byte>();
        new Reply { Id = Expect() }.Write(reply);
        return () => Session.OnReplies(reply.WrittenSpan);
    }

    private void ReleaseMemory()
    {
        _memory?.Dispose();
        _copies?.Dispose();
    }

    private ulong Expect()
    {
        Outstanding++;
        _handlers.Add(default);
        return RequestId.Of(Number, _handlers.Count - 1);
    }

    private void TakeResult(ReadOnlySpan<byte> payload, Action<byte[]> onResult)
    {
        try
        {
            _hasResult = true;
            if (_keepsResults && (GatheredBytes += payload.Length) > Session.Server.Budget.Replies.UncountedBytes && !IsWrite)
            {
                Reserve(payload.Length);
            }

            onResult(payload.ToArray());
        }
        catch (SearchException refusal)
        {
            // Its results go now, so that other queries can finish. Otherwise a burst would fail them all.
            Fail(refusal.Message);
            _steps.Clear();
            CollectionsMarshal.AsSpan(_handlers).Fill((static _ => { }, null));
            _memory?.Dispose();
        }
    }

    private void Advance()
    {
        // A partition that returns a result has the same catalog.
        _isFresh |= _hasResult && !_isOutdated;
        if (_isOutdated)
        {
            Restart();
        }
        else if (_instant.IsBroken)
        {
            Reset(RunOnSnapshot());
        }
        else if (_workFailure is not null)
        {
            Fail(_workFailure.Message);
        }
        else if (!_steps.Peek().MoveNext())
        {
            _steps.Pop();
        }
        else if (_steps.Peek().Current.Steps is { } subroutine)
        {
            _steps.Push(subroutine.GetEnumerator());
        }
    }

    private void Restart()
    {
        Reset(Refresh(expectsChange: _isOutdated && _isFresh));
        if (++_attempts == MaxAttempts)
        {
            Fail("TRYAGAIN not-applied: the index definitions keep changing");
        }
    }

    private void Reset(IEnumerable<Wait> steps)
    {
        _steps.Clear();
        _steps.Push(steps.GetEnumerator());
        _reply.Clear();
        _instant.Clear();
        _memory?.Add(-_memory.Bytes);
        _copies?.Add(-_copies.Bytes);
        (_isOutdated, _hasResult, _keepsResults, GatheredBytes) = (false, false, false, 0);
    }

    private IEnumerable<Wait> Refresh(bool expectsChange)
    {
        IndexCatalog previous = Catalog;
        (_isFresh, _readsCatalog) = (true, true);
        UpdateLayout(Session);
        Request read = CatalogRequests.Read(Layout);
        _handlers.Add((OnCatalog, null));
        SendTo(Session, read.Partition, read, part: _handlers.Count - 1);
        yield return Wait.ForReplies;
        (Session.Server.Indexes, _readsCatalog) = (Catalog, false);

        bool isUnchanged = expectsChange && Catalog == previous && Layout.Version == _refreshedVersion;
        if (isUnchanged)
        {
            yield return CheckLayout();
        }

        // On the cluster port, FLUSHALL removes only the copies in one node's partitions.
        _unchangedReads = isUnchanged ? _unchangedReads + 1 : 0;
        _refreshedVersion = Layout.Version;
        if (_unchangedReads == MaxUnchangedReads)
        {
            throw new SearchException("ERR a flush has reached only some nodes; flush the others, or drop the index and create it again");
        }

        yield return new Wait(Run());

        void OnCatalog(byte[] encoded) =>
            Catalog = encoded.AsSpan().SequenceEqual(previous.Encoded) ? previous : IndexCatalog.Read(encoded)!;
    }

    // A change also fails if this node has missed a move. A partition then refuses this empty listing, so the command awaits the layout.
    private Wait CheckLayout()
    {
        var list = new Request
        {
            Operation = Operation.List,
            Key = CatalogRequests.KeyPrefix,
            Value = CatalogRequests.EndOfKeys,
            Argument = 1,
        };
        foreach (PartitionId partition in Layout.Owners)
        {
            _handlers.Add(default);
            SendTo(Session, partition, list, part: _handlers.Count - 1);
        }

        return Wait.ForReplies;
    }

    private void RunGuarded(Action work)
    {
        try
        {
            _workFailure = new SearchException("ERR internal error; see the server's log");
            work();
            _workFailure = null;
        }
        catch (SearchException refusal)
        {
            _workFailure = refusal;
        }
    }
}
