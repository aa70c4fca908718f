using System.Buffers;
using System.Buffers.Binary;
using System.Globalization;
using System.Text;
using Holdfast.Api;

namespace Holdfast.Backup.Restoring;

/// <summary>What is done to a collection as calls of <see cref="Function.Edit"/>, in parts where it is more than a batch can well take.</summary>
internal static class EditCalls
{
    private const int MaxBytes = PageItem.StringPartBytes;

    /// <summary>Whether a change is a later part of a collection or string, or takes several writes.</summary>
    public static bool IsInParts(in ChangeItem change) => change.Value.Length > MaxBytes
        || (change.Kind == ChangeKind.Edit && new EditReader(change.Value).TryRead(out EditItem first) && first.Step == EditStep.Resume);

    /// <summary>The call that writes a part of a string. Unlike an append, it is harmless if a backup has the part twice.</summary>
    public static byte[] SetRange(byte[] name, long offset, ReadOnlySpan<byte> part) =>
        Call(Function.SetRange, name, Encoding.ASCII.GetBytes(offset.ToString(CultureInfo.InvariantCulture)), part);

    /// <summary>The calls.</summary>
    /// <param name="name">The key.</param>
    /// <param name="log">An <see cref="EditLog"/>.</param>
    /// <param name="deadlineMs">When the key is to expire then; zero for never.</param>
    public static List<byte[]> Of(byte[] name, ReadOnlySpan<byte> log, ulong deadlineMs)
    {
        if (log.Length <= MaxBytes)
        {
            return [Call(name, log, deadlineMs)];
        }

        // The key must not go before its last part has come.
        List<byte[]> parts = Split(log);
        return [.. parts.Select((part, index) => Call(name, part, index == parts.Count - 1 ? deadlineMs : 0))];
    }

    /// <summary>Splits an <see cref="EditLog"/> into logs of a size that a request can take.</summary>
    public static List<byte[]> Split(ReadOnlySpan<byte> log)
    {
        var parts = new List<byte[]>();
        var part = new ArrayBufferWriter<byte>(Math.Min(log.Length, MaxBytes));
        var reader = new EditReader(log);
        EditLog.Begin(reader.Type, part);
        while (reader.TryRead(out EditItem item))
        {
            if (part.WrittenCount > 1 && part.WrittenCount + item.Name.Length + item.Value.Length > MaxBytes)
            {
                parts.Add(part.WrittenSpan.ToArray());
                part.ResetWrittenCount();
                EditLog.Begin(reader.Type, part);
            }

            EditLog.Add(item, part);
        }

        parts.Add(part.WrittenSpan.ToArray());
        return parts;
    }

    private static byte[] Call(ReadOnlySpan<byte> name, ReadOnlySpan<byte> log, ulong deadlineMs)
    {
        byte[] deadline = new byte[sizeof(ulong)];
        BinaryPrimitives.WriteUInt64LittleEndian(deadline, deadlineMs);
        return Call(Function.Edit, name, log, deadline);
    }

    private static byte[] Call(Function function, ReadOnlySpan<byte> name, ReadOnlySpan<byte> first, ReadOnlySpan<byte> second)
    {
        byte[] body =
            new byte[CallBody.HeaderBytes + CallBodyWriter.SizeOf(name) + CallBodyWriter.SizeOf(first) + CallBodyWriter.SizeOf(second)];
        var writer = new CallBodyWriter(body, function, keys: 1, arguments: 3);
        writer.Add(name);
        writer.Add(first);
        writer.Add(second);
        return body;
    }
}
