namespace Holdfast.Consensus;

/// <summary>Runs to an election timeout, drawn anew each time so that votes rarely split (Ongaro §3.4).</summary>
internal struct ElectionTimer
{
    private int _timeout;

    /// <summary>The tick at which the timeout passes.</summary>
    public long Deadline { get; private set; }

    /// <summary>Starts again, with a timeout drawn from the range of the options.</summary>
    public void Restart(RaftReplica replica)
    {
        _timeout = replica.Random.Next(replica.Options.ElectionTicksMin, replica.Options.ElectionTicksMax + 1);
        Rewind(replica);
    }

    /// <summary>Starts again with the same draw.</summary>
    public void Rewind(RaftReplica replica) => Deadline = replica.Now + replica.Stretch(_timeout);
}
