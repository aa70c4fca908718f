using Holdfast.Api;

namespace Holdfast.Simulation;

/// <summary>Waits for one element of a queue, until it has one: what must come to its end in calm, where somebody adds one for each who waits.</summary>
internal sealed class LastWait(int client, string queue) : IWorkload
{
    private const long WaitMs = 1_000;

    private readonly UInt128 _ticket = new(ulong.MaxValue, (ulong)client);
    private bool _hasWaited;
    private bool _isTurn;
    private bool _isOver;

    /// <summary>Whether the client disappears when its turn comes, without taking the element.</summary>
    public bool SkipsItsTurn { get; init; }

    public ClientOperation? Next(long moment, long now)
    {
        var asked = new ClientOperation { Invoked = moment, InvokedAt = now, Client = client, Key = queue, Operation = Operation.Await };
        return _isOver || (_hasWaited && SkipsItsTurn) ? null
            : _isTurn ? QueueWorkload.Take(asked, queue)
            : QueueWorkload.Await(asked, queue, WaitMs, new ElementWait(KeyType.List, _hasWaited, _ticket));
    }

    public void Saw(ClientOperation finished)
    {
        _isOver = finished.Operation != Operation.Await && finished.Read != CollectionModel.Nothing;
        _isTurn = finished.Operation == Operation.Await && finished.Found;
        _hasWaited = true;
    }
}

/// <summary>Pops from a queue until it is empty.</summary>
internal sealed class DrainQueue(int client, string queue) : IWorkload
{
    private bool _isOver;

    public ClientOperation? Next(long moment, long now) => _isOver ? null
        : QueueWorkload.Take(new() { Invoked = moment, InvokedAt = now, Client = client, Key = queue, Operation = Operation.Call }, queue);

    public void Saw(ClientOperation finished) =>
        _isOver = finished.Outcome != OperationOutcome.Done || finished.Read == CollectionModel.Nothing;
}

/// <summary>Adds so many elements to a queue at once.</summary>
internal sealed class AddLast(int client, string queue, int count) : IWorkload
{
    private bool _isOver;

    public ClientOperation? Next(long moment, long now)
    {
        var asked = new ClientOperation { Invoked = moment, InvokedAt = now, Client = client, Key = queue, Operation = Operation.Call };
        string[] elements = [.. Enumerable.Range(1, count).Select(number => $"{client}:{CollectionModel.TextOf(number)}:")];
        return _isOver ? null : CollectionWorkload.Ask(asked, CollectionWorkload.Call(Function.RPush, queue, elements));
    }

    public void Saw(ClientOperation finished) => _isOver = true;
}
