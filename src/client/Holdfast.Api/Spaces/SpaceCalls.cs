using System.Buffers;
using Holdfast.Primitives;

namespace Holdfast.Api;

/// <summary>The calls on a space. A space that does not exist reads as empty, and its first write creates it.</summary>
public static class SpaceCalls
{
    /// <summary>Whether a function works on a space. No other function sees one.</summary>
    public static bool IsOnSpace(this Function function) => function is >= Function.SpaceRead and <= Function.SpaceSetAlarm;

    /// <summary>Whether a request is a call on a space.</summary>
    public static bool IsOnSpace(this in Request request) =>
        request.Operation is Operation.Call or Operation.Query && CallBody.FunctionOf(request.Value).IsOnSpace();

    /// <summary>The <see cref="TermOf"/> the replica that answered a call on a space. It is zero below feature level 18.</summary>
    public static ulong SpaceTerm(this in Reply reply) => reply.Fault == FaultCode.None ? reply.TimeToLiveMs : 0;

    /// <summary>
    /// The term that a space reports: its partition's Raft term in the lower half, and the version of that partition's slots in the upper.
    /// So it also rises when the space moves to a partition with a lower Raft term.
    /// </summary>
    public static ulong TermOf(uint slotVersion, ulong raftTerm) => ((ulong)slotVersion << 32) + raftTerm;

    /// <summary>The Raft term in a <see cref="TermOf"/>.</summary>
    public static ulong RaftTermIn(ulong spaceTerm) => (uint)spaceTerm;

    /// <summary>Runs a transaction. It is a read if it has no writes, and is allowed at the memory limit if it has no puts.</summary>
    public static SpaceCall<SpaceTxnResult> Txn(SpaceName space, SpaceTxn txn) => Create(
        space,
        txn.Has<SpacePut>() ? Function.SpaceTxn : txn.Has<SpaceDelete>() ? Function.SpaceDelete : Function.SpaceRead,
        output => SpaceTxnCodec.Write(txn, output),
        SpaceResultReader.Txn);

    /// <summary>Discards the history below a revision.</summary>
    public static SpaceCall<bool> Compact(SpaceName space, long revision) =>
        Create(space, Function.SpaceCompact, output => output.Number(revision), static _ => true);

    /// <summary>Creates a lease. The caller chooses the ID, which must not be zero.</summary>
    public static SpaceCall<SpaceLease> Grant(SpaceName space, long id, long seconds) => Create(
        space,
        Function.SpaceGrant,
        output =>
        {
            output.Number(id);
            output.Number(seconds);
        },
        SpaceResultReader.Lease);

    /// <summary>Restarts the TTLs of up to <see cref="SpaceLimits.MaxOperations"/> leases, and returns them in the same order.</summary>
    public static SpaceCall<IReadOnlyList<SpaceLease>> Renew(SpaceName space, IReadOnlyList<long> ids) => Create(
        space,
        Function.SpaceRenew,
        output =>
        {
            output.Number(ids.Count);
            foreach (long id in ids)
            {
                output.Number(id);
            }
        },
        static input => input.List(SpaceResultReader.Lease));

    /// <summary>Removes a lease, and deletes its keys in one revision.</summary>
    public static SpaceCall<bool> Revoke(SpaceName space, long id) =>
        Create(space, Function.SpaceRevoke, output => output.Number(id), static _ => true);

    /// <summary>Reads a lease. An unknown one is no error: its TTL is zero.</summary>
    public static SpaceCall<SpaceLeaseState> Lease(SpaceName space, long id, bool withKeys) => Create(
        space,
        Function.SpaceLease,
        output =>
        {
            output.Number(id);
            output.Flag(withKeys);
        },
        SpaceResultReader.LeaseState);

    /// <summary>Lists the IDs of all leases.</summary>
    public static SpaceCall<IReadOnlyList<long>> Leases(SpaceName space) =>
        Create(space, Function.SpaceLeases, static _ => { }, static input => input.List(static id => id.Number()));

    /// <summary>Reads the header and the size, in logarithmic time.</summary>
    public static SpaceCall<SpaceSize> Size(SpaceName space) => Create(space, Function.SpaceSize, static _ => { }, SpaceResultReader.Size);

    /// <summary>Lists the member IDs of the alarms that clients have activated.</summary>
    public static SpaceCall<IReadOnlyList<long>> Alarms(SpaceName space) =>
        Create(space, Function.SpaceAlarms, static _ => { }, static input => input.List(static id => id.Number()));

    /// <summary>Activates or disarms the alarm of a member. The result is whether it was active before.</summary>
    public static SpaceCall<bool> SetAlarm(SpaceName space, long member, bool isActive) => Create(
        space,
        Function.SpaceSetAlarm,
        output =>
        {
            output.Number(member);
            output.Flag(isActive);
        },
        static input => input.Flag());

    /// <summary>
    /// Reads a page of the events of some keys. A page does bounded work, so it may be empty although later events exist. Events below
    /// <see cref="SpaceHeader.Compacted"/> can be read until they are swept, at least five seconds after they were written, or until the
    /// space is restored. After that, the page is empty and does not advance.
    /// </summary>
    public static SpaceCall<SpaceChanges> Changes(SpaceName space, SpacePosition from, SpaceKeys keys, bool withPrevious) => Create(
        space,
        Function.SpaceChanges,
        output =>
        {
            output.Number(from.Revision);
            output.Number(from.Index);
            output.Keys(keys);
            output.Flag(withPrevious);
        },
        SpaceResultReader.Changes);

    /// <summary>
    /// Reads for each range the lowest revision from which a watcher may skip to <see cref="SpaceHeader.Compacted"/>: the range has no
    /// event in between, and no client has compacted that history. The work is bounded, so the result may end after the first range.
    /// </summary>
    public static SpaceCall<IReadOnlyList<long>> Unchanged(SpaceName space, IReadOnlyList<SpaceKeys> ranges) => Create(
        space,
        Function.SpaceUnchanged,
        output =>
        {
            foreach (SpaceKeys keys in ranges)
            {
                output.Flag(true);
                output.Keys(keys);
            }

            output.Flag(false);
        },
        static input => input.List(static revision => revision.Number()));

    /// <summary>The revision that the body of a <see cref="Changes"/> call starts at; zero if the body is malformed.</summary>
    public static long FirstRevisionOf(ReadOnlySpan<byte> body)
    {
        if (!CallBody.TryRead(body, out CallBody call) || call.ArgumentCount != 2)
        {
            return 0;
        }

        ArgumentReader arguments = call.Arguments;
        arguments.Next();
        return new ByteReader(arguments.Next()).SignedVarint();
    }

    private static SpaceCall<TResult> Create<TResult>(
        SpaceName space, Function function, Action<SpaceEncoder> write, Func<SpaceDecoder, TResult> read)
    {
        var argument = new ArrayBufferWriter<byte>();
        write(new SpaceEncoder(argument));
        return new SpaceCall<TResult>(space, function, argument.WrittenSpan, read);
    }
}
