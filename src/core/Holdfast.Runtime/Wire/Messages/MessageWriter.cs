using System.Buffers;
using System.Buffers.Binary;
using Holdfast.Consensus;
using Holdfast.Primitives;

namespace Holdfast.Wire.Messages;

/// <summary>
/// Consensus messages as bytes (version 1, little-endian), one after the other in a frame, each:
/// <code>
///  0 u32 group   4 u8 kind   5 u8 flags (1 reject, 2 transfer, 4 last)   6 u16 zero   8 u64 from   16 u64 to   24 u64 term
/// 32 u64 position term   40 u64 position index   48 u64 x   56 u64 y   64 u32 length   68 payload
/// </code>
/// x and y are: append: commit, held by all (zero: not known, as from nodes that don't tell); its answer: commit, zero; a refusal: hint
/// term and hint index follow in the payload; heartbeat: round, zero; snapshot chunk: offset, configuration length, and the payload is
/// configuration then data; its answer: offset, zero.
/// </summary>
public static class MessageWriter
{
    internal const int HeaderBytes = 68;
    internal const byte RejectFlag = 1;
    internal const byte TransferFlag = 2;
    internal const byte LastFlag = 4;

    /// <summary>How many bytes <see cref="Write"/> writes at the most.</summary>
    public static int SizeOf(in Message message) =>
        HeaderBytes + 16 + EntryBlock.SizeOf(message.Entries.Span) + message.Data.Length + (message.Configuration is null ? 0 : 4096);

    /// <summary>Encodes a message of a group.</summary>
    public static void Write(IBufferWriter<byte> output, GroupId group, in Message message)
    {
        switch (message.Kind)
        {
            case MessageKind.Append:
                WriteAppend(output, group, message);
                break;
            case MessageKind.AppendResponse:
                WriteAppendResponse(output, group, message);
                break;
            case MessageKind.SnapshotChunk:
                WriteSnapshotChunk(output, group, message);
                break;
            case MessageKind.SnapshotChunkResponse:
                WriteHeader(output, group, message, message.Offset, 0, 0);
                break;
            default:
                WriteHeader(output, group, message, message.Round, 0, 0);
                break;
        }
    }

    private static void WriteAppend(IBufferWriter<byte> output, GroupId group, in Message message)
    {
        ReadOnlySpan<Entry> entries = message.Entries.Span;
        int size = EntryBlock.SizeOf(entries);
        WriteHeader(output, group, message, message.Commit.Value, message.HeldByAll.Value, size);
        EntryBlock.Encode(entries, output.GetSpan(size));
        output.Advance(size);
    }

    private static void WriteAppendResponse(IBufferWriter<byte> output, GroupId group, in Message message)
    {
        WriteHeader(output, group, message, message.Commit.Value, 0, message.Reject ? 2 * sizeof(ulong) : 0);
        if (message.Reject)
        {
            output.UInt64(message.Hint.Term.Value);
            output.UInt64(message.Hint.Index.Value);
        }
    }

    private static void WriteSnapshotChunk(IBufferWriter<byte> output, GroupId group, in Message message)
    {
        byte[] configuration = message.Configuration?.Encode() ?? throw Invariant.Unreachable("a snapshot chunk carries its configuration");
        WriteHeader(output, group, message, message.Offset, (ulong)configuration.Length, configuration.Length + message.Data.Length);
        output.Write(configuration);
        output.Write(message.Data.Span);
    }

    private static void WriteHeader(IBufferWriter<byte> output, GroupId group, in Message message, ulong x, ulong y, int length)
    {
        Span<byte> header = output.GetSpan(HeaderBytes)[..HeaderBytes];
        int flags = (message.Reject ? RejectFlag : 0) | (message.Transfer ? TransferFlag : 0) | (message.Last ? LastFlag : 0);
        BinaryPrimitives.WriteUInt32LittleEndian(header, group.Value);
        BinaryPrimitives.WriteUInt32LittleEndian(header[4..], (uint)((byte)message.Kind | (flags << 8)));
        BinaryPrimitives.WriteUInt64LittleEndian(header[8..], message.From.Value);
        BinaryPrimitives.WriteUInt64LittleEndian(header[16..], message.To.Value);
        BinaryPrimitives.WriteUInt64LittleEndian(header[24..], message.Term.Value);
        BinaryPrimitives.WriteUInt64LittleEndian(header[32..], message.LogPosition.Term.Value);
        BinaryPrimitives.WriteUInt64LittleEndian(header[40..], message.LogPosition.Index.Value);
        BinaryPrimitives.WriteUInt64LittleEndian(header[48..], x);
        BinaryPrimitives.WriteUInt64LittleEndian(header[56..], y);
        BinaryPrimitives.WriteUInt32LittleEndian(header[64..], (uint)length);
        output.Advance(HeaderBytes);
    }
}
