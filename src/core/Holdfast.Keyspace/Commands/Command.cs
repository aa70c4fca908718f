using System.Buffers.Binary;
using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <summary>
/// A change to a partition, decoded in place: its spans point into the bytes that it was decoded from, or that it was made of.
/// Made by the factories here or by <see cref="CommandCodec.TryDecode"/>.
/// </summary>
public ref partial struct Command
{
    /// <summary>What to do.</summary>
    public CommandKind Kind { get; internal set; }

    /// <summary>How to do it.</summary>
    public CommandFlags Flags { get; internal set; }

    /// <summary>Whether the value before is asked for. <c>HasFlag</c> allocates until it is optimised.</summary>
    internal readonly bool ReturnsOldValue =>
        (Flags & CommandFlags.ReturnOldValue) != CommandFlags.None || Kind == CommandKind.Get;

    /// <summary>
    /// The leader's time when it proposed the command, in ms since the Unix epoch; 0 for none. Group time moves on to it before the
    /// command takes effect, and never back.
    /// </summary>
    public ulong StampMs { get; set; }

    /// <summary>When the leader started to compute it; null if it has no such block. Only for one that <see cref="RunsCalls"/>.</summary>
    /// <remarks>It uses two fields that those kinds don't need, because a larger struct would slow down every command.</remarks>
    public CommandStart? Start
    {
        readonly get => (Flags & CommandFlags.HasStart) == CommandFlags.None ? null : new CommandStart((ulong)By, Bound.Value);
        set
        {
            Flags = value is null ? Flags & ~CommandFlags.HasStart : Flags | CommandFlags.HasStart;
            (By, Bound) = ((long)(value?.TimeMs ?? 0), new Revision(value?.Revisions ?? 0));
        }
    }

    /// <summary>Whether it is a call, or may contain some.</summary>
    public readonly bool RunsCalls => Kind is CommandKind.Call or CommandKind.Batch or CommandKind.Prepare or CommandKind.Decide;

    /// <summary>
    /// By what the command is known again when it comes again. Whoever sets it sets <see cref="StampMs"/> too. Not for an advance, nor for
    /// the operations of a batch.
    /// </summary>
    public CommandOrigin Origin { get; set; }

    /// <summary>
    /// The longest result in bytes, if a replica or the client's node can buffer less than the fixed limit; otherwise 0. Only for
    /// a command that <see cref="TakesResultLimit"/>, and not for the operations of a batch.
    /// </summary>
    public int ResultLimit { get; set; }

    /// <summary>The number of the standby that sent it; zero for a client. Only for a command that <see cref="RunsCalls"/>.</summary>
    public uint Writer
    {
        readonly get;
        set => (field, Flags) = (value, value == 0 ? Flags & ~CommandFlags.HasWriter : Flags | CommandFlags.HasWriter);
    }

    /// <summary>Whether its result may be long.</summary>
    public readonly bool TakesResultLimit => RunsCalls || (Flags & CommandFlags.ReturnOldValue) != CommandFlags.None;

    /// <summary>The key's slot. Unused by a flush, an advance, a batch and a touch.</summary>
    public Slot Slot { get; internal set; }

    /// <summary>What must hold for a put, delete or check to apply.</summary>
    public Condition Condition { get; internal set; }

    /// <summary>When the key of a put or expire is to expire.</summary>
    public Lifetime Lifetime { get; internal set; }

    /// <summary>What must hold of the key's deadline for an expire to apply.</summary>
    public DeadlineCondition DeadlineCondition { get; internal set; }

    /// <summary>The key; of a clear, where the range starts (inclusive; empty for the first key).</summary>
    public ReadOnlySpan<byte> Key { get; internal set; }

    /// <summary>
    /// The bytes to put or append; of a batch, its operations in stored form; of a call, a <see cref="Api.CallBody"/>; of a step of a transaction, an
    /// <see cref="Api.TransactionBody"/>; of an eviction, its victims.
    /// </summary>
    public ReadOnlySpan<byte> Value { get; internal set; }

    /// <summary>Of a clear, where the range ends (exclusive; empty for no end); of a copy or rename, the destination.</summary>
    public ReadOnlySpan<byte> End { get; internal set; }

    /// <summary>Of a call, the slots of its keys, each a u16; the first is <see cref="Slot"/>, as the first key is <see cref="Key"/>.</summary>
    public ReadOnlySpan<byte> Slots { get; internal set; }

    /// <summary>The slot of a copy's or rename's destination.</summary>
    public Slot EndSlot { get; internal set; }

    /// <summary>What an increment adds.</summary>
    public long By { get; internal set; }

    /// <summary>How many keys one clear looks at or one advance removes, at most: at least 1. Of a batch, how many operations; of a level, the level.</summary>
    public uint Limit { get; internal set; }

    /// <summary>A clear spares keys changed after this revision; <see cref="Revision.None"/> stands for the revision at apply.</summary>
    public Revision Bound { get; internal set; }

    /// <summary>The slots that a clear is limited to, from <see cref="Slot"/> to <see cref="EndSlot"/>; null for all.</summary>
    internal readonly SlotRange? ClearedSlots => (Flags & CommandFlags.HasSlots) == CommandFlags.None ? null : new SlotRange(Slot, EndSlot);

    /// <summary>What a batch does about operations that fail.</summary>
    public BatchMode Mode { get; internal set; }

    /// <summary>Sets a key.</summary>
    public static Command Put(
        Slot slot,
        ReadOnlySpan<byte> key,
        ReadOnlySpan<byte> value,
        Condition condition = default,
        Lifetime lifetime = default,
        CommandFlags flags = CommandFlags.None) => new()
        {
            Kind = CommandKind.Put,
            Flags = flags,
            Slot = slot,
            Key = key,
            Value = value,
            Condition = condition,
            Lifetime = lifetime,
        };

    /// <summary>Adds bytes to the end of a value.</summary>
    public static Command Append(Slot slot, ReadOnlySpan<byte> key, ReadOnlySpan<byte> value) =>
        new() { Kind = CommandKind.Append, Slot = slot, Key = key, Value = value };

    /// <summary>Removes a key.</summary>
    public static Command Delete(
        Slot slot, ReadOnlySpan<byte> key, Condition condition = default, CommandFlags flags = CommandFlags.None) =>
        new() { Kind = CommandKind.Delete, Flags = flags, Slot = slot, Key = key, Condition = condition };

    /// <summary>Gives a key a mark if it is absent.</summary>
    public static Command MarkAbsent(Slot slot, ReadOnlySpan<byte> key) => new() { Kind = CommandKind.MarkAbsent, Slot = slot, Key = key };

    /// <summary>Carries out a function.</summary>
    /// <param name="body">A whole <see cref="Api.CallBody"/>.</param>
    /// <param name="slots">The slots of its keys, each a u16.</param>
    public static Command Call(ReadOnlySpan<byte> body, ReadOnlySpan<byte> slots)
    {
        var command = new Command { Kind = CommandKind.Call };
        bool made = Api.CallBody.TryRead(body, out _) && TrySetCall(ref command, body, slots);
        Invariant.Require(made, "a call is whole, and has a slot for each key");
        return command;
    }

    /// <summary>Sets the fields of a call whose body has a valid header.</summary>
    internal static bool TrySetCall(ref Command command, ReadOnlySpan<byte> body, ReadOnlySpan<byte> slots)
    {
        var call = Api.CallBody.Read(body);
        if (slots.Length != call.KeyCount * sizeof(ushort))
        {
            return false;
        }

        ushort first = BinaryPrimitives.ReadUInt16LittleEndian(slots);
        if (first >= Slot.Count)
        {
            return false;
        }

        command.Value = body;
        command.Slots = slots;
        command.Key = call.Arguments.Next();
        command.Slot = new Slot(first);
        return true;
    }

    /// <summary>Adds to a decimal integer.</summary>
    public static Command Increment(Slot slot, ReadOnlySpan<byte> key, long by) =>
        new() { Kind = CommandKind.Increment, Slot = slot, Key = key, By = by };

    /// <summary>
    /// One step of removing the keys in [start, end). The first step passes <see cref="Revision.None"/> as bound; the following
    /// ones pass <see cref="ApplyResult.Bound"/> and <see cref="ApplyResult.NextKey"/> of the step before, while it says
    /// <see cref="ApplyResult.More"/>, so that what was written after the first step is spared.
    /// From level 19 on, it can be limited to some slots.
    /// </summary>
    public static Command Clear(
        ReadOnlySpan<byte> start, ReadOnlySpan<byte> end, uint limit, Revision bound = default, SlotRange? slots = null) => new()
    {
        Kind = CommandKind.Clear,
        Flags = CommandFlags.RevisionPerKey | (slots is null ? CommandFlags.None : CommandFlags.HasSlots),
        Slot = slots?.First ?? default,
        EndSlot = slots?.Last ?? default,
        Key = start,
        End = end,
        Limit = limit,
        Bound = bound,
    };

    /// <summary>Removes all keys, in constant time: the memory is given back by <see cref="KeyspaceState.Reclaim"/>.</summary>
    public static Command Flush() => new() { Kind = CommandKind.Flush };

    /// <summary>Removes the keys of a numbered database; in constant time where no other has any.</summary>
    public static Command Flush(int database) => new() { Kind = CommandKind.FlushDatabase, Limit = (uint)database + 1 };

    /// <summary>
    /// Sets the deadline of a key that exists; <see cref="Lifetime.None"/> takes it away and has no condition. <see cref="Lifetime.Keep"/>
    /// is not for this command.
    /// </summary>
    public static Command Expire(
        Slot slot,
        ReadOnlySpan<byte> key,
        Lifetime lifetime,
        DeadlineCondition condition = DeadlineCondition.None,
        CommandFlags flags = CommandFlags.None)
    {
        Invariant.Require(lifetime.Kind != LifetimeKind.Keep, "an expire does not keep the deadline");
        Invariant.Require(
            lifetime.Kind == LifetimeKind.None ? condition == DeadlineCondition.None : condition.IsValid(),
            "the conditions of an expire go together, and there are none when it takes a deadline away");
        return new Command
        {
            Kind = CommandKind.Expire,
            Flags = flags,
            Slot = slot,
            Key = key,
            Lifetime = lifetime,
            DeadlineCondition = condition,
        };
    }

    /// <summary>
    /// Moves group time on to the leader's and removes at most <paramref name="limit"/> keys whose deadlines have passed, in the order
    /// of their deadlines, and then sessions, their results and idempotency tokens. Another is due while the result says
    /// <see cref="ApplyResult.More"/>.
    /// </summary>
    public static Command Advance(ulong stampMs, uint limit) =>
        new() { Kind = CommandKind.Advance, StampMs = stampMs, Limit = limit };

    /// <summary>Evicts keys.</summary>
    /// <param name="victims">What <see cref="KeyEvictor.TryAddVictim"/> wrote.</param>
    public static Command Evict(ReadOnlySpan<byte> victims) => new() { Kind = CommandKind.Evict, Value = victims };

    /// <summary>Raises the partition's feature level, so that what the commands after it mean changes at one index on all replicas.</summary>
    public static Command Level(uint level) => new() { Kind = CommandKind.Level, Limit = level };

    /// <summary>Raises the partition's limit for values at one index on all replicas.</summary>
    public static Command ValueLimit(int maxBytes) => new() { Kind = CommandKind.ValueLimit, Limit = (uint)maxBytes };

    /// <summary>
    /// A step of a transaction over several partitions. Needs a stamp.
    /// </summary>
    /// <param name="kind">Prepare, decide, finish or resolve.</param>
    /// <param name="body">A whole <see cref="Api.TransactionBody"/>, whose operations are an encoded batch without a stamp and an origin.</param>
    public static Command Step(CommandKind kind, ReadOnlySpan<byte> body)
    {
        Invariant.Require(kind is >= CommandKind.Prepare and <= CommandKind.Resolve, "a transaction has four kinds of steps");
        return new Command { Kind = kind, Value = body };
    }

    /// <summary>Frees results of a session. The body is a whole <see cref="SessionRelease"/>.</summary>
    public static Command ReleaseResults(ReadOnlySpan<byte> body) => new() { Kind = CommandKind.ReleaseResults, Value = body };

    /// <summary>Starts a hand-over. Its result has the number of given slots, their size as its revision, and the parcel.</summary>
    /// <param name="layout">An encoded <see cref="SlotLayout"/> with a move.</param>
    /// <param name="goalBytes">No further slot is given that would take the size above this.</param>
    /// <param name="maxBytes">Nothing is given if the first slot is larger, or if this is zero.</param>
    public static Command GiveSlots(ReadOnlySpan<byte> layout, long goalBytes, long maxBytes) =>
        new() { Kind = CommandKind.GiveSlots, Value = layout, Bound = new Revision((ulong)goalBytes), By = maxBytes };

    /// <summary>The second step of a hand-over.</summary>
    public static Command TakeSlots(ReadOnlySpan<byte> parcel) => new() { Kind = CommandKind.TakeSlots, Value = parcel };

    /// <summary>The last step of a hand-over.</summary>
    public static Command DropParcel(uint moveId) => new() { Kind = CommandKind.DropParcel, Limit = moveId };

    /// <summary>Sets the slots of a partition to those in an encoded <see cref="SlotLayout"/>.</summary>
    public static Command ResetSlots(ReadOnlySpan<byte> layout, PartitionId partition) =>
        new() { Kind = CommandKind.ResetSlots, Value = layout, Limit = partition.Value };

    /// <summary>Asks all replicas to compare the states that they have after it.</summary>
    public static Command Compare() => new() { Kind = CommandKind.Compare };

    /// <summary>Has revisions go on after a later one, if they aren't there yet: who knows those of another cluster must not meet them here again.</summary>
    public static Command Skip(Revision revision) => new() { Kind = CommandKind.Skip, Bound = revision };

    /// <summary>
    /// Begins a session with number 1, keeps it alive, or moves its lowest open number on. It keeps no result, so its number may be used by
    /// another command, and one that begins nothing is not refused when the partition's sessions are full. Needs a stamp.
    /// </summary>
    public static Command Touch(CommandOrigin origin)
    {
        Invariant.Require(origin.Kind == CommandOriginKind.Session, "a touch is of a session");
        return new Command { Kind = CommandKind.Touch, Origin = origin };
    }
}
