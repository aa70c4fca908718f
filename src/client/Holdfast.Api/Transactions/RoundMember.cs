using System.Buffers;
using Holdfast.Primitives;

namespace Holdfast.Api;

/// <summary>
/// One transaction's part in a step of a merged round (docs/adr/0057), read in place. <see cref="TransactionBody.Members"/> lists them
/// in the order of their operations (little-endian):
/// <code>
/// index u16, operations u16, flags u8 (1 sequential, 2 session, 4 token, 8 continues, 16 stands alone, 32 slot),
/// with 2: session u64, sequence u64, lowest open u64; with 4: token u8+bytes, fingerprint u64, with 32: slot u16;
/// with 2 or 4: answer u32+bytes
/// </code>
/// </summary>
public ref struct RoundMember
{
    private const byte SequentialBit = 1;
    private const byte SessionBit = 2;
    private const byte TokenBit = 4;
    private const byte ContinuesBit = 8;
    private const byte StandsAloneBit = 16;
    private const byte SlotBit = 32;
    private const int MaxFixedBytes = (2 * sizeof(ushort)) + 1 + (3 * sizeof(ulong)) + sizeof(uint);

    /// <summary>Its number in the round, which is the same in all partitions.</summary>
    public ushort Index;

    /// <summary>How many of the step's operations are its own.</summary>
    public ushort Operations;

    /// <summary>Whether only a failed check fails it (<see cref="RequestFlags.Sequential"/>).</summary>
    public bool IsSequential;

    /// <summary>
    /// Whether it is a further part of the <see cref="PipelinePack"/> before it, and its results are kept with that one's.
    /// </summary>
    public bool Continues;

    /// <summary>Whether each of its operations is a change of its own, which carries no id of the round.</summary>
    public bool StandsAlone;

    /// <summary>In a decision: the request's session number, if it has one.</summary>
    public SessionNumber Session;

    /// <summary>In a decision: the request's idempotency token, if it has one and no session number.</summary>
    public ReadOnlySpan<byte> Token;

    /// <summary>The fingerprint that belongs to <see cref="Token"/>.</summary>
    public ulong Fingerprint;

    /// <summary>The slot that <see cref="Token"/> moves with. Zero also stands for an unknown one, as below feature level 19.</summary>
    public Slot TokenSlot;

    /// <summary>With a session number or token: its results from the other partitions, to be kept for a retry.</summary>
    public ReadOnlySpan<byte> Answer;

    /// <summary>Whether its result is kept for a retry.</summary>
    public readonly bool IsKept => !Session.IsNone || !Token.IsEmpty;

    /// <summary>The id that its changes carry in a round with this id.</summary>
    public readonly TransactionId IdIn(TransactionId round) => round with { Low = unchecked(round.Low + Index) };

    /// <summary>Encodes it.</summary>
    public readonly void Write(IBufferWriter<byte> output)
    {
        var writer = new ByteWriter(output.GetSpan(MaxFixedBytes + Token.Length + Answer.Length));
        writer.UInt16(Index);
        writer.UInt16(Operations);
        writer.Byte((byte)((IsSequential ? SequentialBit : 0) | (Continues ? ContinuesBit : 0) | (StandsAlone ? StandsAloneBit : 0)
            | (!Session.IsNone ? SessionBit : Token.IsEmpty ? 0 : TokenSlot == default ? TokenBit : TokenBit | SlotBit)));
        if (!Session.IsNone)
        {
            writer.UInt64(Session.Session);
            writer.UInt64(Session.Sequence);
            writer.UInt64(Session.LowestOpen);
        }
        else if (!Token.IsEmpty)
        {
            writer.Bytes8(Token);
            writer.UInt64(Fingerprint);
            if (TokenSlot != default)
            {
                writer.UInt16(TokenSlot.Value);
            }
        }

        if (IsKept)
        {
            writer.Bytes32(Answer);
        }

        output.Advance(writer.Written);
    }

    /// <summary>Reads the first member and moves past it. False at the end, and if the bytes are not a valid member.</summary>
    public static bool TryRead(scoped ref ReadOnlySpan<byte> members, out RoundMember member)
    {
        var reader = new ByteReader(members);
        member = new RoundMember { Index = reader.UInt16(), Operations = reader.UInt16() };
        byte flags = reader.Byte();
        member.IsSequential = (flags & SequentialBit) != 0;
        member.Continues = (flags & ContinuesBit) != 0;
        member.StandsAlone = (flags & StandsAloneBit) != 0;
        int identity = flags & ~(SequentialBit | ContinuesBit | StandsAloneBit);
        if (identity == SessionBit)
        {
            member.Session = new SessionNumber(reader.UInt64(), reader.UInt64(), reader.UInt64());
        }
        else if (identity is TokenBit or (TokenBit | SlotBit))
        {
            member.Token = reader.Bytes8();
            member.Fingerprint = reader.UInt64();
            member.TokenSlot = identity == TokenBit ? default : new Slot((ushort)(reader.UInt16() % Slot.Count));
        }

        member.Answer = identity == 0 ? default : reader.Bytes32();
        if (reader.Failed || (identity != 0 && (member.Continues || !(member.Session.IsValid || !member.Token.IsEmpty))))
        {
            return false;
        }

        members = members[^reader.Remaining..];
        return true;
    }

    /// <summary>How many operations the members have together; -1 if the bytes are not a list of members.</summary>
    public static int CountOperations(ReadOnlySpan<byte> members)
    {
        long count = 0;
        while (TryRead(ref members, out RoundMember member))
        {
            count += member.Operations;
        }

        return members.IsEmpty && count <= Limits.MaxSmallBatchOperations ? (int)count : -1;
    }
}
