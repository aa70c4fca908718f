using Holdfast.Api;

namespace Holdfast.Keyspace;

/// <summary>What the deletion of an entry does about the consumer groups that refer to it.</summary>
internal enum ReferencePolicy : byte
{
    /// <summary>KEEPREF: the entry stays pending.</summary>
    Keep,

    /// <summary>DELREF: the entry is no longer pending in any group.</summary>
    Delete,

    /// <summary>ACKED: the entry is deleted only if all groups have read and acknowledged it.</summary>
    Acknowledged,
}

/// <summary>Finds and removes the references of a stream's groups to its entries. The groups must not change meanwhile.</summary>
internal sealed class GroupReferences
{
    private readonly StreamEdit _stream;
    private readonly List<byte[]> _groupsWithPending = [];

    public GroupReferences(StreamEdit stream)
    {
        _stream = stream;
        StreamView view = stream.View;
        foreach (StreamItem group in view.In(view.Groups))
        {
            stream.Meter.Add(2 * WorkMeter.TreeSteps);
            LastReadByAll = group.Id < LastReadByAll ? group.Id : LastReadByAll;
            if (view.PendingOf(group.Group).Count > 0)
            {
                _groupsWithPending.Add(group.Group.ToArray());
            }
        }
    }

    public StreamId LastReadByAll { get; } = StreamId.Max;

    /// <summary>How many lookups one entry takes at most.</summary>
    public int LookupsPerEntry => _groupsWithPending.Count;

    public static ReferencePolicy? ParsePolicy(ReadOnlySpan<byte> word) =>
        word.Is("keepref"u8) ? ReferencePolicy.Keep
        : word.Is("delref"u8) ? ReferencePolicy.Delete
        : word.Is("acked"u8) ? ReferencePolicy.Acknowledged
        : null;

    /// <summary>Applies a policy to an entry, and returns whether the entry may be deleted.</summary>
    public bool Release(StreamId id, ReferencePolicy policy)
    {
        for (int i = 0; policy != ReferencePolicy.Keep && i < _groupsWithPending.Count; i++)
        {
            var pending = new StreamItem { Part = StreamPart.Pending, Group = _groupsWithPending[i], Id = id };
            _stream.Meter.Add(WorkMeter.TreeSteps);
            if (policy == ReferencePolicy.Delete)
            {
                _stream.Take(pending);
            }
            else if (_stream.View.TryGet(pending, out _))
            {
                return false;
            }
        }

        return policy != ReferencePolicy.Acknowledged || id <= LastReadByAll;
    }
}
