using System.Buffers.Binary;

namespace Holdfast.Api;

/// <summary>Builds calls of <see cref="Function.Notify"/>.</summary>
public static class NotifyCall
{
    /// <summary>The call that gives a list of causes to so many of the following operations, which all write the key.</summary>
    public static Request Of(ReadOnlySpan<byte> key, scoped ReadOnlySpan<byte> causes, int operations)
    {
        Span<byte> count = stackalloc byte[sizeof(int)];
        BinaryPrimitives.WriteInt32LittleEndian(count, operations);
        byte[] body = new byte[
            CallBody.HeaderBytes + CallBodyWriter.SizeOf(key) + CallBodyWriter.SizeOf(causes) + CallBodyWriter.SizeOf(count)];
        scoped var writer = new CallBodyWriter(body, Function.Notify, keys: 1, arguments: 3);
        writer.Add(key);
        writer.Add(causes);
        writer.Add(count);
        return new Request { Operation = Operation.Call, Key = key, Value = body };
    }
}
