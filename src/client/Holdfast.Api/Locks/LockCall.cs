using System.Buffers.Binary;
using Holdfast.Primitives;

namespace Holdfast.Api;

/// <summary>Writes the calls of the functions on locks, and reads what they give.</summary>
public static class LockCall
{
    /// <summary>A <see cref="Function.Lock"/>.</summary>
    public static byte[] Lock(ReadOnlySpan<byte> key, ReadOnlySpan<byte> holder, long milliseconds) => Write(Function.Lock, key, holder, Number((ulong)milliseconds));

    /// <summary>A <see cref="Function.Renew"/>.</summary>
    public static byte[] Renew(ReadOnlySpan<byte> key, Revision token, long milliseconds) => Write(Function.Renew, key, Number(token.Value), Number((ulong)milliseconds));

    /// <summary>An <see cref="Function.Unlock"/>.</summary>
    public static byte[] Unlock(ReadOnlySpan<byte> key, Revision token) => Write(Function.Unlock, key, Number(token.Value));

    /// <summary>A <see cref="Function.Fence"/>.</summary>
    public static byte[] Fence(ReadOnlySpan<byte> key, Revision token) => Write(Function.Fence, key, Number(token.Value));

    /// <summary>Reads a result: true when it was done, with the lock's token. Else <paramref name="held"/> says who has the lock, and is empty when nobody has.</summary>
    public static bool TryRead(ReadOnlySpan<byte> result, out LockValue held)
    {
        held = default;
        if (!new ResultReader(result).TryRead(out ResultNode node))
        {
            return false;
        }

        if (node.Kind == ResultKind.Integer)
        {
            held = new LockValue(new Revision((ulong)node.Number), default);
            return true;
        }

        _ = node.Kind == ResultKind.Bytes && LockValue.TryRead(node.Bytes, out held);
        return false;
    }

    private static byte[] Number(ulong value)
    {
        byte[] bytes = new byte[sizeof(ulong)];
        BinaryPrimitives.WriteUInt64LittleEndian(bytes, value);
        return bytes;
    }

    private static byte[] Write(Function function, ReadOnlySpan<byte> key, ReadOnlySpan<byte> first, ReadOnlySpan<byte> second = default)
    {
        int arguments = second.IsEmpty ? 2 : 3;
        byte[] body = new byte[CallBody.HeaderBytes + CallBodyWriter.SizeOf(key) + CallBodyWriter.SizeOf(first) + (second.IsEmpty ? 0 : CallBodyWriter.SizeOf(second))];
        var writer = new CallBodyWriter(body, function, keys: 1, arguments);
        writer.Add(key);
        writer.Add(first);
        if (!second.IsEmpty)
        {
            writer.Add(second);
        }

        return body;
    }
}
