using Holdfast.Consensus;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Groups;

namespace Holdfast.Runtime.Durability.Snapshots;

/// <summary>
/// The snapshots that wait for their turn, in order of arrival. Each keeps its first piece, and its leader sends no other until that one is
/// stored.
/// </summary>
internal sealed class ReceptionQueue
{
    private readonly List<Waiting> _waiting = [];

    /// <summary>The snapshot whose turn is next; null if none waits.</summary>
    public Waiting? First => _waiting.Count > 0 ? _waiting[0] : null;

    /// <summary>Adds a snapshot. If another one of its group waits, it takes that one's place.</summary>
    public void Add(Replica replica, in SnapshotWriteRequest firstPiece)
    {
        var waiting = new Waiting(replica, replica.Raft.Term, firstPiece with { Data = firstPiece.Data.ToArray() });
        int place = _waiting.FindIndex(other => other.Replica.Group == replica.Group);
        if (place < 0)
        {
            _waiting.Add(waiting);
        }
        else
        {
            _waiting[place] = waiting;
        }
    }

    /// <summary>Removes a group's snapshot, if one waits.</summary>
    public void Remove(GroupId group) => _waiting.RemoveAll(waiting => waiting.Replica.Group == group);

    /// <summary>A snapshot that the leader of <paramref name="Term"/> has begun to send.</summary>
    internal sealed record Waiting(Replica Replica, Term Term, SnapshotWriteRequest FirstPiece);
}
