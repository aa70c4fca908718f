using System.Globalization;
using Holdfast.Access;
using Holdfast.Api;
using Holdfast.Resp.Commands;
using Holdfast.Resp.PubSub;
using Holdfast.Resp.Replies;
using Holdfast.Resp.Saving;
using Holdfast.Resp.Tracking;

namespace Holdfast.Resp.Clients;

/// <summary>
/// A connection as CLIENT sees it. Written by its session's thread and read by any: what another thread reads may be a moment
/// old, which CLIENT LIST does not mind.
/// </summary>
internal sealed class RespClient(long id, string remoteAddress, string localAddress, IRespOutput output, UnreadReplies unread, long createdMs)
{
    private readonly long _createdMs = createdMs;
    private SyncState? _sync;

    /// <summary>The state of REPLCONF and SYNC.</summary>
    public SyncState Sync => _sync ??= new();

    /// <summary>The RDB file that the client is reading, if any.</summary>
    public RdbTransfer? Transfer => _sync?.Transfer;

    /// <summary>Its number, unique in the cluster.</summary>
    public long Id { get; } = id;

    /// <summary>Its address and port.</summary>
    public string RemoteAddress { get; } = remoteAddress;

    /// <summary>The address and port that it connected to.</summary>
    public string LocalAddress { get; } = localAddress;

    /// <summary>Its session, for the thread of that alone.</summary>
    public RespSession? Session { get; set; }

    /// <summary>What it has left unread.</summary>
    public UnreadReplies Unread { get; } = unread;

    /// <summary>The name that it gave itself; empty when none.</summary>
    public string Name { get; set; } = "";

    /// <summary>The client library that it runs, as it says.</summary>
    public string LibraryName { get; set; } = "";

    /// <summary>The version of that library.</summary>
    public string LibraryVersion { get; set; } = "";

    /// <summary>For whom it asks.</summary>
    public string UserName { get; set; } = User.DefaultName;

    /// <summary>Whether replies are in RESP3.</summary>
    public bool Resp3 { get; set; }

    /// <summary>The full name of its last command.</summary>
    public string LastCommand { get; set; } = "NULL";

    /// <summary>How many commands its transaction has queued; -1 when there is none.</summary>
    public int QueuedCommands { get; set; } = -1;

    /// <summary>The numbered database that its commands are about.</summary>
    public int Database { get; set; }

    /// <summary>The command with which it waits for elements, if any.</summary>
    public WaitingReply? BlockedCommand { get; set; }

    /// <summary>Whether it waits for elements.</summary>
    public bool IsBlocked => BlockedCommand is not null;

    /// <summary>Whether its next command waits for the end of CLIENT PAUSE.</summary>
    public bool IsPaused { get; set; }

    /// <summary>Whose commands it monitors.</summary>
    public MonitorScope Monitor { get; set; }

    /// <summary>Whether it has sent CLIENT NO-EVICT ON.</summary>
    public bool NoEvict { get; set; }

    /// <summary>Whether it has sent CLIENT NO-TOUCH ON.</summary>
    public bool NoTouch { get; set; }

    /// <summary>Whether it has asked a sentinel for <c>INFO replication</c>. StackExchange.Redis asks every server for its role.</summary>
    public bool DetectsRoles { get; set; }

    /// <summary>How many keys it watches.</summary>
    public int WatchedKeys => Session?.Transaction?.WatchedKeys ?? 0;

    /// <summary>The bytes of its unprocessed input and unread output.</summary>
    public long BufferedBytes => InputBytes + Unread.UnsentBytes;

    /// <summary>How many channels, patterns and channels of shards it listens to.</summary>
    public (int Channels, int Patterns, int ShardChannels) Listening { get; private set; }

    /// <summary>Whether it listens to channels: then it is not of the normal type.</summary>
    public bool IsListener => Listening != default;

    /// <summary>When it last sent something or got a reply, in monotonic ms.</summary>
    public long ActiveMs { get; set; } = createdMs;

    /// <summary>How many bytes of input have come that are not used up; of a command that is being carried out, its own too.</summary>
    public int InputBytes { get; set; }

    /// <summary>It listens to other channels from now on.</summary>
    public void Listens(ClientChannels channels) =>
        Listening = (channels[ChannelKind.Channel].Count, channels[ChannelKind.Pattern].Count, channels[ChannelKind.Shard].Count);

    /// <summary>Asks its host to close it. Thread-safe.</summary>
    public void Kill() => output.RequestClose();

    /// <summary>Closes it if it was last active before a time, and isn't waiting for anything. Thread-safe.</summary>
    public void CloseIfIdleSince(long sinceMs)
    {
        if (ActiveMs < sinceMs && !IsListener && !IsBlocked && !IsPaused && Monitor == MonitorScope.None)
        {
            PostCloseIfIdle(sinceMs);
        }
    }

    /// <summary>Runs something on the client's thread, even if the connection closes first. Thread-safe.</summary>
    public void Post(Action work) => output.Post(work);

    /// <summary>Ends the client's wait for elements; false if it isn't waiting. Thread-safe.</summary>
    public bool TryUnblock(bool withError)
    {
        if (!IsBlocked)
        {
            return false;
        }

        output.Post(() => Session!.Unblock(withError));
        return true;
    }

    /// <summary>Lets a paused client continue. Thread-safe.</summary>
    public void Resume() => output.Post(() =>
    {
        IsPaused = false;
        if (!Session!.Context.IsDisposed)
        {
            output.Changed();
        }
    });

    /// <summary>How long it has been connected.</summary>
    public long AgeSeconds(long nowMs) => (nowMs - _createdMs) / 1000;

    /// <summary>The line of CLIENT LIST. Fields about Redis's own buffers are zero.</summary>
    public string Describe(long nowMs) => string.Create(
        CultureInfo.InvariantCulture,
        $"id={Id} addr={RemoteAddress} laddr={LocalAddress} fd=-1 name={Name} age={AgeSeconds(nowMs)} idle={(nowMs - ActiveMs) / 1000} "
        + $"flags={Flags} db={Database} sub={Listening.Channels} psub={Listening.Patterns} ssub={Listening.ShardChannels} "
        + $"multi={QueuedCommands} watch={WatchedKeys} qbuf={InputBytes} qbuf-free=0 argv-mem=0 multi-mem=0 rbs=0 rbp=0 obl=0 oll=0 "
        + $"omem={Unread.UnsentBytes} tot-mem={BufferedBytes} events=r cmd={LastCommand} user={UserName} "
        + $"redir={Session?.Tracking?.Redirect ?? -1} resp={(Resp3 ? 3 : 2)} lib-name={LibraryName} lib-ver={LibraryVersion}\n");

    // Only the session's own thread can tell whether a command has arrived meanwhile, or is still pending.
    private void PostCloseIfIdle(long sinceMs) => output.Post(() =>
    {
        if (ActiveMs < sinceMs && output.UnsentBytes == 0 && Session is { Context: { IsOpen: true, IsCall: false }, Replies.Count: 0 })
        {
            output.RequestClose();
        }
    });

    private string Flags
    {
        get
        {
            string flags = (Monitor != MonitorScope.None ? "O" : "") + (IsListener ? "P" : "") + (QueuedCommands >= 0 ? "x" : "")
                + (IsBlocked || IsPaused ? "b" : "");
            if (Session?.Tracking is { } tracking)
            {
                flags += "t" + (tracking.IsRedirectBroken ? "R" : "") + (tracking.Has(TrackingOptions.Broadcast) ? "B" : "");
            }

            flags += (Session is { Router.AllowsStaleReads: true } ? "r" : "") + (NoEvict ? "e" : "") + (NoTouch ? "T" : "");
            return flags.Length == 0 ? "N" : flags;
        }
    }
}
