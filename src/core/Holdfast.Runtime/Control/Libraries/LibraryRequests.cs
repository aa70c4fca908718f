using Google.Protobuf;
using Holdfast.Api;
using Holdfast.Consensus;
using Holdfast.Primitives;
using Holdfast.Runtime.Control.SystemGroup;
using Holdfast.Runtime.Peers;
using Holdfast.Wire.Control;

namespace Holdfast.Runtime.Control.Libraries;

/// <summary>
/// Changes of the function libraries. The reply waits until all nodes that are up have the change, so a client that loads a function
/// can call it at any of them.
/// </summary>
internal sealed class LibraryRequests(
    NodeId self, SystemRecords records, ISystemGroup group, PeerTable peers, RaftClock clock, SeededRandom random)
    : SystemRequestQueue(self, group, clock)
{
    /// <summary>How long the reply waits for the other nodes. One that is silent for longer gets the change when it is back.</summary>
    private const long SpreadTimeoutMicros = 2_000_000;

    private static readonly Fault Conflict = new(FaultCode.ConditionFailed, Outcome.NotApplied,
        "another client changed the function libraries at the same time; retry");

    /// <inheritdoc/>
    protected override SiteRole Site => records.Settings.Site;

    /// <inheritdoc/>
    protected override Progress Check(Change change)
    {
        if (change.Proposed?.Libraries is not { } update || records.StoredLibraries is not { } state || state.Version < update.Version)
        {
            return Progress.Pending;
        }

        if (LibraryRecords.FindMaker(state, update.Version) is not { } winner)
        {
            return Fail(change, new Fault(FaultCode.Timeout, Outcome.Unknown,
                "it is unknown whether the change was applied, because the function libraries changed too many times during the request; "
                + "check FUNCTION LIST"));
        }

        if (winner != update.Id)
        {
            return Fail(change, Conflict);
        }

        change.CommittedMicros ??= NowMicros;
        long untilMicros = Math.Min(change.CommittedMicros.Value + SpreadTimeoutMicros, change.Request.DeadlineMicros);
        return NowMicros < untilMicros && !peers.AllKnow(update.Version) ? Progress.Committed : Succeed(change, update.Version);
    }

    /// <summary>A change applies to one version of the libraries, so a retry proposes the same command again.</summary>
    protected override (SystemCommand? Command, Fault? Fault) Plan(Change change)
    {
        if (change.Proposed is not null)
        {
            return (change.Proposed, null);
        }

        if (ReadJson(change, LibraryJson.Default.LibraryChange) is not { Put: not null, Removed: not null } wanted)
        {
            return (null, BadRequest("the request to change the function libraries is malformed"));
        }

        return wanted.Version != (records.StoredLibraries?.Version ?? 0) || wanted.Version != records.Libraries.Version ? (null, Conflict)
            : records.Libraries.After(wanted).IsTooLarge() ? (null, BadRequest(FunctionLibraries.TooLarge))
            : (new SystemCommand { Libraries = ToUpdate(wanted) }, null);
    }

    private LibraryUpdate ToUpdate(LibraryChange wanted) => new()
    {
        Version = wanted.Version + 1,
        Id = random.NextUInt64(),
        RemovesAll = wanted.RemovesAll,
        Removed = { wanted.Removed },
        Put = { wanted.Put.Select(library => new LibraryRecord { Name = library.Name, Text = ByteString.CopyFrom(library.Text.Span) }) },
    };
}
