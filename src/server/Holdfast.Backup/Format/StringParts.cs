using System.Buffers;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Backup.Format;

/// <summary>
/// A backup stores a long string as it stores a large collection: as edits, one for each part. Their logs have the type of strings, and an
/// <see cref="EditStep.Set"/> with the part's offset and bytes. The first part has a second, empty one at the string's length.
/// </summary>
internal static class StringParts
{
    /// <summary>The log that stands for a put whose value has to be read from a kept moment.</summary>
    public static ReadOnlySpan<byte> Untold => [(byte)KeyType.String, (byte)EditStep.Untold];

    public static bool IsStringPart(this in ChangeItem change) => change is { Kind: ChangeKind.Edit, Value: [(byte)KeyType.String, ..] };

    /// <summary>The log of a listed part. It is valid until <paramref name="log"/> is used again.</summary>
    public static ReadOnlySpan<byte> LogOf(scoped in PageItem part, ArrayBufferWriter<byte> log)
    {
        long offset = (part.Next > 0 ? part.Next : part.Elements) - part.Value.Length;
        log.ResetWrittenCount();
        EditLog.Begin(KeyType.String, log);
        EditLog.Add(new EditItem { Step = offset == 0 ? EditStep.Clear : EditStep.Resume, Index = offset }, log);
        EditLog.Add(new EditItem { Step = EditStep.Set, Index = offset, Value = part.Value }, log);
        if (offset == 0)
        {
            EditLog.Add(new EditItem { Step = EditStep.Set, Index = part.Elements }, log);
        }

        return log.WrittenSpan;
    }

    /// <summary>The length of the whole string; zero if the part's log doesn't have it.</summary>
    public static long ReadLength(ReadOnlySpan<byte> log)
    {
        var reader = new EditReader(log);
        return reader.TryRead(out _) && reader.TryRead(out _) && reader.TryRead(out EditItem end) ? end.Index : 0;
    }

    /// <summary>The step of a part's log that has its offset and bytes.</summary>
    public static EditItem Read(ReadOnlySpan<byte> log)
    {
        var reader = new EditReader(log);
        return reader.TryRead(out _) && reader.TryRead(out EditItem part)
            ? part
            : throw Invariant.Unreachable("a part of a string has two steps");
    }
}
