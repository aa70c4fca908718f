namespace Holdfast.Api;

/// <summary>What a request asks of one partition. The numbers are on the wire: never change or reuse one.</summary>
public enum Operation : byte
{
    /// <summary>The value of a key.</summary>
    Get = 1,

    /// <summary>Whether a key exists, and the length of its value, without the value. See also <see cref="UseMeasure"/>.</summary>
    Measure = 2,

    /// <summary>Sets a key to a value.</summary>
    Put = 3,

    /// <summary>Appends to a key's value; creates the key when absent.</summary>
    Append = 4,

    /// <summary>Removes a key.</summary>
    Delete = 5,

    /// <summary>Adds <see cref="Request.Argument"/> to the integer that a key holds.</summary>
    Increment = 6,

    /// <summary>
    /// A page of a partition's pairs in the order of unsigned bytes. With a <see cref="Request.Revision"/>, of each value at most so many bytes are shown, up to
    /// <see cref="Limits.MaxPreviewBytes"/>; versions that don't know this show all. <see cref="Request.Collections"/> says what it tells of keys that hold no string.
    /// </summary>
    List = 7,

    /// <summary>
    /// A page of a partition's keys in hash order, from a cursor. The lower half of <see cref="Request.Revision"/> says how many, the upper one of which numbered database, as of
    /// <see cref="Count"/>; versions that don't know this show those of all.
    /// </summary>
    Scan = 8,

    /// <summary>
    /// The number of keys in a partition; with <see cref="Request.Argument"/> of those in a numbered database (<see cref="Primitives.KeyDatabase"/>), from 1 on. With a
    /// <see cref="Request.Cut"/> the reply's revision is the partition's at that moment; older versions leave it out.
    /// </summary>
    Count = 9,

    /// <summary>A step of deleting a range of a partition's keys.</summary>
    Clear = 10,

    /// <summary>Deletes all keys of a partition as one change; with <see cref="Request.Argument"/> those in a numbered database, as of <see cref="Count"/>.</summary>
    Flush = 11,

    /// <summary>Sets or drops a key's deadline; <see cref="RequestFlags.ReturnOld"/> answers with its value.</summary>
    Expire = 12,

    /// <summary>When a key expires, in ms since the Unix epoch: zero when never. The payload is the partition's time, in 8 bytes; older nodes give none.</summary>
    Deadline = 13,

    /// <summary>
    /// Several operations as one change: <see cref="Request.Key"/> is a key of one of them, and
    /// <see cref="Request.Value"/> holds them (<see cref="BatchBuilder"/>). The reply's payload holds an item for each
    /// (<see cref="BatchItem"/>); of a batch that failed, its number is the index of the operation that failed it.
    /// </summary>
    Batch = 14,

    /// <summary>In a batch: that a key meets the request's condition. Nothing takes effect when it does not.</summary>
    Check = 15,

    /// <summary>In a batch: a key's value and deadline to another key, which <see cref="Request.Value"/> names.</summary>
    Copy = 16,

    /// <summary>In a batch: a key becomes another, which <see cref="Request.Value"/> names.</summary>
    Rename = 17,

    /// <summary>
    /// A page of a partition's changes after <see cref="Request.Revision"/>, of keys that begin with <see cref="Request.Key"/> (empty:
    /// all), as <see cref="ChangeItem"/>s in the order in which they took effect. With <see cref="RequestFlags.Stale"/> any replica tells
    /// of what it has applied; and when there is nothing to tell it waits for as many ms as <see cref="Request.Argument"/> says, and no
    /// longer than the request may take. The reply's number is the revision up to which everything was told, to go on from; with
    /// <see cref="ReplyFlags.Gap"/> changes up to there are not kept any more, and the page is empty. The reply's revision is that of the
    /// partition's last change. With <see cref="ChangeItem.AskForTransactions"/> as <see cref="Request.Value"/> changes name what they belong to.
    /// </summary>
    Changes = 18,

    /// <summary>
    /// A <see cref="Function"/> that may change the keys that it names. <see cref="Request.Value"/> is a <see cref="CallBody"/>, whose first key
    /// is the request's too; the reply's payload is its result (<see cref="ResultReader"/>).
    /// </summary>
    Call = 19,

    /// <summary>
    /// As <see cref="Call"/>, of a function that changes nothing. So also who doesn't know the function knows what a lost reply means. The reply's revision, number and
    /// time to live are those of its first key, as of <see cref="Measure"/>; versions before them leave them out.
    /// </summary>
    Query = 20,

    /// <summary>
    /// A replica of the partition goes from the node in <see cref="Request.Revision"/> to the one in <see cref="Request.Argument"/>; where both are the same, that
    /// one is to lead. Answered once it is on record. Asked again it changes nothing more.
    /// </summary>
    Move = 21,

    /// <summary>
    /// A <see cref="PlacementChange"/>, which <see cref="Request.Value"/> holds as JSON. Answered once it is on record: the reply's payload is the
    /// <see cref="OperationView"/>, as JSON too. Any partition may be named.
    /// </summary>
    Place = 22,

    /// <summary>
    /// Up to which entry the leader has applied the partition's log: the reply's number is its index, and the reply's revision its term. A replica that has applied as
    /// much answers linearizable reads that came before it asked. On request, the payload lists the progress of each follower.
    /// </summary>
    ReadIndex = 23,

    /// <summary>
    /// A <see cref="UserChange"/>, which <see cref="Request.Value"/> holds as JSON. Answered once the node that was asked goes by it. Any partition may be named.
    /// </summary>
    SetUser = 24,

    /// <summary>
    /// The requests that follow on the connection are for the user that <see cref="Request.Key"/> names, whose secret is <see cref="Request.Value"/>; without a name, for
    /// the one whose secret it is. The node that was asked answers it, and passes it to nobody.
    /// </summary>
    LogIn = 25,

    /// <summary>
    /// A step of counting a partition's keys from <see cref="Request.Key"/> on, up to <see cref="Request.Argument"/> of them. <see cref="Request.Value"/> says which count
    /// (<see cref="CountedKeys"/>); the reply's payload is a <see cref="KeyTally"/>.
    /// </summary>
    CountRange = 26,

    /// <summary>
    /// A step of a transaction over several partitions, which nodes ask each other for. The partition tries out what <see cref="Request.Value"/> holds
    /// (<see cref="TransactionBody"/>) and locks its names; the reply is that of a batch.
    /// </summary>
    Prepare = 27,

    /// <summary>The step that commits, in the transaction's home partition.</summary>
    Decide = 28,

    /// <summary>The step that carries out what was prepared, or drops it; in the home partition: all others have done so.</summary>
    Finish = 29,

    /// <summary>Asks the home partition whether a transaction was committed; one that was not is over.</summary>
    Resolve = 30,

    /// <summary>
    /// Keeps all partitions as they are at one moment, to be read with <see cref="List"/>, <see cref="Scan"/> and <see cref="Count"/>: the reply's payload is the
    /// <see cref="TransactionId"/> that <see cref="Request.Cut"/> then names. Any partition may be named. In a batch, wherever it stands, it is the moment before the batch. A
    /// partition gives it up soon after it was read to its end, with <see cref="EndCut"/>, when nobody has read it for minutes, or when too much changed meanwhile.
    /// The reply's number is that of the partitions, or -1 from nodes of 0.4.0. Its revision is the version of the layout.
    /// </summary>
    Cut = 31,

    /// <summary>
    /// Nobody reads the partition's part of <see cref="Request.Cut"/> any more. Where it was kept until now, the reply says Found, with the revision and, as its number, the
    /// cluster's time of that moment.
    /// </summary>
    EndCut = 32,

    /// <summary>The partition's revisions go on after <see cref="Request.Revision"/>, unless they are there already. For restores.</summary>
    RaiseRevision = 33,

    /// <summary>
    /// Says <see cref="Request.Value"/> in the channel <see cref="Request.Key"/>, whose <see cref="ChannelKind"/> <see cref="Request.Argument"/> is: at most once to everybody who
    /// listens at any node or proxy. The reply's number is how many got it, as far as their nodes answered soon.
    /// </summary>
    Publish = 34,

    /// <summary>
    /// From now on the session, whose sink is an <see cref="IMessageSink"/>, gets what is said in the channel <see cref="Request.Key"/>, or in those that match it: its
    /// <see cref="ChannelKind"/> is <see cref="Request.Argument"/>. The node that was asked answers it, and tells nobody.
    /// </summary>
    Subscribe = 35,

    /// <summary>The session gets it no more. Between nodes, it replaces a dropped message, whose subscribers are disconnected.</summary>
    Unsubscribe = 36,

    /// <summary>Who listens to what: <see cref="Request.Value"/> is a <see cref="ListenerQuestion"/>.</summary>
    Listeners = 37,

    /// <summary>
    /// Waits for <see cref="Request.Argument"/> ms until a key has elements that no earlier client will take; zero ends the wait or the
    /// turn. <see cref="Request.Value"/> is an <see cref="ElementWait"/>. The reply says Found when it is the client's turn.
    /// <see cref="Request.Revision"/> may hold a rank, which rises with the time of arrival. Later commands on the key then wait for the
    /// client's pop, which must carry the same rank.
    /// </summary>
    Await = 38,

    /// <summary>
    /// As <see cref="Await"/>, waits until the key is absent and it is the asker's turn to make it, as those do who want a lock. The reply's number is the time of arrival, by which the
    /// asker keeps its place when it asks again.
    /// </summary>
    AwaitAbsence = 39,

    /// <summary>
    /// A <see cref="LibraryChange"/>, which <see cref="Request.Value"/> holds as JSON. Answered once all nodes that are up go by it: the reply's number is the new version. Any
    /// partition may be named.
    /// </summary>
    SetLibraries = 40,

    /// <summary>
    /// Between nodes: runs the programs in <see cref="Request.Value"/> (<see cref="IPortableProgram"/>) at the partition's leader.
    /// <see cref="Request.Argument"/> is 1 if an earlier attempt may have taken effect.
    /// </summary>
    Script = 41,

    /// <summary>
    /// Between nodes, in a batch: the <see cref="ScriptEffects"/> in <see cref="Request.Value"/>. The key only names their partition.
    /// </summary>
    Effects = 42,

    /// <summary>
    /// Between nodes: a <see cref="Batch"/> without writes on keys of one partition, served like any other read. With
    /// <see cref="RequestFlags.IfRevision"/>, the reply says More if a key may have changed after <see cref="Request.Revision"/>.
    /// </summary>
    ReadBatch = 43,

    /// <summary>
    /// Sets the one of the <see cref="SharedSettings"/> that <see cref="Request.Key"/> names to <see cref="Request.Value"/>. The reply
    /// comes once all nodes that are up have the new value. Any partition may be named.
    /// </summary>
    SetSetting = 47,

    /// <summary>
    /// Between Redis front ends: gives <see cref="Request.Value"/> to the <see cref="INodeService"/> of all other nodes and proxies. The
    /// reply's payload is their replies, concatenated, as far as they came in time.
    /// </summary>
    Broadcast = 49,

    /// <summary>
    /// Gives an absent key an <see cref="AbsenceMark"/>, or renews the one that it has. The reply's revision is the mark. If the key
    /// exists, the reply says Found and has the key's revision.
    /// </summary>
    MarkAbsent = 50,

    /// <summary>
    /// Between nodes: the partition's leader executes the requests in <see cref="Request.Value"/> on a temporary copy of
    /// <see cref="Request.Key"/>, at the time in <see cref="Request.Argument"/>. It returns their replies and the operations that would
    /// commit them, and changes nothing. It fails unless the key has <see cref="Request.Revision"/>.
    /// </summary>
    Draft = 51,

    /// <summary>
    /// Between nodes: the partition's leader locks the keys in <see cref="Request.Value"/> for the draft in <see cref="Request.Argument"/>.
    /// Without a value, it releases them.
    /// </summary>
    LockKeys = 52,

    /// <summary>
    /// In a batch: DBSIZE, KEYS, SCAN or RANDOMKEY on the keys as the earlier operations have left them. <see cref="Request.Value"/> holds
    /// the query. Such a batch reports no revisions of its changes.
    /// </summary>
    Listing = 53,

    /// <summary>
    /// Between nodes: <see cref="Request.Value"/> holds the ids (u64 each) of the sender's earlier requests to a partition. The reply
    /// lists those that the receiver doesn't have, because they never arrived or were answered.
    /// </summary>
    Probe = 54,

    /// <summary>
    /// Runs the request in <see cref="Request.Value"/> on a partition's index, whose keys all start with <see cref="Request.Key"/>. The
    /// reply says <c>Found</c> unless the index definitions have changed. Without a value, it returns those definitions.
    /// </summary>
    Search = 55,

    /// <summary>Between nodes: frees the results of the session numbers that <see cref="Request.Value"/> lists as closed.</summary>
    ReleaseResults = 57,

    /// <summary>Between nodes: the first step of a hand-over of slots (docs/adr/0085). The source packs their keys into a parcel.</summary>
    GiveSlots = 58,

    /// <summary>Between nodes: the target of a hand-over inserts the parcel in <see cref="Request.Value"/>.</summary>
    TakeSlots = 59,

    /// <summary>Between nodes: the source frees the parcel of the move that <see cref="Request.Argument"/> names.</summary>
    DropParcel = 60,

    /// <summary>Returns the node's <see cref="Primitives.SlotLayout"/>, which a client needs after <see cref="FaultCode.Moved"/>.</summary>
    Layout = 61,
}

/// <summary>How an operation is to be done. The numbers are on the wire: never change or reuse one.</summary>
[Flags]
public enum RequestFlags : ushort
{
    /// <summary>Linearizable, without a condition.</summary>
    None = 0,

    /// <summary>A read may be answered by any replica from what it has applied.</summary>
    Stale = 1 << 0,

    /// <summary>A write only when the key is absent.</summary>
    IfAbsent = 1 << 1,

    /// <summary>A write only when the key is present.</summary>
    IfPresent = 1 << 2,

    /// <summary>A write only when the key has <see cref="Request.Revision"/>.</summary>
    IfRevision = 1 << 3,

    /// <summary>A put answers with the value that it replaced; when its condition failed, with the value that stays, in place of a detail.</summary>
    ReturnOld = 1 << 4,

    /// <summary>A listing without values.</summary>
    KeysOnly = 1 << 5,

    /// <summary>A listing starts after the start key, not at it.</summary>
    AfterStart = 1 << 6,

    /// <summary>An expire only when the key has a deadline. Without: <see cref="IfAbsent"/> and <see cref="IfPresent"/> speak of the key.</summary>
    IfExpiring = 1 << 7,

    /// <summary>An expire only when the key has no deadline.</summary>
    IfLasting = 1 << 8,

    /// <summary>An expire only to a later deadline; none counts as the latest.</summary>
    IfLater = 1 << 9,

    /// <summary>An expire only to an earlier deadline; none counts as the latest.</summary>
    IfEarlier = 1 << 10,

    /// <summary>A copy or rename only when the destination is absent.</summary>
    IfDestinationAbsent = 1 << 11,

    /// <summary>
    /// A batch of which only a failed check prevents the rest; its checks come first. Without: any operation that fails prevents all.
    /// </summary>
    Sequential = 1 << 12,

    /// <summary>A batch whose keys may be in several slots. Versions that know no transactions over partitions refuse others; this one takes any keys in any case.</summary>
    AnySlot = 1 << 13,

    /// <summary>Changes: none are told, the reply's number is the revision of the partition's last one, to go on from.</summary>
    FromNow = 1 << 14,

    /// <summary>
    /// Whoever sends the batch has no use for revisions. Where it has keys in several partitions, it is answered as soon as it is sure to take effect, and not only when
    /// it has done so everywhere; who reads then waits for that.
    /// </summary>
    /// <remarks>On a finish: its reply needs no results, because those of the prepare lack only the revisions.</remarks>
    WithoutRevisions = 1 << 15,
}
