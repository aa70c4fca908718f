using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Holdfast.Api;
using Holdfast.Consensus;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Requests;
using Holdfast.Wire.Control;

namespace Holdfast.Runtime.Control.SystemGroup;

/// <summary>
/// Client requests that change one kind of record in group 0. A proposal may be lost, or lose to a concurrent change, and gets no
/// reply. So each request is proposed repeatedly, until the local copy of the record shows its outcome or its deadline passes.
/// </summary>
internal abstract class SystemRequestQueue(NodeId self, ISystemGroup group, RaftClock clock)
{
    private const long RetryMicros = 500_000;

    private readonly List<Change> _pending = [];

    /// <summary>What a request needs next.</summary>
    protected enum Progress
    {
        /// <summary>It has not taken effect, and needs to be proposed.</summary>
        Pending,

        /// <summary>It has taken effect, and its reply waits for something else.</summary>
        Committed,

        /// <summary>The client has its reply.</summary>
        Replied,
    }

    protected uint FeatureLevel => group.FeatureLevel;

    protected long NowMicros => clock.Micros;

    public void Add(PendingRequest request)
    {
        _pending.Add(new Change(request));
        Process();
    }

    /// <summary>Replies to finished requests and retries the others. Call it periodically and when the record changes.</summary>
    public void Process()
    {
        // Oldest first, since only the first proposal for a version wins.
        for (int i = 0; i < _pending.Count; i++)
        {
            if (Advance(_pending[i]) == Progress.Replied)
            {
                _pending[i].Request.Release();
                _pending.RemoveAt(i--);
            }
        }
    }

    /// <summary>Returns null if the request's value is not valid JSON.</summary>
    protected static T? ReadJson<T>(Change change, JsonTypeInfo<T> type)
        where T : class
    {
        try
        {
            return (T?)(change.Parsed ??= JsonSerializer.Deserialize(change.Request.Decode().Value, type));
        }
        catch (JsonException)
        {
            return null;
        }
    }

    protected static Fault BadRequest(string detail) => new(FaultCode.BadRequest, Outcome.NotApplied, detail);

    /// <summary>Compares a request with the current record, and replies if that decides it.</summary>
    protected abstract Progress Check(Change change);

    /// <summary>Returns the command to propose now, the reason to fail the request, or neither if it has to wait.</summary>
    protected abstract (SystemCommand? Command, Fault? Fault) Plan(Change change);

    /// <summary>Whether the last proposal has lost to another change, so that the next one need not wait for the retry interval.</summary>
    protected virtual bool IsSuperseded(Change change) => false;

    /// <summary>The cluster's role, for a queue whose records a standby copies.</summary>
    protected virtual SiteRole Site => SiteRole.None;

    /// <summary>Whether a request changes something that a standby copies from its primary.</summary>
    protected virtual bool IsCopied(Change change) => true;

    /// <summary>Whether a request that times out may still take effect.</summary>
    protected virtual bool MayTakeEffect(Change change) => change.Proposed is not null;

    protected Progress Succeed(Change change, ulong version, PartitionId partition = default, ReadOnlySpan<byte> payload = default)
    {
        change.Request.Session.Reply(new Reply
        {
            Id = change.Request.Id,
            ServedBy = self,
            Partition = partition,
            Outcome = Outcome.Done,
            Number = (long)version,
            Payload = payload,
        });
        return Progress.Replied;
    }

    protected Progress Fail(Change change, in Fault fault)
    {
        change.Request.Session.Refuse(self, change.Request.Id, fault.Code, fault.Outcome, fault.Detail);
        return Progress.Replied;
    }

    private Progress Advance(Change change)
    {
        Progress progress = Check(change);
        if (progress != Progress.Pending)
        {
            return progress;
        }

        if (Site.IsStandby && change.Request.Decode().Writer == 0 && IsCopied(change))
        {
            Outcome outcome = MayTakeEffect(change) ? Outcome.Unknown : Outcome.NotApplied;
            return Fail(change, new Fault(FaultCode.ReadOnly, outcome, SiteRole.ReadOnlyDetail));
        }

        if (change.Request.DeadlineMicros <= NowMicros)
        {
            return Fail(change, MayTakeEffect(change)
                ? new Fault(FaultCode.Timeout, Outcome.Unknown,
                    "the change to the cluster's metadata was not committed before the timeout; it may still be applied")
                : new Fault(FaultCode.Timeout, Outcome.NotApplied, "the system group has no leader"));
        }

        if (group.IsHeld(NowMicros) || (NowMicros < change.RetryMicros && !IsSuperseded(change)))
        {
            return Progress.Pending;
        }

        (SystemCommand? command, Fault? fault) = PlanOrFail(change);
        if (command is not null)
        {
            command.SiteVersion = Site.Version;
            change.Proposed = command;
            change.RetryMicros = NowMicros + RetryMicros;
            group.Propose(command);
        }

        return fault is { } refusal ? Fail(change, refusal) : Progress.Pending;
    }

    // Planning only reads, so a bug that a request reaches there fails only that request (docs/adr/0050).
    private (SystemCommand? Command, Fault? Fault) PlanOrFail(Change change)
    {
        Incidents incidents = change.Request.Session.Incidents;
        try
        {
            return Plan(change);
        }
        catch (Exception failure) when (incidents.CanContain(failure))
        {
            incidents.InternalError("a change of the cluster's metadata", failure);
            Outcome outcome = MayTakeEffect(change) ? Outcome.Unknown : Outcome.NotApplied;
            return (null, new Fault(FaultCode.InvalidArgument, outcome, "internal error; see the server's log"));
        }
    }

    /// <summary>A request and its progress.</summary>
    protected sealed class Change(PendingRequest request)
    {
        public PendingRequest Request => request;

        /// <summary>The request's value, which each check and plan needs; null until it has been read.</summary>
        public object? Parsed { get; set; }

        /// <summary>The last proposal; null before the first.</summary>
        public SystemCommand? Proposed { get; set; }

        /// <summary>When to propose again.</summary>
        public long RetryMicros { get; set; }

        /// <summary>When it was first seen to be committed, if its reply waits longer than that.</summary>
        public long? CommittedMicros { get; set; }
    }
}
