using System.Buffers;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Drafts.Copies;

namespace Holdfast.Runtime.Data.Drafts;

/// <summary>
/// Runs the scripts of a round one after the other in one workspace. It stops early when the round is full, and in front of a script
/// that fails after others have run: that one is first in a later round, so it fails only for its own reasons.
/// </summary>
internal sealed class RoundRun(ScriptServices services, Workspace workspace, int maxScripts)
{
    private const int MaxCommitBytes = 1 << 20;

    private readonly ArrayBufferWriter<byte> _result = new();
    private int _accepted;

    public RoundCommit Commit { get; } = new(services, workspace);

    /// <summary>Whether a script that keeps missing keys becomes a long one. That discards what the round has fetched.</summary>
    public bool EndsSlowSearch { get; init; }

    /// <summary>How many scripts were started.</summary>
    public int Scripts { get; private set; }

    /// <summary>The size of their results.</summary>
    public long ResultBytes { get; private set; }

    /// <summary>How many of those in the commit used keys of several partitions.</summary>
    public int Spanning { get; private set; }

    /// <summary>The call whose first script has failed without effect, if that was the first script of the run.</summary>
    public (ScriptCall Call, FaultCode Fault, string Detail)? Failure { get; private set; }

    /// <summary>The call whose first script has stopped the run at an obstacle.</summary>
    public (ScriptCall Call, Obstacle Obstacle)? Stalled { get; private set; }

    /// <summary>Runs the calls. Those that it reaches have <see cref="ScriptCall.HasRun"/>, unless the workspace has misses.</summary>
    public void Execute(List<ScriptCall> calls)
    {
        calls.ForEach(static call => call.BeginRun());
        for (int i = 0; i < calls.Count && TryRun(calls[i]); i++)
        {
            // The next call starts only if all scripts of this one have run.
        }

        foreach (ScriptCall call in calls)
        {
            if (call.HasRun && !call.Origin.IsNone && (call.HasWritten || call.NeedsReceipt)
                && !services.Options.Bugs.ForgetsScriptReceipts)
            {
                Commit.AddReceipt(call);
            }
        }
    }

    private bool TryRun(ScriptCall call)
    {
        if (call.Program is null || call.Declined is not null)
        {
            call.Decline(call.Declined ?? ScriptStatus.NotLoaded);
            return true;
        }

        for (IKeyProgram? script = call.Program; script is not null; script = script.Following)
        {
            bool isFull = Scripts == maxScripts || !services.Scheduler.HasRoomForScripts || Commit.Bytes > MaxCommitBytes
                || workspace.MemoryBytes + ResultBytes > services.Limits.FullBytes;
            if (Scripts > 0 && isFull)
            {
                return false;
            }

            int accepted = _accepted;
            bool mayContinue = TryRun(call, script);
            if (_accepted == accepted)
            {
                script.DropResult();
            }

            if (!mayContinue)
            {
                return false;
            }
        }

        return true;
    }

    // False if no further script may run in this workspace.
    private bool TryRun(ScriptCall call, IKeyProgram script)
    {
        Scripts++;
        workspace.BeginScript();
        (bool hadMisses, int fetchMisses, int ranges) = (workspace.HasMisses, workspace.FetchMisses, workspace.Listings.Ranges.Count);
        int missedSearches = workspace.Listings.MissedSearches;
        if (EndsSlowSearch && !hadMisses && !call.IsLong && call.KeepsMissingKeys(script))
        {
            OnInterrupted(call, script);
            return false;
        }

        workspace.Script = script;
        bool hasReturned = TryInvoke(script);
        workspace.Script = null;
        workspace.EndScript();
        ResultBytes += script.ResultBytes;
        services.Scheduler.CountScript(workspace.Slices is null ? script.Cost : 0);
        if (workspace.HasMisses)
        {
            if (!hadMisses && workspace.FetchMisses > fetchMisses)
            {
                call.CountMiss(script);
            }

            call.AddNeededPartitions(workspace.NeededPartitions);
            call.HasMissedKeys |= !hadMisses;
            call.Searches |= workspace.Listings.MissedSearches > missedSearches;
            call.WantedBytes = script == call.Program ? workspace.WantedBytes : call.WantedBytes;
            return hasReturned && !workspace.LacksKey && !workspace.IsGivenUp;
        }

        if (workspace.IsInterrupted || workspace.Obstacle is not null)
        {
            OnInterrupted(call, script);
            return false;
        }

        if (!hasReturned)
        {
            return Fail(call, FaultCode.InvalidArgument, ScriptRunner.InternalError);
        }

        // A result that can't be forwarded needs no validation, because the sender runs the script again.
        int messageBytes = Commit.Messages.Take(script);
        bool hasResult = call.TryWriteResult(script, _result);
        if (hasResult && workspace.Slices?.TryValidate() == false)
        {
            return false;
        }

        bool hasWritten = false;
        bool fits = workspace.Problem is null && hasResult && Commit.TryAddScript(_result.WrittenCount + messageBytes, out hasWritten);
        if (workspace.Slices is { HasPausedInCommit: true } slices && (slices.IsClosed || !slices.TryValidate()))
        {
            return false;
        }

        if (!fits)
        {
            return Fail(call, workspace.ProblemFault, workspace.Problem ?? Commit.TooLarge);
        }

        // A message counts as a write, so that a retry doesn't publish it again.
        call.Accept(Commit.Messages.Accept(script) || hasWritten);
        call.HasOnlySearched = (script == call.Program || call.HasOnlySearched) && call is { HasWritten: false, NeedsReceipt: false }
            && !workspace.HasUsedKey && workspace.OnDatabases is null && workspace.Listings.AreSearchesFrom(ranges);
        _accepted++;
        Spanning += workspace.IsSpanning ? 1 : 0;
        return !(workspace.IsGivenUp && workspace.Pending.Count > 0) && workspace.OnDatabases is null;
    }

    private void OnInterrupted(ScriptCall call, IKeyProgram script)
    {
        if (script != call.Program || (call.IsLong && workspace.Obstacle is null))
        {
            return;
        }

        if (call is { NeedsReceipt: true, IsRetry: false })
        {
            // The call starts its node's session, and that node forwards no other write until it has the reply. It sends the call again.
            call.Decline(ScriptStatus.NotLoaded);
        }
        else if (workspace.Obstacle is { } obstacle)
        {
            Stalled = (call, obstacle);
        }
        else
        {
            (call.IsLong, call.RunsAlone) = (true, true);
        }
    }

    // A script works on copies and submits nothing, so its failure leaves the replicated state sound.
    private bool TryInvoke(IKeyProgram script)
    {
        try
        {
            script.Run(workspace);
            return true;
        }
        catch (Exception failure) when (services.Incidents.CanContain(failure))
        {
            services.Incidents.InternalError("a script", failure);
            return false;
        }
    }

    private bool Fail(ScriptCall call, FaultCode fault, string detail)
    {
        if (Scripts == 1 && call.Forwarded is not null)
        {
            // Its own node may be able to run it: it has no limit on the result, and may hold a replica that this engine lacks.
            call.Decline(ScriptStatus.Declined);
        }

        Failure = Scripts == 1 ? (call, fault, detail) : null;
        return false;
    }
}
