using Holdfast.Consensus;
using Holdfast.Primitives;

namespace Holdfast.Runtime.Durability.Checksums;

/// <summary>The checksums that the replicas of one partition had after each of the last entries that asked for them.</summary>
internal sealed class StateSums
{
    /// <summary>Nodes tell each other of theirs within a second or two, in which few such entries come.</summary>
    private const int KeptEntries = 4;

    private readonly SortedList<LogIndex, Dictionary<ReplicaId, ulong>> _known = [];
    private bool _hasNews;

    /// <summary>The last entry after which this replica's own is known, and the checksum; zeros while there is none.</summary>
    public (LogIndex Index, ulong Checksum) Own { get; private set; }

    /// <summary>Notes this replica's own.</summary>
    public void NoteOwn(ReplicaId self, LogIndex index, ulong checksum)
    {
        Own = (index, checksum);
        Note(self, index, checksum);
    }

    /// <summary>The state is not what it was then: it is to be compared anew.</summary>
    public void ForgetOwn() => Own = default;

    /// <summary>Notes what a replica had after an entry.</summary>
    public void Note(ReplicaId replica, LogIndex index, ulong checksum)
    {
        if (!_known.TryGetValue(index, out Dictionary<ReplicaId, ulong>? sums))
        {
            _known.Add(index, sums = []);
        }

        _hasNews |= !sums.TryGetValue(replica, out ulong before) || before != checksum;
        sums[replica] = checksum;
        if (_known.Count > KeptEntries)
        {
            _known.RemoveAt(0);
        }
    }

    /// <summary>Whether something was noted since the last call.</summary>
    public bool TakeNews()
    {
        bool hasNews = _hasNews;
        _hasNews = false;
        return hasNews;
    }

    /// <summary>The state was replaced: what is known of the one before does not concern it.</summary>
    public void Clear()
    {
        _known.Clear();
        Own = default;
    }

    /// <summary>
    /// Judges by the newest entry that shows something: a majority that agrees, or replicas that differ. Null while none does.
    /// </summary>
    public (LogIndex Index, ChecksumVerdict ChecksumVerdict)? Judge(Configuration configuration)
    {
        ReplicaId[] voters = [.. configuration.Voters.Union(configuration.OutgoingVoters)];
        for (int i = _known.Count - 1; i >= 0; i--)
        {
            var judgement = ChecksumVerdict.Of(voters, _known.GetValueAtIndex(i));
            if (judgement.Agreeing.Count > 0 || judgement.IsSplit)
            {
                return (_known.GetKeyAtIndex(i), judgement);
            }
        }

        return null;
    }
}
