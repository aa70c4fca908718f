using System.Buffers;
using Holdfast.Api;
using Holdfast.Keyspace;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Transactions;

namespace Holdfast.Runtime.Data.Drafts.Copies;

/// <summary>
/// Pauses a run in slices until the data for its next request is fetched. A script that can't continue without that data would otherwise
/// need one run for each request (docs/adr/0073). A run that has waited is discarded, because its keys are newer than its time.
/// </summary>
/// <param name="services">The runner's services.</param>
/// <param name="sources">Fetches the keys.</param>
/// <param name="workspace">The run's workspace.</param>
/// <param name="maxWaits">After this many waits, the run guesses again, because that can find many keys at once.</param>
internal sealed class KeyWaits(ScriptServices services, KeySources sources, Workspace workspace, int maxWaits)
{
    /// <summary>A slower fetch ends the run. It may be waiting for a lock whose owner has to be admitted as a long script.</summary>
    private const long MaxWaitMicros = 250_000;

    private readonly List<byte[]> _fetching = [];
    private bool _hasFailed;
    private int _waits;

    /// <summary>Whether the run has paused for data.</summary>
    public bool HasWaited => _waits > 0;

    private bool MayWait => !_hasFailed && _waits < maxWaits && workspace.Slices is not null;

    /// <summary>Waits for the keys that a request lacks. False if keys may be half fetched, so that the run must end.</summary>
    public bool TryWait(in Request request)
    {
        while (MayWait && StartsFetching(request))
        {
            Wait();
            UpdateOpenKeys();
        }

        return !_hasFailed;
    }

    /// <summary>Waits for the leader of a remote key to execute the run's last request alone. False if there is no reply.</summary>
    public bool TryFetchGuess(ScriptKey key, out Reply reply)
    {
        reply = default;
        if (!MayWait || !sources.FetchGuess(key.Fetched!))
        {
            return false;
        }

        Wait();
        return key.Remote!.TryUseGuess(out reply);
    }

    private void Wait()
    {
        long endMicros = services.NowMicros + MaxWaitMicros;
        bool mayContinue = workspace.Slices!.PauseUntil(() =>
        {
            sources.StoreNextPart();
            sources.SendQueued();
            return !sources.IsFetching || sources.HasFailed || services.NowMicros >= endMicros;
        });
        _waits++;
        _hasFailed = !mayContinue || sources.IsFetching || sources.HasFailed;
        if (_hasFailed)
        {
            workspace.Interrupt();
        }
    }

    private bool StartsFetching(in Request request)
    {
        if (request.Operation == Operation.Batch)
        {
            ReadOnlySpan<byte> rest = request.Value;
            for (; Request.TryRead(rest, out Request operation, out int consumed) == OperationStatus.Done; rest = rest[consumed..])
            {
                _ = StartsFetching(operation);
            }
        }
        else if (request.Operation.HasKey())
        {
            FetchDetail detail = request.Operation == Operation.Get ? FetchDetail.Whole
                : request.Operation != Operation.Measure && Workspace.NeedsContent(request) ? FetchDetail.Content
                : FetchDetail.Measure;
            var fetcher = new Fetcher(this, detail);
            RequestNames.Visit(request, ref fetcher);
        }

        return _fetching.Count > 0;
    }

    private void Fetch(ReadOnlySpan<byte> name, FetchDetail detail)
    {
        bool mayLack = workspace.Find(name) is { } open
            ? open is { Fetched: not null, MayBeChanged: false }
            : sources.ReplicaOf(name, services.SlotOf(name)) is null && !workspace.IsFlushed(name);
        if (!mayLack)
        {
            return;
        }

        // Only a string is read whole, and its length must be known first, so that it is checked against the limit.
        byte[] key = name.ToArray();
        FetchedKey? known = sources.Find(key);
        detail = detail == FetchDetail.Whole && known is not { StringLength: > 0, Remote: not null } ? FetchDetail.Content : detail;
        if (known?.Revision != Revision.None && sources.Fetch(key, detail))
        {
            _fetching.Add(key);
        }
    }

    // An open key that turns out to be a large collection becomes a remote key only in the next run.
    private void UpdateOpenKeys()
    {
        foreach (byte[] name in _fetching)
        {
            if (!_hasFailed && workspace.Find(name) is { } key && sources.Find(name) is { HasContent: true } fetched
                && fetched.Revision == key.Revision)
            {
                (key.Fetched, key.Remote) = (fetched, null);
            }
        }

        _fetching.Clear();
    }

    private readonly struct Fetcher(KeyWaits waits, FetchDetail detail) : INameVisitor
    {
        public void Visit(ReadOnlySpan<byte> name, bool isWritten) => waits.Fetch(name, detail);

        public void VisitRange(ReadOnlySpan<byte> start, ReadOnlySpan<byte> end, bool isWritten) =>
            throw Invariant.Unreachable("an operation with a key names no range");
    }
}
