using Holdfast.Api;
using Holdfast.Wire.Control;

namespace Holdfast.Runtime.Control.Libraries;

/// <summary>The libraries of functions as group 0 has them on record, and back.</summary>
internal static class LibraryRecords
{
    /// <summary>Of so many changes it is known afterwards whose they were.</summary>
    private const int MostChanges = 64;

    /// <summary>The libraries of a state of group 0. Those that an earlier version has too keep their instances.</summary>
    public static FunctionLibraries Read(LibraryState state, FunctionLibraries earlier)
    {
        var all = new FunctionLibrary[state.Libraries.Count];
        IReadOnlyList<FunctionLibrary> known = earlier.All;
        for (int i = 0, next = 0; i < all.Length; i++)
        {
            // Both lists are sorted by name. Comparing memories compares their addresses.
            LibraryRecord record = state.Libraries[i];
            while (next < known.Count && string.CompareOrdinal(known[next].Name, record.Name) < 0)
            {
                next++;
            }

            all[i] = next < known.Count && known[next].Text.Equals(record.Text.Memory) && known[next].Name == record.Name
                ? known[next++]
                : new FunctionLibrary(record.Name, record.Text.Memory);
        }

        return new FunctionLibraries(state.Version, all);
    }

    /// <summary>Changes the state of group 0 by an entry, unless another change came before it.</summary>
    public static void Apply(SystemSnapshot state, LibraryUpdate update)
    {
        if (update.Version != (state.Libraries?.Version ?? 0) + 1)
        {
            return;
        }

        state.Libraries ??= new LibraryState();
        state.Libraries.Version = update.Version;
        if (update.RemovesAll)
        {
            state.Libraries.Libraries.Clear();
        }

        FunctionLibraries.Edit(state.Libraries.Libraries, update.Removed, update.Put, static library => library.Name);
        state.Libraries.Changes.Add(update.Id);
        if (state.Libraries.Changes.Count > MostChanges)
        {
            state.Libraries.Changes.RemoveAt(0);
        }
    }

    /// <summary>Whose change made a version: its id, or null when that is not known any more.</summary>
    public static ulong? FindMaker(LibraryState state, ulong version)
    {
        int at = state.Changes.Count - 1 - (int)Math.Min(state.Version - version, int.MaxValue);
        return at < 0 ? null : state.Changes[at];
    }
}
