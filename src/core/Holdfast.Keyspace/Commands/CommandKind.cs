namespace Holdfast.Keyspace;

/// <summary>What a command does. Stored in the log: numbers are never changed or reused.</summary>
public enum CommandKind : byte
{
    /// <summary>Sets a key's value and deadline.</summary>
    Put = 1,

    /// <summary>Adds bytes to the end of a value; creates the key when absent; keeps the deadline.</summary>
    Append = 2,

    /// <summary>Removes a key.</summary>
    Delete = 3,

    /// <summary>Adds to a decimal integer; an absent key counts as 0; keeps the deadline.</summary>
    Increment = 4,

    /// <summary>Removes a bounded number of keys of a range, in key order.</summary>
    Clear = 5,

    /// <summary>Removes all keys.</summary>
    Flush = 6,

    /// <summary>Sets or takes away the deadline of a key that exists.</summary>
    Expire = 7,

    /// <summary>Moves group time and removes a bounded number of keys that have expired, or that a flush has left.</summary>
    Advance = 8,

    /// <summary>Carries out operations on several keys, see <see cref="BatchMode"/>. Those below are for batches alone.</summary>
    Batch = 9,

    /// <summary>Gives a value, deadline and revision.</summary>
    Get = 10,

    /// <summary>Gives a value's length, deadline and revision.</summary>
    Measure = 11,

    /// <summary>Fails when a condition is not met.</summary>
    Check = 12,

    /// <summary>Puts the value and deadline of a key under another.</summary>
    Copy = 13,

    /// <summary>Moves a key with its value and deadline, over what is there.</summary>
    Rename = 14,

    /// <summary>Changes no key: begins a session, keeps it alive, or moves its lowest open number on. Keeps no result.</summary>
    Touch = 15,

    /// <summary>Carries out a function on the keys that it names; also in a batch.</summary>
    Call = 16,

    /// <summary>Raises <see cref="KeyspaceState.FeatureLevel"/>. Never in a batch.</summary>
    Level = 17,

    /// <summary>Tries operations out, and locks their names until a <see cref="Finish"/>, if they can be done. With the three below: a transaction over several partitions.</summary>
    Prepare = 18,

    /// <summary>Carries out a transaction's operations here, at its home, which commits it: once all others have prepared.</summary>
    Decide = 19,

    /// <summary>Carries out what was prepared, or drops it. At home: all others have.</summary>
    Finish = 20,

    /// <summary>Asks, at home, whether a transaction was committed. One that was not is over.</summary>
    Resolve = 21,

    /// <summary>Changes nothing: all replicas compare the states that they have after it. Never in a batch.</summary>
    Compare = 22,

    /// <summary>Changes no key: revisions go on after a later one, and the changes until then are told no more. Never in a batch.</summary>
    Skip = 23,

    /// <summary>Removes all keys of a numbered database.</summary>
    FlushDatabase = 24,

    /// <summary>Removes the keys that a leader chose to make room, unless they changed since or a transaction holds them. Never in a batch.</summary>
    Evict = 25,

    /// <summary>What scripts have read and written in the partition (<see cref="Api.ScriptEffects"/>). Only in a batch.</summary>
    Effects = 26,

    /// <summary>Gives an absent key a mark, or renews it (<see cref="AbsenceMarks"/>). Never in a batch.</summary>
    MarkAbsent = 27,

    /// <summary>Raises <see cref="KeyspaceState.MaxValueBytes"/>. Never in a batch.</summary>
    ValueLimit = 28,

    /// <summary>Lists or counts keys (<see cref="Redis.ListingQuery"/>), and locks their range. Only in the batch of a prepare.</summary>
    Listing = 29,

    /// <summary>Frees the results that a <see cref="SessionRelease"/> closes. Never in a batch.</summary>
    ReleaseResults = 30,

    /// <summary>Moves the keys of some slots into a <see cref="Parcel"/>, and gives the slots up. Never in a batch.</summary>
    GiveSlots = 31,

    /// <summary>Inserts the keys of a <see cref="Parcel"/>, and takes their slots. Never in a batch.</summary>
    TakeSlots = 32,

    /// <summary>Frees the <see cref="Parcel"/> of a move. Never in a batch.</summary>
    DropParcel = 33,

    /// <summary>After a quorum loss: the partition owns exactly the slots that a layout gives it. Never in a batch.</summary>
    ResetSlots = 34,
}

/// <summary>
/// How a command is to be carried out. Stored in the log: bits are never changed or reused. Bits 8..15 are for header blocks.
/// </summary>
[Flags]
public enum CommandFlags : ushort
{
    /// <summary>Nothing special.</summary>
    None = 0,

    /// <summary>A put, delete or expire gives the value before in <see cref="ApplyResult.Payload"/>.</summary>
    ReturnOldValue = 1,

    /// <summary>
    /// The command carries a deadline: <see cref="ExpiryKind.At"/>. The codec sets and clears this bit
    /// and the next two itself, and those of blocks.
    /// </summary>
    HasDeadline = 2,

    /// <summary>The command carries a time to live: <see cref="ExpiryKind.After"/>.</summary>
    HasTimeToLive = 4,

    /// <summary>A put keeps the deadline: <see cref="ExpiryKind.Keep"/>.</summary>
    KeepDeadline = 8,

    /// <summary>A copy or rename applies when its destination does not exist alone. For the caller to set, as the first.</summary>
    IfDestinationAbsent = 16,

    /// <summary>
    /// Each key that a clear removes has a revision of its own, as a watch needs. Set by <see cref="Command.Clear"/>; clears stored by
    /// older programs lack it, and have one revision for all that they removed.
    /// </summary>
    RevisionPerKey = 32,

    /// <summary>The key of a put or delete was created in a private copy. It loses its mark even if it stays absent here.</summary>
    Transient = 64,

    /// <summary>A check doesn't count as a use of its key.</summary>
    NoUse = Transient,

    /// <summary>A measure counts as a use of its key.</summary>
    Use = Transient,

    /// <summary>A clear ends with the first and the last of the slots that it is limited to.</summary>
    HasSlots = Transient,

    /// <summary>A copy or rename puts only the elements that a watch shows into the history. From level 19 on.</summary>
    Brief = Transient,

    /// <summary>A block with the leader's time goes before the fields: <see cref="Command.StampMs"/>.</summary>
    HasStamp = 1 << 8,

    /// <summary>A block says which command of which session it is: <see cref="Command.Origin"/>.</summary>
    HasSession = 1 << 9,

    /// <summary>A block holds an idempotency token: <see cref="Command.Origin"/>.</summary>
    HasToken = 1 << 10,

    /// <summary>A block holds <see cref="Command.ResultLimit"/>.</summary>
    HasResultLimit = 1 << 11,

    /// <summary>A block holds <see cref="Command.Start"/>.</summary>
    HasStart = 1 << 12,

    /// <summary>The block of the idempotency token ends with <see cref="CommandOrigin.Slot"/>.</summary>
    HasTokenSlot = 1 << 13,

    /// <summary>A block holds <see cref="Command.Writer"/>.</summary>
    HasWriter = 1 << 14,
}
