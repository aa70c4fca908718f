using Holdfast.Oracle.Recording;

namespace Holdfast.Oracle.Checking;

/// <summary>The messages that the subscribers received, by the index of the operation that published them.</summary>
internal sealed class Deliveries
{
    private readonly History _history;
    private readonly int[][] _publishers;
    private readonly HashSet<(int First, int Second)> _arrivals = [];

    public Deliveries(History history)
    {
        _history = history;
        _publishers = [.. history.Messages.Select(messages => messages.Select(PublisherOf).ToArray())];
        foreach (int[] publishers in _publishers)
        {
            _arrivals.UnionWith(publishers.SelectMany((first, at) => publishers.Skip(at + 1).Select(second => (first, second))));
        }

        _arrivals.RemoveWhere(pair => pair.First == pair.Second);
    }

    public bool HasMessageOf(int operation) => _publishers.Any(publishers => publishers.Contains(operation));

    /// <summary>Whether some subscriber received a message of the first operation before one of the second.</summary>
    public bool ArrivedBefore(int first, int second) => _arrivals.Contains((first, second));

    /// <summary>Whether each subscriber received these messages from the operation. After a failure, some may be missing.</summary>
    public bool Match(int operation, string[] published) => _history.Messages.Index().All(subscriber =>
    {
        string[] received = [.. subscriber.Item.Where((_, at) => _publishers[subscriber.Index][at] == operation)];
        return received.SequenceEqual(_history.WasHealthy ? published : published.Where(received.Contains));
    });

    /// <summary>Describes a message that is wrong in every serial order; null if there is none.</summary>
    public string? FindDifference(RequiredOrder order)
    {
        if (_history.Messages.SelectMany(messages => messages).FirstOrDefault(message => PublisherOf(message) < 0) is { } unexpected)
        {
            return $"The message {unexpected} arrived, but no request that can have taken effect publishes it.";
        }

        return _arrivals
            .Where(pair => order.Precedes(_history, pair.Second, pair.First) && (_history.WasHealthy || IsOnePublisher(pair)))
            .Select(pair => $"A message of #{pair.First} arrived before one of #{pair.Second}, which must take effect first.")
            .FirstOrDefault();
    }

    private bool IsOnePublisher((int First, int Second) pair)
    {
        Operation a = _history.Operations[pair.First], b = _history.Operations[pair.Second];
        return a.Client == b.Client && a.Request.IsPublish && b.Request.IsPublish;
    }

    private int PublisherOf(string message) => Array.FindIndex(
        _history.Operations,
        operation => operation.Outcome != Outcome.NotApplied && operation.Request.Tags.Contains(message.Split(':')[0]));
}
