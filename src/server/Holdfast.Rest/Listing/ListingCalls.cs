using Holdfast.Api;
using Holdfast.Rest.Calls;
using Holdfast.Rest.Gate;
using Holdfast.Rest.Problems;

namespace Holdfast.Rest.Listing;

/// <summary>Lists pairs over all partitions. Thread-safe.</summary>
internal sealed class ListingCalls(IRequestGate gate, GateCallPool calls)
{
    /// <summary>
    /// <c>GET /v1/kv</c>: all pairs of a range in the order of unsigned bytes, streamed. The first pages are there before the
    /// answer begins, so that most failures are a status and not a broken stream.
    /// </summary>
    public async ValueTask<Problem?> ListAsync(RestCall call)
    {
        if (ListingQuery.Read(call, out ListingQuery query) is { } refusal)
        {
            return refusal;
        }

        // A listing of a range without readable keys sends no request that could be refused.
        if (calls.Refuse(call.Login, new Request { Operation = Operation.List, Flags = query.Flags }) is { } denial)
        {
            return Problem.Of(denial);
        }

        query = query with { Range = query.Range.Narrow(call.Login.User, query.Needs) };
        await using var moment = new KeptMoment(gate, call.Login, calls);
        if (query.IsSnapshot)
        {
            if (await moment.BeginAsync(query.Options.TimeoutMs, call.Aborted) is { } unavailable)
            {
                return unavailable;
            }

            query = query with { Moment = moment.Id, MomentPartitions = moment.Partitions };
        }

        using var cursors = new MergedCursors(new LayoutRetry(gate, query.Options.TimeoutMs), query, call, calls);
        if (await cursors.OpenAsync(call.Aborted) is { } problem)
        {
            return problem;
        }

        bool lines = Accepted.Prefers(call.Http.Request.Headers.Accept, ListingOutput.LinesType, over: ListingOutput.DocumentType);
        call.NameStaleness(cursors.StalenessMs);
        call.Response.Headers.Vary = "Accept";
        call.Response.ContentType = lines ? ListingOutput.LinesType : ListingOutput.DocumentType;
        if (!call.IsHead)
        {
            using ListingOutput output = lines ? new LinesOutput(call, query.Shown) : new DocumentOutput(call, query.Shown);
            await StreamAsync(cursors, query, output, call.Aborted);
            await call.Response.BodyWriter.FlushAsync(call.Aborted);
        }

        return null;
    }

    private static async ValueTask StreamAsync(MergedCursors cursors, ListingQuery query, ListingOutput output, CancellationToken aborted)
    {
        for (long left = query.Limit; cursors.First is { } cursor; left--)
        {
            byte[] folder = query.Folders.Of(cursor.Key).ToArray();
            if (folder.Length > 0)
            {
                output.WriteFolder(folder);
            }
            else
            {
                cursor.WriteTo(output);
            }

            await output.FlushAsync();
            if (left == 1 && folder.Length == 0)
            {
                output.End(cursors.HasNext ? cursor.Key : default);
                return;
            }

            if (await (folder.Length == 0 ? cursors.MoveAsync(aborted) : cursors.LeaveAsync(folder, aborted)) is { } problem)
            {
                output.Fail(problem);
                return;
            }

            if (left == 1)
            {
                output.End(cursors.First is null ? default : folder);
                return;
            }
        }

        output.End(default);
    }
}
