using Holdfast.Api;

namespace Holdfast.Keyspace;

/// <summary>Checks and applies an <see cref="EditLog"/>.</summary>
internal static class EditReplay
{
    // Decoding a short element takes longer than copying it. That work is counted for so many elements at a time.
    private const int ElementsPerCount = 256;
    private const int StepsToDecode = 4;
    private const int StepsToApply = 2 * WorkMeter.TreeSteps;

    /// <summary>Whether a log of a known type can be applied to a collection of so many elements.</summary>
    public static bool IsSound(ReadOnlySpan<byte> log, long count, in CallContext call)
    {
        var reader = new EditReader(log);
        StoredType type = StoredTypes.Of(reader.Type);
        bool isSound = true;
        for (int read = 1; isSound && reader.TryRead(out EditItem item); read++)
        {
            // The index at which a part resumes matters only to a type whose steps have indexes.
            isSound = item.Step is EditStep.Clear or EditStep.Enlarge || (item.Step == EditStep.Resume && type.BuildStep != EditStep.Insert)
                || type.IsValid(item, count, call);
            call.Meter.Add(type.StepsToCheck(item) + (read % ElementsPerCount == 0 ? ElementsPerCount * StepsToDecode : 0));
            count = item.Step switch
            {
                EditStep.Clear => 0,
                EditStep.Insert => count + 1,
                EditStep.Remove => count - item.Count,
                EditStep.Resume => item.Index,
                _ => count,
            };
        }

        return isSound && !reader.Failed;
    }

    /// <summary>Applies a sound log. If the log clears the collection, the edit is a replacement.</summary>
    public static void Apply(ReadOnlySpan<byte> log, CollectionEdit edit)
    {
        var reader = new EditReader(log);
        StoredType type = StoredTypes.Of(edit.Type);
        if (edit.Replaces && log.Length > CollectionEdit.MostEmbedded)
        {
            _ = reader.TryRead(out _);
            type.Fill(log, ref reader, edit);
        }

        for (int read = 1; reader.TryRead(out EditItem item); read++)
        {
            if (read % ElementsPerCount == 0)
            {
                edit.Meter.Add(ElementsPerCount * StepsToApply);
            }

            if (item.Step == EditStep.Enlarge)
            {
                edit.Enlarge();
            }
            else
            {
                type.Apply(item, edit);
            }
        }
    }
}
