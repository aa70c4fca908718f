using System.Buffers.Binary;
using System.Security.Cryptography;
using Holdfast.Api;
using Holdfast.Buffers;
using Holdfast.Redis;
using Holdfast.Resp.Protocol;
using Holdfast.Resp.Replies;
using Holdfast.Resp.Scripts;

namespace Holdfast.Resp.Commands;

/// <summary>The commands that the store carries out as functions, with their arguments as they came.</summary>
internal static class FunctionCommands
{
    private const int SeedBytes = sizeof(ulong);

    /// <summary>A handler that asks for a function: the command's keys go first, then its other arguments.</summary>
    public static CommandHandler Of(Function function) => function.Signature().Seeded ? OfSeeded(function)
        : StreamSettings.AreTakenBy(function) ? OfStream(function)
        : ClaimLimit.IsTakenBy(function) ? OfClaim(function)
        : (RespSession session, in RespCommand command) => Ask(session, ReplyShape.Result, function, command, default);

    /// <summary>As <see cref="Of"/>, of a function that takes elements from the first of several keys, and names it.</summary>
    public static CommandHandler OfTaking(Function function) => (RespSession session, in RespCommand command) => Ask(session, ReplyShape.Taken, function, command, default);

    /// <summary>As <see cref="Of"/>, with a marker behind the keys if the client uses RESP3.</summary>
    public static CommandHandler OfProtocol(Function function, byte[] resp3Marker) => (RespSession session, in RespCommand command) =>
        Ask(session, ReplyShape.Result, function, command, session.Client.Resp3 ? resp3Marker : default);

    /// <summary>Calls a function outside a transaction, for a command that builds its reply itself.</summary>
    public static void Call(RespSession session, Function function, in RespCommand command, GatheredReply reply) =>
        Ask(session, ReplyShape.Result, function, command, default, reply);

    /// <summary>As <see cref="Of"/>, with a seed behind the keys, since all replicas must draw the same.</summary>
    private static CommandHandler OfSeeded(Function function) => (RespSession session, in RespCommand command) =>
    {
        Span<byte> seed = stackalloc byte[SeedBytes];
        if (session.Server.Gate is CopiesGate script)
        {
            BinaryPrimitives.WriteInt64LittleEndian(seed, ++script.Seed);
        }
        else
        {
            RandomNumberGenerator.Fill(seed);
        }

        Ask(session, ReplyShape.Result, function, command, seed);
    };

    /// <summary>As <see cref="Of"/>, with the node's stream settings behind the key.</summary>
    private static CommandHandler OfStream(Function function) => (RespSession session, in RespCommand command) =>
        Ask(session, ReplyShape.Result, function, command, session.Server.Streams.ToArgument());

    /// <summary>As <see cref="Of"/>, with a <see cref="ClaimLimit"/> behind the key.</summary>
    private static CommandHandler OfClaim(Function function) => (RespSession session, in RespCommand command) =>
    {
        int bytes = StreamCommands.HasWholeReads(session) ? StreamCommands.EntryBytesLimit(session, nameBytes: 0) : 0;
        if (bytes > 0 && session.QueuingInto is { } transaction)
        {
            (byte[][] key, byte[][] others) = (command.Copy(1, 2), command.Copy(2, command.Count));
            transaction.TakeDelivery(
                ReplyShape.Result, streams: 1, bytes,
                limit => new CallArguments(function, key, [ClaimLimit.ToArgument(limit), .. others]).ToRequest());
            return;
        }

        Ask(session, ReplyShape.Result, function, command, bytes > 0 ? ClaimLimit.ToArgument(bytes) : default);
    };

    private static void Ask(
        RespSession session, ReplyShape shape, Function function, in RespCommand command, ReadOnlySpan<byte> extra,
        GatheredReply? reply = null)
    {
        CommandSpec spec = session.Server.Commands.Find(command)!;
        if (spec.Keys.CountAt > 0 && CountedKeyErrors.Find(spec, command) is { } error)
        {
            // Redis finds it when it carries the command out, so it dooms no transaction.
            session.Writer.Error(error);
            return;
        }

        int size = CallBody.HeaderBytes + (extra.IsEmpty ? 0 : CallBodyWriter.SizeOf(extra));
        for (int i = spec.FirstArgument; i < command.Count; i++)
        {
            size += CallBodyWriter.SizeOf(command[i]);
        }

        if (size > Limits.MaxBatchBytes)
        {
            session.RefuseOverLimit($"ERR {LimitErrors.ArgumentsTooLong}{LimitErrors.RedisTag}");
            return;
        }

        KeyArguments keys = spec.Keys.In(command);
        ArraySegment<byte>? shared = session.AllocateShared(command[keys.First], size);
        ArraySegment<byte> body = shared ?? new ArraySegment<byte>(BufferPool.Rent(size), 0, size);
        body = body[..Write(body, function, spec, keys, command, extra)];
        if (shared is not null)
        {
            SharedArrays.Add(body);
        }

        var request = new Request { Operation = function.Operation(), Key = command[keys.First], Value = body };
        if (reply is null)
        {
            session.Ask(shape, ref request);
        }
        else
        {
            session.Ask(reply, request);
        }

        if (shared is null)
        {
            BufferPool.Return(body.Array!);
        }
    }

    private static int Write(
        Span<byte> output, Function function, CommandSpec spec, KeyArguments keys, in RespCommand command, ReadOnlySpan<byte> extra)
    {
        int arguments = command.Count - spec.FirstArgument - (spec.Keys.CountAt > 0 ? 1 : 0) + (extra.IsEmpty ? 0 : 1);
        var writer = new CallBodyWriter(output, function, keys.Count, arguments);
        for (int i = 0; i < keys.Count; i++)
        {
            writer.Add(command[keys[i]]);
        }

        if (!extra.IsEmpty)
        {
            writer.Add(extra);
        }

        for (int i = spec.FirstArgument; i < command.Count; i++)
        {
            if (!keys.Has(i) && i != spec.Keys.CountAt)
            {
                writer.Add(command[i]);
            }
        }

        return writer.Written;
    }
}
