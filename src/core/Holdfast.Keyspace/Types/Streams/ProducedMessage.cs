using System.Buffers.Binary;
using System.IO.Hashing;
using System.Numerics;
using Holdfast.Api;

namespace Holdfast.Keyspace;

/// <summary>The identity that XADD IDMP or IDMPAUTO gives a message, by which a stream recognizes a duplicate.</summary>
/// <remarks>Expired messages are ignored, and are removed a few at a time by later messages.</remarks>
internal struct ProducedMessage
{
    private const int SweptPerMessage = 3;

    private byte[]? _producer;
    private byte[]? _message;

    public ProducedMessage(ReadOnlySpan<byte> producer, ReadOnlySpan<byte> message) =>
        (_producer, _message) = (Shorten(producer), Shorten(message));

    public readonly bool IsGiven => _producer is not null;

    /// <summary>
    /// The option REPLAYED, which only Holdfast has: another server has added the entry, so it has an ID and is not a duplicate.
    /// </summary>
    public bool IsReplayed { get; private set; }

    private readonly StreamItem Item => new() { Part = StreamPart.Produced, Producer = _producer, Message = _message };

    /// <summary>Removes a message, given its index among all items.</summary>
    public static void Forget(StreamEdit stream, long index)
    {
        StreamItem item = stream.View[index];
        stream.Take(new StreamItem { Part = StreamPart.Produced, Producer = item.Producer.ToArray(), Message = item.Message.ToArray() });
    }

    /// <summary>Reads an option of XADD with its arguments; null if the word is none.</summary>
    public ApplyStatus? ReadOption(scoped ReadOnlySpan<byte> word, ref CallContext call)
    {
        if (IsGiven && word.Is("replayed"u8))
        {
            IsReplayed = true;
            return ApplyStatus.Applied;
        }

        bool isAuto = word.Is("idmpauto"u8);
        if (!call.Rules.FollowsRedis8 || !(isAuto || word.Is("idmp"u8)) || call.ArgumentsLeft < (isAuto ? 1 : 2))
        {
            return null;
        }

        if (IsGiven)
        {
            return call.Refuse("syntax error, IDMP/IDMPAUTO specified multiple times"u8);
        }

        _producer = Shorten(call.Next());
        _message = isAuto ? null : Shorten(call.Next());
        return _producer.Length == 0
            ? call.Refuse([.. "syntax error, "u8, .. isAuto ? "IDMPAUTO"u8 : "IDMP"u8, .. " requires a non-empty producer ID"u8])
            : _message is [] ? call.Refuse("syntax error, IDMP requires a non-empty idempotent ID"u8) : ApplyStatus.Applied;
    }

    /// <summary>For IDMPAUTO, hashes the remaining arguments as Redis does. The order of the pairs doesn't matter.</summary>
    public void IdentifyByFields(CallContext fields)
    {
        if (!IsGiven || _message is not null)
        {
            return;
        }

        var hasher = new XxHash128();
        (ulong sumLow, ulong sumHigh, UInt128 xor) = (0, 0, 0);
        _message = new byte[2 * sizeof(ulong)];
        while (fields.ArgumentsLeft >= 2)
        {
            ReadOnlySpan<byte> field = fields.Next();
            BinaryPrimitives.WriteInt64LittleEndian(_message, field.Length);
            hasher.Reset();
            hasher.Append(field);
            hasher.Append(_message.AsSpan(0, sizeof(long)));
            hasher.Append(fields.Next());
            UInt128 hash = hasher.GetCurrentHashAsUInt128();
            (sumLow, sumHigh, xor) = (sumLow + (ulong)hash, sumHigh + (ulong)(hash >> 64), xor ^ hash);
        }

        BinaryPrimitives.WriteUInt64LittleEndian(_message, sumLow ^ BitOperations.RotateLeft((ulong)(xor >> 64), 1));
        BinaryPrimitives.WriteUInt64LittleEndian(_message.AsSpan(sizeof(ulong)), sumHigh ^ BitOperations.RotateLeft((ulong)xor, 1));
    }

    /// <summary>The ID of the message's entry, if the stream remembers the message.</summary>
    public readonly StreamId? Find(StreamView stream, ulong nowMs) =>
        stream.TryGet(Item, out StreamItem known) && !stream.Idempotency.HasExpired(known.Id, nowMs) ? known.Id : null;

    /// <summary>Like <see cref="Find"/>, and counts the duplicate.</summary>
    public readonly StreamId? FindDuplicate(StreamEdit stream, ulong nowMs)
    {
        StreamId? original = Find(stream.View, nowMs);
        if (original is not null)
        {
            StreamIdempotency state = stream.View.Idempotency;
            stream.Put(new StreamItem { Part = StreamPart.Idempotency, Idempotency = state with { Duplicates = state.Duplicates + 1 } });
        }

        return original;
    }

    public readonly void Remember(StreamEdit stream, StreamId entry, ulong nowMs)
    {
        StreamIdempotency state = stream.View.Idempotency;
        stream.Put(new StreamItem { Part = StreamPart.Idempotency, Idempotency = state with { Added = state.Added + 1 } });
        stream.Put(Item with { Id = entry });
        if (stream.View.ProducedBy(_producer) is var own && own.Count > (long)state.MaxMessages)
        {
            Forget(stream, own.Start);
        }

        // A scattered sample also reaches the messages of producers that have stopped.
        for (uint i = 0; i < SweptPerMessage && stream.View.AllOf(StreamPart.Produced) is { Count: > 0 } all; i++)
        {
            ulong scattered = ((state.Added * SweptPerMessage) + i) * 0x9E37_79B9_7F4A_7C15;
            long index = all.Start + (long)Math.BigMul(scattered, (ulong)all.Count, out _);
            if (state.HasExpired(stream.View[index].Id, nowMs))
            {
                Forget(stream, index);
            }
        }
    }

    private static byte[] Shorten(ReadOnlySpan<byte> name) => name.Length > StreamItem.MaxNameBytes ? XxHash128.Hash(name) : name.ToArray();
}
