using Holdfast.Api;

namespace Holdfast.Backup.Format;

/// <summary>How much a change of a backup tells of what its key holds.</summary>
internal enum EditScope : byte
{
    /// <summary>All, whatever the key held before; of a long collection the first part.</summary>
    Whole,

    /// <summary>A later part of a collection, which belongs to the change of that key and revision before it.</summary>
    Part,

    /// <summary>What was done to what the key held before.</summary>
    Step,

    /// <summary>Not all that was done: what the key held then follows as a whole.</summary>
    Untold,
}

/// <summary>Tells the changes of a backup apart.</summary>
internal static class EditScopes
{
    /// <summary>Whether it is a change of a space. Those are all edits.</summary>
    public static bool IsOfSpace(this in ChangeItem change) => change is { Kind: ChangeKind.Edit, Value: [(byte)KeyType.Space, ..] };

    /// <summary>Whether it only updates a space's head or trims its history. An idle space does that to time its leases.</summary>
    public static bool IsSpaceUpkeep(this in ChangeItem change)
    {
        const byte HeadPart = 0;
        if (!change.IsOfSpace())
        {
            return false;
        }

        bool isUpkeep = true;
        for (var reader = new EditReader(change.Value); isUpkeep && reader.TryRead(out EditItem step);)
        {
            isUpkeep = step is { Step: EditStep.Put, Name: [HeadPart, ..] } or { Step: EditStep.Trim };
        }

        return isUpkeep;
    }

    /// <summary>What a change tells.</summary>
    public static EditScope Of(in ChangeItem change)
    {
        if (change.Kind != ChangeKind.Edit)
        {
            return EditScope.Whole;
        }

        var reader = new EditReader(change.Value);
        EditScope scope = !reader.TryRead(out EditItem item) ? EditScope.Step
            : item.Step == EditStep.Clear ? EditScope.Whole
            : item.Step == EditStep.Resume ? EditScope.Part
            : EditScope.Step;
        bool isUntold = item.Step == EditStep.Untold;
        while (reader.TryRead(out item))
        {
            isUntold |= item.Step == EditStep.Untold;
        }

        return isUntold ? EditScope.Untold : scope;
    }
}
