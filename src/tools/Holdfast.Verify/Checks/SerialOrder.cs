using System.Globalization;
using Holdfast.Api;

namespace Holdfast.Verify;

/// <summary>
/// Checks that everything done with lists and counters, whether on one key or on several, has one order that agrees with real time and with what each
/// operation saw: strict serializability. The tags of a list and the sums of a counter tell who came before whom, and the order exists if that never
/// leads in a circle (Adya 1999; Elle, Kingsbury and Alvaro 2020). That each list and counter is right for itself is for others to say.
/// </summary>
internal sealed class SerialOrder
{
    private readonly Dictionary<ClientOperation, int> _places = new(ReferenceEqualityComparer.Instance);
    private readonly List<ClientOperation?> _nodes = [];
    private readonly List<List<int>> _next = [];

    /// <summary>The shortest circle that was found, for a person; null when there is none.</summary>
    public static string? Check(IReadOnlyList<ClientOperation> operations)
    {
        SerialOrder order = new();
        string[] keys = [.. operations.SelectMany(KeysOf).Distinct(StringComparer.Ordinal).Order(StringComparer.Ordinal)];
        foreach (string key in keys)
        {
            order.AddVersions([.. SharedKeys.IsCounter(key) ? OfCounter(operations, key) : OfList(operations, key)]);
        }

        order.AddTime();
        return order.ShortestCircle() is { } circle
            ? $"dependency cycle: each operation below must come before the next one, and the last before the first\n  "
                + $"{string.Join("\n  ", circle)}"
            : null;
    }

    private static IEnumerable<string> KeysOf(ClientOperation operation) =>
        (operation.Operation == Operation.Batch ? operation.Parts.Select(part => part.Key) : [operation.Key]).Where(key => SharedKeys.IsList(key) || SharedKeys.IsCounter(key));

    private static IEnumerable<Access> OfList(IReadOnlyList<ClientOperation> operations, string key)
    {
        ListEvent[] events = ListEvent.Of(operations, key);
        string longest = events.Where(e => e.IsRead).Select(e => e.Value).MaxBy(value => value.Length) ?? "";
        Dictionary<string, int> versions = new(StringComparer.Ordinal);
        foreach (string tag in ListOrder.Tags(longest))
        {
            versions.TryAdd(tag, versions.Count + 1);
        }

        return events.Where(e => e.IsRead || versions.ContainsKey(e.Tag!))
            .Select(e => new Access(e.Source, e.IsRead ? ListOrder.Tags(e.Value).Count() : versions[e.Tag!], !e.IsRead));
    }

    private static IEnumerable<Access> OfCounter(IReadOnlyList<ClientOperation> operations, string key) =>
        from operation in operations
        where operation.Outcome == OperationOutcome.Done
        from part in operation.TakenApart()
        where part.Key == key
        let isWrite = part.Operation == Operation.Increment
        select new Access(operation, isWrite ? part.Number : part.Found ? long.Parse(part.Read, CultureInfo.InvariantCulture) : 0, isWrite);

    /// <summary>Whoever wrote a version comes before who read it, and before whoever wrote the next one; and who read it comes before that one, too.</summary>
    private void AddVersions(Access[] accesses)
    {
        int[] writers = new int[accesses.Select(access => access.Version).DefaultIfEmpty(0).Max() + 2];
        Array.Fill(writers, -1);
        foreach (Access write in accesses.Where(access => access.IsWrite))
        {
            writers[write.Version] = PlaceOf(write.Source);
        }

        for (int version = 1; version < writers.Length; version++)
        {
            // Nobody may have been told of it.
            writers[version] = writers[version] < 0 ? Add(null) : writers[version];
            AddEdge(writers[version - 1], writers[version]);
        }

        foreach (Access read in accesses.Where(access => !access.IsWrite))
        {
            int reader = PlaceOf(read.Source);
            AddEdge(writers[read.Version], reader);
            AddEdge(reader, writers[read.Version + 1]);
        }
    }

    /// <summary>Whoever was answered before another asked comes first. The ends form a chain, so that there are few edges.</summary>
    private void AddTime()
    {
        int[] ended = [.. _places.Values.Where(place => _nodes[place]!.Completed != long.MaxValue).OrderBy(place => _nodes[place]!.Completed)];
        int[] ends = [.. ended.Select(_ => Add(null))];
        for (int i = 0; i < ended.Length; i++)
        {
            AddEdge(ended[i], ends[i]);
            AddEdge(i == 0 ? -1 : ends[i - 1], ends[i]);
        }

        int before = -1;
        foreach (int place in _places.Values.OrderBy(place => _nodes[place]!.Invoked))
        {
            while (before + 1 < ended.Length && _nodes[ended[before + 1]]!.Completed < _nodes[place]!.Invoked)
            {
                before++;
            }

            AddEdge(before < 0 ? -1 : ends[before], place);
        }
    }

    private IEnumerable<ClientOperation>? ShortestCircle()
    {
        int[]? shortest = null;
        foreach (int start in InCircles().Where(place => _nodes[place] is not null))
        {
            int[]? circle = WayBackTo(start);
            shortest = circle is not null && (shortest is null || circle.Length < shortest.Length) ? circle : shortest;
        }

        return shortest?.Select(place => _nodes[place]).OfType<ClientOperation>();
    }

    /// <summary>What is left once all are taken away that nobody is left to come before: circles, and what follows from them.</summary>
    private int[] InCircles()
    {
        int[] earlier = new int[_nodes.Count];
        foreach (int next in _next.SelectMany(next => next))
        {
            earlier[next]++;
        }

        Queue<int> free = new(Enumerable.Range(0, earlier.Length).Where(place => earlier[place] == 0));
        while (free.TryDequeue(out int place))
        {
            earlier[place] = -1;
            foreach (int next in _next[place].Where(next => --earlier[next] == 0))
            {
                free.Enqueue(next);
            }
        }

        return [.. Enumerable.Range(0, earlier.Length).Where(place => earlier[place] > 0)];
    }

    private int[]? WayBackTo(int start)
    {
        Dictionary<int, int> from = [];
        Queue<int> reached = new([start]);
        while (reached.TryDequeue(out int place))
        {
            foreach (int next in _next[place].Where(next => from.TryAdd(next, place)))
            {
                reached.Enqueue(next);
            }

            if (from.TryGetValue(start, out int last))
            {
                List<int> way = [start];
                for (int at = last; at != start; at = from[at])
                {
                    way.Insert(1, at);
                }

                return [.. way];
            }
        }

        return null;
    }

    private int PlaceOf(ClientOperation operation)
    {
        if (!_places.TryGetValue(operation, out int place))
        {
            _places.Add(operation, place = Add(operation));
        }

        return place;
    }

    private int Add(ClientOperation? operation)
    {
        _nodes.Add(operation);
        _next.Add([]);
        return _nodes.Count - 1;
    }

    private void AddEdge(int before, int after)
    {
        if (before >= 0 && before != after)
        {
            _next[before].Add(after);
        }
    }

    /// <summary>An operation wrote a version of a key, or read it.</summary>
    private readonly record struct Access(ClientOperation Source, long Version, bool IsWrite);
}
