using System.Buffers.Binary;
using Holdfast.Api;

namespace Holdfast.Keyspace;

/// <summary>Does again what an <see cref="EditLog"/> tells of.</summary>
internal static class EditReplay
{
    /// <summary>Whether a log can be done with a collection of so many elements.</summary>
    public static bool IsSound(ReadOnlySpan<byte> log, long count, bool isAtLevel15)
    {
        var reader = new EditReader(log);
        bool isSound = true;
        while (isSound && reader.TryRead(out EditItem item))
        {
            bool isList = reader.Type == KeyType.List;
            bool mayExpire = isAtLevel15 && reader.Type == KeyType.Hash;
            isSound = item.Step switch
            {
                EditStep.Add or EditStep.Put or EditStep.Take or EditStep.Trim when reader.Type == KeyType.Space => SpaceLog.IsValid(item),
                EditStep.Add or EditStep.Put or EditStep.Take or EditStep.Trim when reader.Type == KeyType.Stream =>
                    StreamItem.TryRead(item, out StreamItem part) && (isAtLevel15 || !part.NeedsNewerRedis),
                EditStep.Insert => isList && item.Index >= 0 && item.Index <= count++,
                EditStep.Set => isList && item.Index >= 0 && item.Index < count,
                EditStep.Remove => isList && item is { Index: >= 0, Count: >= 0 } && item.Index + item.Count <= count,
                EditStep.Put => !isList && (reader.Type != KeyType.SortedSet || IsScore(item.Value)),
                EditStep.Take => !isList,
                EditStep.Deadline => mayExpire && item is { Index: > 0, Count: >= 0 and <= (long)DeadlineCause.Kept },
                EditStep.Persist or EditStep.Expire => mayExpire,
                EditStep.Clear or EditStep.Enlarge => true,
                EditStep.Resume => !isList || (item.Index >= 0 && item.Index <= count),
                _ => false,
            };
            count = item.Step switch
            {
                EditStep.Clear => 0,
                EditStep.Remove => count - item.Count,
                EditStep.Resume => item.Index,
                _ => count,
            };
        }

        return isSound && !reader.Failed;
    }

    /// <summary>Does what a sound log says.</summary>
    public static void Apply(ReadOnlySpan<byte> log, CollectionEdit edit)
    {
        var reader = new EditReader(log);
        if (edit.Replaces && log.Length > CollectionEdit.MostEmbedded)
        {
            Fill(log, ref reader, edit);
        }

        while (reader.TryRead(out EditItem item))
        {
            if (item.Step == EditStep.Enlarge)
            {
                edit.Enlarge();
                continue;
            }

            switch (edit)
            {
                case ListEdit list:
                    Apply(item, list);
                    break;
                case HashEdit hash when item.Step is EditStep.Take or EditStep.Deadline or EditStep.Persist or EditStep.Expire:
                    hash.Replay(item);
                    break;
                case MapEdit map when item.Step == EditStep.Put:
                    map.Put(item.Name, item.Value);
                    break;
                case MapEdit map when item.Step == EditStep.Take:
                    map.Remove(item.Name);
                    break;
                case SortedSetEdit set when item.Step == EditStep.Put:
                    set.Put(item.Name, BinaryPrimitives.ReadDoubleLittleEndian(item.Value));
                    break;
                case SortedSetEdit set when item.Step == EditStep.Take:
                    set.Remove(item.Name);
                    break;
                case StreamEdit stream when StreamItem.TryRead(item, out StreamItem part):
                    Apply(item.Step, part, stream);
                    break;
                case SpaceEdit space when !item.Name.IsEmpty:
                    SpaceLog.Apply(item, space);
                    break;
                default:
                    // A collection that is cleared was opened anew.
                    break;
            }
        }
    }

    // Builds a new collection in bulk from the puts that its log begins with, and moves the reader past them.
    private static unsafe void Fill(ReadOnlySpan<byte> log, ref EditReader reader, CollectionEdit edit)
    {
        _ = reader.TryRead(out _);
        EditReader ahead = reader;
        if (edit is MapEdit map)
        {
            using TreeAppender appender = map.AppendTo(map.Items);
            for (; ahead.TryRead(out EditItem item) && item.Step == EditStep.Put; reader = ahead)
            {
                map.PutInRun(item.Name, item.Value, appender);
            }
        }
        else if (edit is SortedSetEdit set)
        {
            // The filler refers to the members in the log.
            fixed (byte* pinned = log)
            {
                using var filler = new SortedSetFiller(set);
                for (; ahead.TryRead(out EditItem item) && item.Step == EditStep.Put; reader = ahead)
                {
                    filler.Add(item.Name, BinaryPrimitives.ReadDoubleLittleEndian(item.Value));
                }

                filler.Complete();
            }
        }
    }

    private static void Apply(in EditItem item, ListEdit list)
    {
        switch (item.Step)
        {
            case EditStep.Insert:
                list.Insert(item.Index, item.Value);
                break;
            case EditStep.Set:
                list.Set(item.Index, item.Value);
                break;
            case EditStep.Remove:
                list.RemoveRange(item.Index, item.Count);
                break;
            case EditStep.Resume:
                list.RemoveRange(item.Index, list.Count - item.Index);
                break;
            default:
                break;
        }
    }

    private static void Apply(EditStep step, in StreamItem item, StreamEdit stream)
    {
        if (step == EditStep.Trim)
        {
            stream.Trim(stream.View.Entries(StreamId.Zero, item.Id).Count);
        }
        else
        {
            _ = step == EditStep.Take ? stream.Take(item) : stream.Put(item);
        }
    }

    private static bool IsScore(ReadOnlySpan<byte> value) => value.Length == sizeof(double) && !double.IsNaN(BinaryPrimitives.ReadDoubleLittleEndian(value));
}
