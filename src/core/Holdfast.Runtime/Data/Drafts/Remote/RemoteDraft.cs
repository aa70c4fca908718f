using System.Buffers;
using Holdfast.Api;
using Holdfast.Buffers;
using Holdfast.Keyspace;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Drafts.Copies;
using Holdfast.Runtime.Data.Requests;
using Holdfast.Runtime.Data.Transactions;

namespace Holdfast.Runtime.Data.Drafts.Remote;

/// <summary>
/// The leader's side of a <see cref="RemoteKey"/>: serves one <see cref="Operation.Draft"/> and keeps nothing. Consecutive requests with
/// the same id belong to one script. The payload holds a reply to each request, and one more after each script. That one has the script's
/// commit operations as its payload, their count as its number, and <see cref="ReplyFlags.More"/> if they depend on the key's deadline.
/// Its revision and TTL are the bytes that the script has added and removed.
/// </summary>
/// <remarks>
/// A byte before the requests says whether long queries are allowed. If not, the first long query ends the draft. The reply then has no
/// payload, and its number is the id of that query's script.
/// </remarks>
internal sealed class RemoteDraft : DraftJob
{
    /// <summary>In estimated nanoseconds, for decoding a request and describing its effects.</summary>
    private const int RequestCost = 1_000;

    private readonly ScriptServices _services;
    private readonly EngineSession _session;
    private readonly ulong _id;
    private readonly Revision _revision;
    private readonly byte[] _requests;
    private readonly ResultBuffer _replies = new();
    private bool _hasChanged;
    private ulong _longScript;

    public RemoteDraft(ScriptServices services, EngineSession session, in Request draft)
    {
        (_services, _session, _id, _revision, _requests) = (services, session, draft.Id, draft.Revision, draft.Value.ToArray());
        Keys = [draft.Key.ToArray()];
        TimeMs = (ulong)draft.Argument;
        TakesNoLocks = true;
        services.LeaderMemory.Add(_requests.Length);
    }

    /// <inheritdoc/>
    public override long ResultBytes => _replies.WrittenCount;

    /// <inheritdoc/>
    public override bool HasRoomForResult => _session.HasRoom;

    private bool AllowsLongQueries => _requests is [not 0, ..];

    /// <inheritdoc/>
    public override void End(in Reply outcome)
    {
        _services.LeaderMemory.Remove(_requests.Length);
        _session.Reply(outcome.Fault != FaultCode.None ? outcome with { Id = _id }
            : _hasChanged
                ? new Reply { Id = _id, Fault = FaultCode.ConditionFailed, Outcome = Outcome.NotApplied, ServedBy = _services.Self }
            : new Reply { Id = _id, ServedBy = _services.Self, Number = (long)_longScript, Payload = _replies.WrittenSpan });
    }

    /// <inheritdoc/>
    protected override void Run(Workspace workspace)
    {
        _replies.ResetWrittenCount();
        _longScript = 0;
        ScriptKey key = workspace.Open(Keys[0]);

        // The sender's commit checks the revision, so this run needs no commit of its own.
        key.IsChecked = true;
        _hasChanged = key.Replica is null || key.Revision != _revision;
        long maxSharedBytes = (2 * Math.Max(key.Bytes, key.Elements * KeyContent.ElementCost)) + (4L * _requests.Length);
        ReadOnlySpan<byte> rest = _hasChanged || _requests.Length == 0 ? default : _requests.AsSpan(1);
        for (long count = 1; Request.TryRead(rest, out Request request, out int consumed) == OperationStatus.Done; count++)
        {
            workspace.CarryOut(rest[..consumed], _replies);
            if (workspace is { IsInterrupted: true, Slices: null } && !AllowsLongQueries)
            {
                _longScript = request.Id;
                _replies.ResetWrittenCount();
                workspace.DiscardInterruptedScript();
                return;
            }

            rest = rest[consumed..];
            if (Request.TryRead(rest, out Request next, out _) != OperationStatus.Done || next.Id != request.Id)
            {
                EndScript(workspace);
                if (!rest.IsEmpty && _replies.WrittenCount > maxSharedBytes)
                {
                    // The sender then fetches the key, once for all its scripts.
                    workspace.Problem ??= "the replies are larger than the key";
                    return;
                }
            }

            int limit = _services.Options.ResultLimit;
            if (_replies.WrittenCount > (limit > 0 ? limit : _services.Options.MaxReplyBytes))
            {
                workspace.Problem ??= limit > 0 ? BufferBudget.DescribeTooLarge("the reply", limit) : LimitErrors.ReplyTooLong;
                return;
            }

            if (workspace.LacksKey || !workspace.MayContinue(workspace.Cost + (count * RequestCost)))
            {
                return;
            }
        }
    }

    private void EndScript(Workspace workspace)
    {
        var commit = new RoundCommit(_services, workspace);
        if (!commit.TryAddScript(replyBytes: 0, out _))
        {
            workspace.Problem ??= commit.TooLarge;
        }

        new Reply
        {
            Flags = commit.DependsOnDeadlines ? ReplyFlags.More : ReplyFlags.None,
            Payload = commit.ToOperations(),
            Number = commit.OperationCount,
            Revision = new Revision((ulong)workspace.Demand.AddedBytes),
            TimeToLiveMs = (ulong)workspace.Demand.RemovedBytes,
        }.Write(_replies);
        workspace.Demand = default;
        workspace.BeginScript();
    }
}
