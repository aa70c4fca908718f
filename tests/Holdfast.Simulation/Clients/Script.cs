namespace Holdfast.Simulation;

/// <summary>Makes an operation of a client, at a moment that is given.</summary>
internal delegate ClientOperation Ask(ClientOperation moment);

/// <summary>A client's operations as a sequence of steps, each of which can look at the answer to the one before.</summary>
internal sealed class Script : IWorkload
{
    private readonly int _client;
    private readonly IEnumerator<Ask> _steps;

    public Script(int client, Func<Script, IEnumerable<Ask>> steps)
    {
        _client = client;
        _steps = steps(this).GetEnumerator();
    }

    /// <summary>What came of the last step.</summary>
    public ClientOperation Last { get; private set; } = null!;

    public ClientOperation? Next(long moment, long now) =>
        _steps.MoveNext() ? _steps.Current(new ClientOperation { Invoked = moment, InvokedAt = now, Client = _client, Key = "", Operation = default }) : null;

    public void Saw(ClientOperation finished) => Last = finished;

    /// <summary>One step, as often as it takes.</summary>
    public IEnumerable<Ask> UntilDone(Ask ask)
    {
        do
        {
            yield return ask;
        }
        while (Last.Outcome != OperationOutcome.Done);
    }
}
