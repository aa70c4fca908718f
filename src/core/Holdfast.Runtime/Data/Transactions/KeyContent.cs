using System.Buffers.Binary;
using System.Text;
using Holdfast.Api;
using Holdfast.Buffers;
using Holdfast.Keyspace;

namespace Holdfast.Runtime.Data.Transactions;

/// <summary>What a key holds on its way to a scratch keyspace, and what became of it on the way back.</summary>
internal static class KeyContent
{
    /// <summary>Copying one element of a collection costs about as much as copying this many bytes.</summary>
    public const int ElementCost = 256;

    /// <summary>What copying a value to another engine costs, in bytes.</summary>
    public static long CopyCost(in ValueView value) => Math.Max(value.Bytes, value.Elements * ElementCost);

    /// <summary>The keys and the other arguments of a call that was validated.</summary>
    public static (byte[][] Keys, byte[][] Others) ArgumentsOf(ReadOnlySpan<byte> body)
    {
        _ = CallBody.TryRead(body, out CallBody call);
        byte[][] arguments = new byte[call.ArgumentCount][];
        ArgumentReader reader = call.Arguments;
        for (int i = 0; i < arguments.Length; i++)
        {
            arguments[i] = reader.Next().ToArray();
        }

        return (arguments[..call.KeyCount], arguments[call.KeyCount..]);
    }

    /// <summary>The call that asks for all that a key holds.</summary>
    public static byte[] Ask(ReadOnlySpan<byte> key) => Call(Function.Describe, key);

    /// <summary>Whether a query is the <see cref="Ask"/> of a draft, whose argument is the highest cost that it accepts.</summary>
    public static bool IsFetch(in Request query) => query.Argument > 0 && CallBody.FunctionOf(query.Value) == Function.Describe;

    /// <summary>The error for a key whose leader has refused to describe it, with this detail.</summary>
    public static string ErrorOf(ReadOnlySpan<byte> detail) =>
        StoredErrors.IsOverBudget(detail) ? Encoding.UTF8.GetString(detail) : LimitErrors.KeyTooLargeToCopy;

    /// <summary>The call that does what a log says, and sets the key's deadline.</summary>
    public static byte[] Edit(ReadOnlySpan<byte> key, ReadOnlySpan<byte> log, ulong deadlineMs)
    {
        byte[] body = LargeArrays.Allocate(SizeOfEdit(key, log));
        LargeCopies.Prepare(body);
        WriteEdit(key, log, deadlineMs, body);
        return body;
    }

    /// <summary>The length of an <see cref="Edit"/>.</summary>
    public static int SizeOfEdit(ReadOnlySpan<byte> key, ReadOnlySpan<byte> log) =>
        CallBody.HeaderBytes + CallBodyWriter.SizeOf(key) + CallBodyWriter.SizeOf(log) + 1 + sizeof(ulong);

    /// <summary>Writes an <see cref="Edit"/> to the start of a span, and returns that part.</summary>
    public static Span<byte> WriteEdit(scoped ReadOnlySpan<byte> key, scoped ReadOnlySpan<byte> log, ulong deadlineMs, Span<byte> output)
    {
        Span<byte> deadline = stackalloc byte[sizeof(ulong)];
        BinaryPrimitives.WriteUInt64LittleEndian(deadline, deadlineMs);
        scoped var writer = new CallBodyWriter(output, Function.Edit, keys: 1, arguments: 3);
        writer.Add(key);
        writer.Add(log);
        writer.Add(deadline);
        return output[..writer.Written];
    }

    /// <summary>The body of a call whose first argument is its only key.</summary>
    public static byte[] Call(Function function, params ReadOnlySpan<byte[]> arguments) => CallOnKeys(function, keys: 1, arguments);

    /// <summary>The body of a call whose first arguments are this many keys.</summary>
    public static byte[] CallOnKeys(Function function, int keys, ReadOnlySpan<byte[]> arguments)
    {
        int size = CallBody.HeaderBytes;
        foreach (byte[] argument in arguments)
        {
            size += CallBodyWriter.SizeOf(argument);
        }

        byte[] body = new byte[size];
        var writer = new CallBodyWriter(body, function, keys, arguments.Length);
        foreach (byte[] argument in arguments)
        {
            writer.Add(argument);
        }

        return body;
    }

    private static byte[] Call(Function function, ReadOnlySpan<byte> key) => Call(function, [key.ToArray()]);
}
