namespace Holdfast.Resp.Search;

/// <summary>
/// Stops a connection's query when its client has left. A close looks like a half-close, after which a client still reads its replies, so
/// the query must also have run for a second.
/// </summary>
internal sealed class QueryWatch(SessionContext context, RequestSender requests)
{
    private const int IntervalMs = 1_000;

    private bool _isScheduled;

    public IndexCommand? Running { get; private set; }

    public void Begin(IndexCommand query)
    {
        Running = query;
        Schedule();
    }

    public void End(IndexCommand query) => Running = Running == query ? null : Running;

    // One timer serves all queries of a second.
    private void Schedule()
    {
        if (!_isScheduled && !context.IsCall && Running is { Number: var number })
        {
            _isScheduled = true;
            context.Output.PostAfter(IntervalMs, () => Check(number));
        }
    }

    private void Check(ulong number)
    {
        _isScheduled = false;
        if (context.IsDisposed)
        {
            return;
        }

        if (Running?.Number == number && context.Output.IsClosedByClient)
        {
            Running.Stop();
            requests.Flush();
        }

        Schedule();
    }
}
