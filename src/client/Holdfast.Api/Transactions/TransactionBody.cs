using System.Buffers;
using System.Buffers.Binary;
using Holdfast.Primitives;

namespace Holdfast.Api;

/// <summary>
/// What a step of a transaction over several partitions carries, read in place. Requests between nodes and the log have it in one form (little-endian), and only
/// the operations differ: here requests, there a command.
/// <code>
/// id u64 u64, end u64, home u32, age u64 u64, flags u8, database u8 if it has one, participants u16 and u32 for each, answer u32+bytes, operations
/// </code>
/// If the highest bit of the participants' count is set, the members of a merged round (u32+bytes) come before the operations.
/// If the second highest bit is set, the size of the other partitions' results (u32) comes right before the operations. The third
/// highest bit is <see cref="LocksOnlyDatabase"/>. If the fourth highest bit is set, <see cref="OtherDatabases"/> (u16) follows the count.
/// </summary>
public ref struct TransactionBody
{
    private const int FixedBytes = TransactionId.Size + sizeof(ulong) + sizeof(uint) + (2 * sizeof(ulong)) + 1 + sizeof(ushort) + sizeof(uint);

    private const ushort HasMembersBit = 0x8000;
    private const ushort HasOtherResultsBit = 0x4000;
    private const ushort LocksOnlyDatabaseBit = 0x2000;
    private const ushort HasOtherDatabasesBit = 0x1000;

    /// <summary>The attempt.</summary>
    public TransactionId Id;

    /// <summary>After this time, in ms since the Unix epoch, no step begins anything: what was remembered of the attempt can be forgotten.</summary>
    public ulong EndMs;

    /// <summary>Where it is decided.</summary>
    public PartitionId Home;

    /// <summary>When it was first asked for.</summary>
    public TransactionAge Age;

    /// <summary>What is particular to the step.</summary>
    public TransactionFlags Flags;

    /// <summary>With <see cref="TransactionFlags.OfDatabase"/>: which.</summary>
    public byte Database;

    /// <summary>One bit for each further database that is flushed with <see cref="Database"/>. Zero below level 18.</summary>
    public ushort OtherDatabases;

    /// <summary>Whether a flush leaves the databases unlocked that it doesn't empty. False below level 18.</summary>
    public bool LocksOnlyDatabase;

    /// <summary>Of a decision: the partitions that have prepared, each a u32.</summary>
    public ReadOnlySpan<byte> Participants;

    /// <summary>Of a decision: what the participants answered, to be kept for who asks again.</summary>
    public ReadOnlySpan<byte> Answer;

    /// <summary>Of a merged round: which transaction each operation belongs to (<see cref="RoundMember"/>). Otherwise empty.</summary>
    public ReadOnlySpan<byte> Members;

    /// <summary>Of a decision: the bytes that the other partitions' results take in the reply. Zero below level 18.</summary>
    public uint OtherResultBytes;

    /// <summary>What is to be done in the partition; empty for nothing.</summary>
    public ReadOnlySpan<byte> Operations;

    /// <summary>The bytes that <see cref="Write(IBufferWriter{byte})"/> produces.</summary>
    public readonly int EncodedBytes => FixedBytes + (Is(TransactionFlags.OfDatabase) ? 1 : 0) + Participants.Length
        + Answer.Length + (Members.IsEmpty ? 0 : sizeof(uint) + Members.Length)
        + (OtherDatabases == 0 ? 0 : sizeof(ushort)) + (OtherResultBytes == 0 ? 0 : sizeof(uint)) + Operations.Length;

    /// <summary>Whether a flag is set.</summary>
    public readonly bool Is(TransactionFlags flag) => (Flags & flag) != TransactionFlags.None;

    /// <summary>Whether it is about all keys of the partition, there or not.</summary>
    public readonly bool IsAboutAll => (Flags & (TransactionFlags.Cuts | TransactionFlags.Flushes)) != TransactionFlags.None;

    /// <summary>One of the <see cref="Participants"/>.</summary>
    public readonly PartitionId Participant(int index) => new(BinaryPrimitives.ReadUInt32LittleEndian(Participants[(index * sizeof(uint))..]));

    /// <summary>How many <see cref="Participants"/> there are.</summary>
    public readonly int ParticipantCount => Participants.Length / sizeof(uint);

    /// <summary>Encodes it.</summary>
    public readonly void Write(IBufferWriter<byte> output)
    {
        var writer = new ByteWriter(output.GetSpan(EncodedBytes));
        writer.UInt64(Id.High);
        writer.UInt64(Id.Low);
        writer.UInt64(EndMs);
        writer.UInt32(Home.Value);
        writer.UInt64(Age.Ms);
        writer.UInt64(Age.Tie);
        writer.Byte((byte)Flags);
        if (Is(TransactionFlags.OfDatabase))
        {
            writer.Byte(Database);
        }

        int parts = (Members.IsEmpty ? 0 : HasMembersBit) | (OtherResultBytes == 0 ? 0 : HasOtherResultsBit)
            | (LocksOnlyDatabase ? LocksOnlyDatabaseBit : 0) | (OtherDatabases == 0 ? 0 : HasOtherDatabasesBit);
        writer.UInt16(checked((ushort)(ParticipantCount + parts)));
        if (OtherDatabases != 0)
        {
            writer.UInt16(OtherDatabases);
        }

        writer.Bytes(Participants);
        writer.Bytes32(Answer);
        if (!Members.IsEmpty)
        {
            writer.Bytes32(Members);
        }

        if (OtherResultBytes > 0)
        {
            writer.UInt32(OtherResultBytes);
        }

        writer.Bytes(Operations);
        output.Advance(writer.Written);
    }

    /// <summary>Reads one; false when the bytes are none.</summary>
    public static bool TryRead(ReadOnlySpan<byte> source, out TransactionBody body)
    {
        var reader = new ByteReader(source);
        body = new TransactionBody
        {
            Id = new TransactionId(reader.UInt64(), reader.UInt64()),
            EndMs = reader.UInt64(),
            Home = new PartitionId(reader.UInt32()),
            Age = new TransactionAge(reader.UInt64(), reader.UInt64()),
            Flags = (TransactionFlags)reader.Byte(),
        };
        body.Database = body.Is(TransactionFlags.OfDatabase) ? reader.Byte() : default;
        ushort participants = reader.UInt16();
        body.LocksOnlyDatabase = (participants & LocksOnlyDatabaseBit) != 0;
        body.OtherDatabases = (participants & HasOtherDatabasesBit) != 0 ? reader.UInt16() : default;
        body.Participants = reader.Bytes((ulong)(participants % HasOtherDatabasesBit) * sizeof(uint));
        body.Answer = reader.Bytes32();
        body.Members = participants >= HasMembersBit ? reader.Bytes32() : default;
        body.OtherResultBytes = (participants & HasOtherResultsBit) != 0 ? reader.UInt32() : 0;
        body.Operations = reader.Bytes((uint)reader.Remaining);
        return !reader.Failed && body.Database < KeyDatabase.Count && body.EndMs != 0;
    }
}

/// <summary>What is particular to a step of a transaction. In the log: bits are never changed or reused.</summary>
[Flags]
public enum TransactionFlags : byte
{
    /// <summary>Nothing.</summary>
    None = 0,

    /// <summary>Of a finish: the operations take effect. Without: they are dropped.</summary>
    Commits = 1,

    /// <summary>Of a decision: a participant has failed, so that nothing takes effect, and its answer is kept.</summary>
    Fails = 2,

    /// <summary>Operations that fail say so in their place, as those of a batch that is <see cref="RequestFlags.Sequential"/>.</summary>
    Sequential = 4,

    /// <summary>
    /// Of a decision: the operations follow from what was read before, and their conditions say that it still holds. One that doesn't is no answer to the request, which
    /// begins anew.
    /// </summary>
    Computed = 8,

    /// <summary>The partition as it is at this step is to be read later (<see cref="Operation.Cut"/>): nothing in it changes until the transaction ends.</summary>
    Cuts = 16,

    /// <summary>All keys of the partition are deleted, after the checks among the operations and before the others.</summary>
    Flushes = 32,

    /// <summary>Only the keys of the step's numbered databases are deleted.</summary>
    OfDatabase = 64,

    /// <summary>
    /// Of a decision: the home partition has prepared like the others, and applies those operations. The decision has none.
    /// </summary>
    HomePrepared = 128,
}
