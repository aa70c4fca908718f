using Holdfast.Access;
using Holdfast.Primitives;
using Holdfast.Resp.Commands;
using Holdfast.Resp.Databases;
using Holdfast.Resp.Protocol;

namespace Holdfast.Resp.Tracking;

/// <summary>What one connection tracks. A key is entered before its read is sent, so the feed can't pass a later change of it unnoticed.</summary>
internal sealed partial class TrackingClient(
    SessionContext context, SessionAccess access, ReplyQueue replies, InvalidationSender sender, IPushHost host)
{
    private readonly Tracker _tracker = context.Server.Tracker;
    private readonly List<byte[]> _prefixes = [];
    private readonly List<byte[]> _readInTransaction = [];

    // With the number of the last command that read each.
    private Dictionary<TrackedKey, ulong> _keys = [];
    private ulong? _lastRead;
    private bool _hasEnded;

    // While scripts with tracked reads are in flight: their numbers, and the position in the recent changes before the first.
    private (ulong First, ulong Last, long Position)? _scripts;

    // The number of the CLIENT TRACKING command that waits for the change feed to start.
    private ulong? _pendingStart;

    /// <summary>How it tracks.</summary>
    public TrackingOptions Options { get; private set; }

    /// <summary>The id of the connection that gets its invalidations; zero when it gets them itself.</summary>
    public long Redirect { get; private set; }

    /// <summary>Whether an invalidation was lost, since that connection is gone.</summary>
    public bool IsRedirectBroken { get; private set; }

    /// <summary>Whether CLIENT CACHING holds for the command at hand.</summary>
    public bool IsException { get; set; }

    /// <summary>Its prefixes, in order.</summary>
    public IReadOnlyList<byte[]> Prefixes => _prefixes;

    /// <summary>What its own writes change.</summary>
    public OwnWrites Writes { get; } = new();

    /// <summary>Whether what the command at hand reads is tracked.</summary>
    public bool TracksReads => !Has(TrackingOptions.Broadcast) && IsException == Has(TrackingOptions.OptIn);

    /// <summary>Whether it has an option.</summary>
    public bool Has(TrackingOptions option) => (Options & option) != TrackingOptions.None;

    /// <summary>Tracks with these options from now on, and these prefixes besides those that it has.</summary>
    public void Configure(TrackingOptions options, long redirect, IEnumerable<byte[]> prefixes)
    {
        (Options, Redirect, IsRedirectBroken) = (options, redirect, false);
        IsException &= Has(TrackingOptions.OptIn | TrackingOptions.OptOut);
        foreach (byte[] prefix in prefixes.Where(prefix => !_prefixes.Exists(known => known.AsSpan().SequenceEqual(prefix))))
        {
            _prefixes.Add(prefix);
            _tracker.Prefixes.Add(prefix, this);
        }

        _prefixes.Sort(ByBytes);
        _tracker.Add(this);
    }

    /// <summary>Delays the reply to CLIENT TRACKING ON until the change feed has started; false if it already has.</summary>
    public bool TryWaitForFeed()
    {
        if (!context.Server.Changes.IsStarting)
        {
            return false;
        }

        _pendingStart = replies.Next;
        replies.Add(new TrackingStart { Number = replies.Next }, exclusive: true);
        _tracker.WakeLater(this);
        return true;
    }

    /// <summary>Sends what is due after the change feed has advanced.</summary>
    public void Wake()
    {
        if (_hasEnded)
        {
            return;
        }

        context.ReadClock();
        long written = context.Output.WrittenBytes;
        if (_pendingStart is not null && context.Server.Changes.IsStarting)
        {
            _tracker.WakeLater(this);
        }
        else if (_pendingStart is { } number)
        {
            _pendingStart = null;
            host.Complete(number);
        }

        SendDue();
        if (!context.IsDisposed)
        {
            context.Server.Statistics.Give(context.Output.WrittenBytes - written);
            context.Output.Changed();
        }
    }

    /// <summary>Tracks nothing any more.</summary>
    public void End()
    {
        _hasEnded = true;
        EndScriptsBefore(ulong.MaxValue);
        ForgetKeys();
        _prefixes.ForEach(prefix => _tracker.Prefixes.Remove(prefix, this));
        _tracker.Remove(this);
    }

    /// <summary>Whether changes of a key are invalidated for it.</summary>
    public bool Tracks(ReadOnlySpan<byte> name) =>
        Has(TrackingOptions.Broadcast) ? PrefixOf(name) >= 0 && !name.StartsWith(SwapPlan.Aside) : FindKey(name) is not null;

    /// <summary>A command, whose keys have their whole names, is about to be carried out or queued.</summary>
    public void OnCommand(CommandSpec spec, in RespCommand command, bool isQueued)
    {
        if (!IsRead(spec) || !TracksReads)
        {
            return;
        }

        KeyArguments keys = spec.Keys.In(command);
        for (int i = 0; i < keys.Count; i++)
        {
            if (isQueued)
            {
                _readInTransaction.Add(command[keys[i]].ToArray());
            }
            else
            {
                Track(command[keys[i]], replies.Next);
            }
        }
    }

    /// <summary>The transaction is about to be sent. A key that was entered when its command was queued could have been invalidated since.</summary>
    public void OnExecute() => _readInTransaction.ForEach(key => Track(key, replies.Next));

    /// <summary>A command was carried out, outside of a transaction or as its end.</summary>
    public void AfterCommand(CommandSpec? spec)
    {
        _readInTransaction.Clear();
        IsException &= spec?.FullName.StartsWith("client|", StringComparison.Ordinal) == true;
    }

    /// <summary>
    /// A transaction has run CLIENT TRACKING after its commit. The keys that it read may have changed in between, so they are
    /// invalidated at once.
    /// </summary>
    public void AfterStartInTransaction(IEnumerable<byte[]> readKeys)
    {
        (IsException, _isEmptied) = (false, false);
        foreach (byte[] name in readKeys.Where(name => name.Length == 0 || !Has(TrackingOptions.Broadcast) || PrefixOf(name) >= 0))
        {
            Enqueue(name, Revision.None);
        }
    }

    /// <summary>The command at hand runs scripts whose reads are tracked. Only other scripts follow before it is answered.</summary>
    public void BeforeScripts() =>
        _scripts = (_scripts?.First ?? replies.Next, replies.Next, _scripts?.Position ?? _tracker.Recent.Hold());

    /// <summary>A script has committed, and the reply of its command is not written yet.</summary>
    public void AfterScript(ulong command, UsedKeys keys)
    {
        foreach (byte[] key in keys.Find(areWritten: false))
        {
            byte[] name = KeyDatabase.NameOf(key).ToArray();
            if (!access.MayRead(name))
            {
                continue;
            }

            // Only a name that was tracked before the scripts has missed no change. They may have just added it for another database.
            (ulong first, _, long position) = _scripts!.Value;
            Revision? missed = FindKey(name) is { } tracked && _keys[tracked] < first ? null : _tracker.Recent.Find(key, position);
            Track(key, command);
            if (missed is { } revision)
            {
                Enqueue(revision == Revision.None ? name : key, revision);
            }
        }

        foreach (byte[] key in keys.Find(areWritten: true).Where(key => Tracks(KeyDatabase.NameOf(key))))
        {
            Writes.OnScriptWrite(command, key);
        }
    }

    /// <summary>Whether a command's keys are tracked.</summary>
    public static bool IsRead(CommandSpec spec) => spec.Keys.AreKeys && (spec.Traits & CommandTraits.ReadOnly) != CommandTraits.None
        && (spec.Word.Categories & CommandCategories.Scripting) == CommandCategories.None;

    private static int ByBytes(byte[] one, byte[] other) => one.AsSpan().SequenceCompareTo(other);

    private void EndScriptsBefore(ulong command)
    {
        if (_scripts?.Last < command)
        {
            _scripts = null;
            _tracker.Recent.Release();
        }
    }

    private void Track(ReadOnlySpan<byte> key, ulong command)
    {
        _keys[_tracker.Keys.Add(KeyDatabase.NameOf(key), this)] = command;
        _lastRead = command;
        _isEmptied = false;
    }

    private TrackedKey? FindKey(ReadOnlySpan<byte> name) => _tracker.Keys.Find(name) is { } key && _keys.ContainsKey(key) ? key : null;

    /// <summary>The place of the prefix that a name begins with; negative when there is none.</summary>
    private int PrefixOf(ReadOnlySpan<byte> name)
    {
        // Prefixes don't overlap, except for the empty one: only that and the last one up to the name can match.
        int low = 0;
        for (int high = _prefixes.Count; low < high;)
        {
            int middle = (low + high) / 2;
            (low, high) = _prefixes[middle].AsSpan().SequenceCompareTo(name) <= 0 ? (middle + 1, high) : (low, middle);
        }

        return low > 0 && name.StartsWith(_prefixes[low - 1]) ? low - 1 : _prefixes is [[], ..] ? 0 : -1;
    }

    private void Forget(TrackedKey key)
    {
        _keys.Remove(key);
        _tracker.Keys.Remove(key, this);
    }

    private void ForgetKeys()
    {
        foreach (TrackedKey key in _keys.Keys)
        {
            _tracker.Keys.Remove(key, this);
        }

        _keys = [];
    }
}
