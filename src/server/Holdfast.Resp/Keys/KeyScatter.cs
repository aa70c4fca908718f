using System.Buffers.Binary;
using Holdfast.Api;
using Holdfast.Buffers;
using Holdfast.Primitives;
using Holdfast.Resp.Protocol;
using Holdfast.Resp.Replies;

namespace Holdfast.Resp.Keys;

/// <summary>
/// A command on several keys as one request for each key, which is not atomic. <see cref="RespSession.SplitsKeys"/> says when that
/// is used. Only a limited number of requests is in flight, so that one client doesn't fill the engine.
/// </summary>
internal abstract class KeyScatter : GatheredReply
{
    /// <summary>The most requests of one command that wait in the engine.</summary>
    public const int Window = 256;

    private const int LengthBytes = sizeof(ushort);

    private byte[] _rest = [];
    private int _restLength;
    private int _restPosition;
    private int _sent;

    /// <summary>The operation on each key.</summary>
    public required Operation Operation { get; init; }

    /// <summary>Whether measuring a key counts as using it.</summary>
    public UseMeasure Use { get; init; }

    private bool HasRest => _restPosition < _restLength;

    /// <summary>Runs the current command. If it has more keys than the window, later commands wait for it, to keep their order.</summary>
    public static void Start(RespSession session, in RespCommand command, Operation operation, UseMeasure use)
    {
        ulong number = session.NextNumber;
        KeyScatter scatter = operation == Operation.Get
            ? new KeyValues(command.Count - 1, session.Options.MaxGatheredBytes) { Operation = operation, Number = number }
            : new KeyCount { Operation = operation, Use = use, Number = number, IsWrite = operation.IsWrite() };
        int window = Math.Min(Window, command.Count - 1);
        session.Gather(scatter, exclusive: command.Count - 1 > window);
        for (int i = 1; i <= window; i++)
        {
            scatter.Send(session, command[i]);
        }

        if (command.Count - 1 > window)
        {
            scatter.KeepRest(command, window + 1);
        }
    }

    /// <inheritdoc/>
    public override void Release(HeldReplies held)
    {
        if (_rest.Length > 0)
        {
            BufferPool.Return(_rest);
            _rest = [];
        }
    }

    /// <inheritdoc/>
    protected override void Continue(RespSession session)
    {
        while (HasRest && Outstanding < Window)
        {
            int length = BinaryPrimitives.ReadUInt16LittleEndian(_rest.AsSpan(_restPosition));
            Send(session, _rest.AsSpan(_restPosition + LengthBytes, length));
            _restPosition += LengthBytes + length;
        }
    }

    private void Send(RespSession session, ReadOnlySpan<byte> key)
    {
        Outstanding++;
        session.Send(new Request { Operation = Operation, Key = key, Argument = (long)Use, Id = RequestId.Of(Number, _sent++) });
    }

    private void KeepRest(in RespCommand command, int first)
    {
        int length = 0;
        for (int i = first; i < command.Count; i++)
        {
            length += LengthBytes + command[i].Length;
        }

        _rest = BufferPool.Rent(length);
        for (int i = first; i < command.Count; i++)
        {
            ReadOnlySpan<byte> key = command[i];
            BinaryPrimitives.WriteUInt16LittleEndian(_rest.AsSpan(_restLength), (ushort)key.Length);
            key.CopyTo(_rest.AsSpan(_restLength + LengthBytes));
            _restLength += LengthBytes + key.Length;
        }

        Invariant.Require(_restLength == length, "all keys beyond the window are kept");
    }
}

/// <summary>Counts over keys: DEL, EXISTS.</summary>
internal sealed class KeyCount : KeyScatter
{
    private long _sum;

    /// <summary>What one key adds to the count.</summary>
    public static long Of(Operation operation, in Reply reply) =>
        // A measure's number is the value's length: there the key itself is what counts.
        operation == Operation.Measure ? (reply.Flags & ReplyFlags.Found) != ReplyFlags.None ? 1 : 0 : reply.Number;

    /// <inheritdoc/>
    protected override bool Take(RespSession session, int part, in Reply reply)
    {
        long count = Of(Operation, reply);
        _sum += count;
        return count > 0;
    }

    /// <inheritdoc/>
    protected override void WriteResult(RespWriter writer) => writer.Integer(_sum);
}

/// <summary>The values of several keys, in their order: MGET.</summary>
internal sealed class KeyValues(int count, long maxBytes) : KeyScatter
{
    private readonly HeldReply[] _values = new HeldReply[count];
    private long _bytes;

    /// <summary>The error for values that exceed the limit of a reply.</summary>
    public static string DescribeTooLarge(long maxBytes) =>
        $"ERR the values are too large: a reply is limited to {maxBytes} bytes; request fewer keys";

    /// <inheritdoc/>
    public override void Release(HeldReplies held)
    {
        foreach (HeldReply value in _values)
        {
            held.Release(value);
        }

        base.Release(held);
    }

    /// <summary>A key that holds no string is shown as if it were absent.</summary>
    protected override bool IsResult(FaultCode fault) => fault == FaultCode.WrongType;

    /// <inheritdoc/>
    protected override bool Take(RespSession session, int part, in Reply reply)
    {
        _bytes += reply.Payload.Length;
        if (_bytes > maxBytes)
        {
            FailOverLimit(DescribeTooLarge(maxBytes));
        }
        else if ((reply.Flags & ReplyFlags.Found) != ReplyFlags.None)
        {
            _values[part] = session.Hold(reply.Payload);
        }

        return false;
    }

    /// <inheritdoc/>
    protected override void WriteResult(RespWriter writer)
    {
        writer.Array(_values.Length);
        foreach (HeldReply value in _values)
        {
            if (value.Chunk is null)
            {
                writer.Null();
            }
            else
            {
                writer.Bulk(value.Bytes);
            }
        }
    }
}
