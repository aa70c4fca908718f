using System.Buffers.Binary;
using System.Text;
using Holdfast.Api;
using Holdfast.Buffers;
using Holdfast.Redis;
using Holdfast.Resp.Protocol;
using Holdfast.Resp.Replies;

namespace Holdfast.Resp.Commands;

/// <summary>The commands that take a key's whole value elsewhere.</summary>
internal static class ValueCommands
{
    private const int BytesPerStep = 32;

    private const byte Replaces = 1;
    private const byte CountsFromNow = 2;

    /// <summary>DUMP key.</summary>
    public static void Dump(RespSession session, in RespCommand command) =>
        session.Ask(ReplyShape.Dump, new CallArguments(Function.Describe, [command[1].ToArray()], []).ToRequest());

    /// <summary>RESTORE key ttl serialized-value [REPLACE] [ABSTTL] [IDLETIME seconds] [FREQ frequency].</summary>
    public static void Restore(RespSession session, in RespCommand command)
    {
        if (FindError(command, out byte flags, out byte[]? use) is { } error)
        {
            session.Writer.Error(error);
            return;
        }

        if (!IntegerText.TryParse(command[2], out long milliseconds))
        {
            session.Writer.Error(StringCommands.NotAnInteger);
            return;
        }

        if (milliseconds < 0)
        {
            session.Writer.Error("ERR Invalid TTL value, must be >= 0"u8);
            return;
        }

        Action<long>? meter = (session.Context.Output.Writer as ValueOutput)?.Meter;
        (RdbStatus status, byte[] content) = session.LargeRestore?.Result
            ?? (DumpPayload.Read(PayloadOf(command), MaxContentBytes(session.Server, command), out byte[] decoded, meter), decoded);
        if (status == RdbStatus.TooLarge)
        {
            session.RefuseOverLimit(
                $"ERR the value exceeds the limit of {MaxWriteBytes(session.Server) >> 20} MiB for one write{LimitErrors.RedisTag}");
            return;
        }

        if (status != RdbStatus.Done)
        {
            session.Writer.Error(
                status == RdbStatus.Unsound ? "ERR DUMP payload version or checksum are wrong"u8 : "ERR Bad data format"u8);
            return;
        }

        byte[] time = new byte[sizeof(ulong)];
        BinaryPrimitives.WriteUInt64LittleEndian(time, (ulong)milliseconds);
        byte[][] arguments = [command[1].ToArray(), content, time, [flags]];
        SendRestore(session, use is null ? arguments : [.. arguments, use], meter);
    }

    /// <summary>The serialized value of a RESTORE.</summary>
    public static ReadOnlySpan<byte> PayloadOf(in RespCommand restore) => restore[3];

    /// <summary>The limit for that value once it is decoded. The key and the head of the request need room, too.</summary>
    public static int MaxContentBytes(RespServer server, in RespCommand restore) =>
        MaxWriteBytes(server) - (2 * Math.Max(restore[1].Length, Limits.MaxShortKeyBytes));

    private static int MaxWriteBytes(RespServer server) =>
        (int)Math.Clamp(server.Budget.MaxRequestBytes, Limits.MaxSmallBatchBytes, Limits.MaxBatchBytes);

    private static void SendRestore(RespSession session, byte[][] arguments, Action<long>? meter)
    {
        int size = CallBody.HeaderBytes + arguments.Sum(static argument => CallBodyWriter.SizeOf(argument));

        // A script can pause before and after the copy.
        meter?.Invoke(size / BytesPerStep);
        ArraySegment<byte> body = session.AllocateShared(arguments[0], size) ?? new byte[size];
        var writer = new CallBodyWriter(body, Function.Restore, keys: 1, arguments.Length);
        foreach (byte[] argument in arguments)
        {
            writer.Add(argument);
        }

        meter?.Invoke(size / BytesPerStep);
        SharedArrays.Add(body);
        session.Ask(ReplyShape.Result, new Request { Operation = Operation.Call, Key = arguments[0], Value = body });
    }

    private static string? FindError(in RespCommand command, out byte flags, out byte[]? use)
    {
        flags = CountsFromNow;
        use = null;
        bool hasIdle = false, hasFrequency = false;
        for (int i = 4; i < command.Count; i++)
        {
            bool isIdle = !hasFrequency && Ascii.EqualsIgnoreCase(command[i], "idletime"u8);
            bool isFrequency = !hasIdle && Ascii.EqualsIgnoreCase(command[i], "freq"u8);
            if (Ascii.EqualsIgnoreCase(command[i], "replace"u8))
            {
                flags |= Replaces;
            }
            else if (Ascii.EqualsIgnoreCase(command[i], "absttl"u8))
            {
                flags &= unchecked((byte)~CountsFromNow);
            }
            else if (i + 1 == command.Count || (!isIdle && !isFrequency))
            {
                return "ERR syntax error";
            }
            else if (!IntegerText.TryParse(command[++i], out long number))
            {
                return "ERR value is not an integer or out of range";
            }
            else if (number < 0 || (isFrequency && number > byte.MaxValue))
            {
                return isIdle ? "ERR Invalid IDLETIME value, must be >= 0" : "ERR Invalid FREQ value, must be >= 0 and <= 255";
            }
            else
            {
                (hasIdle, hasFrequency) = (hasIdle || isIdle, hasFrequency || isFrequency);
                use = UseMeasures.Restored(isIdle ? UseMeasure.IdleTime : UseMeasure.Frequency, number);
            }
        }

        return null;
    }
}
