using Holdfast.Api;
using Holdfast.Rest.Problems;

namespace Holdfast.Rest.Calls;

/// <summary>How fresh a read must be, and who may answer it.</summary>
/// <param name="Flags">The flags that say so.</param>
/// <param name="MaxStalenessMs">For how long what a replica answers from may have been out of date; null: only the leader answers.</param>
internal readonly record struct ReadConsistency(RequestFlags Flags, uint? MaxStalenessMs)
{
    /// <summary>No replica is refused for being staler than this where the client sets no bound; but it looks first, so that the answer can say how stale it is.</summary>
    private const uint UnboundedMs = 1_000;

    /// <summary>The parameters of a query that say it.</summary>
    public static ReadOnlySpan<string> Parameters => Names;

    private static readonly string[] Names = ["consistency", "max_staleness", "read_from"];

    /// <summary>Reads a call's parameters.</summary>
    public static Problem? Read(RestCall call, out ReadConsistency consistency)
    {
        consistency = default;
        string? from = call.Query.Text("read_from");
        if (from is not (null or "leader" or "replica"))
        {
            return Problem.Of(FaultCode.BadRequest, "'read_from' must be 'leader' or 'replica'.");
        }

        string? bound = call.Query.Text("max_staleness");
        switch (call.Query.Text("consistency"))
        {
            case null or "linearizable" when bound is null:
                consistency = new ReadConsistency(RequestFlags.None, from == "replica" ? 0 : null);
                return null;
            case "stale" when from == "leader":
                return Problem.Of(FaultCode.BadRequest,
                    "'read_from=leader' requires 'consistency=linearizable', because any replica can serve a stale read.");
            case "stale" when bound is null:
                consistency = new ReadConsistency(RequestFlags.Stale, UnboundedMs);
                return null;
            case "stale":
                return ReadBound(bound, out consistency);
            case null or "linearizable":
                return Problem.Of(FaultCode.BadRequest, "'max_staleness' requires 'consistency=stale'.");
            default:
                return Problem.Of(FaultCode.BadRequest, "'consistency' must be 'linearizable' or 'stale'.");
        }
    }

    /// <summary>Puts it on a read that is else complete.</summary>
    public void Mark(ref Request read)
    {
        read.Flags |= Flags;
        read.MaxStalenessMs = MaxStalenessMs;
    }

    private static Problem? ReadBound(string text, out ReadConsistency consistency)
    {
        bool valid = Durations.TryRead(text, out long milliseconds);
        consistency = new ReadConsistency(RequestFlags.None, (uint)Math.Min(milliseconds, uint.MaxValue));
        return valid ? null : Problem.Of(FaultCode.BadRequest,
            "'max_staleness' must be an integer with a unit ('ms', 's', 'm', 'h' or 'd'), such as 500ms.");
    }
}
