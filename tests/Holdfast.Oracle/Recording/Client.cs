using System.Diagnostics;
using Holdfast.Oracle.Protocol;
using Holdfast.Oracle.Workload;

namespace Holdfast.Oracle.Recording;

/// <summary>A connection that records its requests and their results.</summary>
internal sealed class Client(int number, int node, RespConnection connection) : IDisposable
{
    private readonly List<Operation> _operations = [];

    public IReadOnlyList<Operation> Operations => _operations;

    /// <summary>Why the connection ended. The client sends nothing after that.</summary>
    public IOException? Failure { get; private set; }

    /// <summary>Whether the error says that the request had no effect, because the cluster was unavailable.</summary>
    private static bool IsRefusal(Reply reply) => reply.IsError("TRYAGAIN ") || reply.IsError("CLUSTERDOWN ") || reply.IsError("LOADING ");

    public void Run(params Request[] pipeline)
    {
        if (Failure is not null)
        {
            return;
        }

        long sent = Stopwatch.GetTimestamp();
        int answered = 0;
        try
        {
            connection.Send(pipeline.SelectMany(request => request.Wire));
            for (; answered < pipeline.Length; answered++)
            {
                Request request = pipeline[answered];
                Reply reply = ResultOf(connection.Read(request.Wire.Length));
                _operations.Add(new Operation(number, node, request, sent, Stopwatch.GetTimestamp(), reply, OutcomeOf(request, reply)));
            }
        }
        catch (IOException failure)
        {
            Failure = failure;
            long now = Stopwatch.GetTimestamp();
            _operations.AddRange(pipeline[answered..].Select(
                lost => new Operation(number, node, lost, sent, now, null, Outcome.Unknown)));
        }
    }

    public void Dispose() => connection.Dispose();

    // An error while a transaction is queued is the cause of its EXECABORT.
    private static Reply ResultOf(Reply[] replies) =>
        replies[^1].IsError("EXECABORT ") ? replies.First(reply => reply != Reply.Ok && reply != Reply.Queued) : replies[^1];

    private Outcome OutcomeOf(Request request, Reply reply)
    {
        bool hasWatchFailed = _operations.Exists(earlier => earlier.Request == request.Watch && earlier.Outcome != Outcome.Completed);
        if (IsRefusal(reply) || (hasWatchFailed && reply.IsError("EXECABORT ")))
        {
            return Outcome.NotApplied;
        }

        return reply.IsError("UNKNOWN ") ? Outcome.Unknown : Outcome.Completed;
    }
}
