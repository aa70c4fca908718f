using Google.Protobuf;
using Holdfast.Api;
using Holdfast.Wire.Control;

namespace Holdfast.Runtime.Control.Libraries;

/// <summary>The libraries of functions as group 0 has them on record, and back.</summary>
internal static class LibraryRecords
{
    /// <summary>Of so many changes it is known afterwards whose they were.</summary>
    private const int MostChanges = 64;

    /// <summary>The libraries of a state of group 0. Those that an earlier version has too keep their instances.</summary>
    /// <param name="state">The state.</param>
    /// <param name="earlier">The earlier version.</param>
    /// <param name="earlierRecords">The records that it was read from, if they are known. Those that are still there are not read.</param>
    public static FunctionLibraries Read(LibraryState state, FunctionLibraries earlier, LibraryRecord[]? earlierRecords = null)
    {
        var all = new FunctionLibrary[state.Libraries.Count];
        FunctionLibrary[] known = earlier.All as FunctionLibrary[] ?? [.. earlier.All];
        (int start, int end) = FunctionLibraries.CountShared(earlierRecords ?? [], state.Libraries);
        known.AsSpan(..start).CopyTo(all);
        known.AsSpan(^end..).CopyTo(all.AsSpan(^end..));
        for (int i = start, next = start; i < all.Length - end; i++)
        {
            // Both lists are sorted by name. Comparing memories compares their addresses.
            LibraryRecord record = state.Libraries[i];
            while (next < known.Length && string.CompareOrdinal(known[next].Name, record.Name) < 0)
            {
                next++;
            }

            all[i] = next < known.Length && known[next].Text.Equals(record.Text.Memory) && known[next].Name == record.Name
                ? known[next++]
                : new FunctionLibrary(record.Name, record.Text.Memory);
        }

        return new FunctionLibraries(state.Version, all);
    }

    /// <summary>Changes the state of group 0 by an entry, unless another change came before it. Returns the bytes that it adds.</summary>
    public static long Apply(SystemSnapshot state, LibraryUpdate update)
    {
        if (update.Version != (state.Libraries?.Version ?? 0) + 1)
        {
            return 0;
        }

        state.Libraries ??= new LibraryState();
        long addedBytes = update.Put.Sum(SizeOf) - (update.RemovesAll ? state.Libraries.CalculateSize() : SizeOfHead(state.Libraries));
        state.Libraries.Version = update.Version;
        if (update.RemovesAll)
        {
            state.Libraries.Libraries.Clear();
        }

        FunctionLibraries.Edit(
            state.Libraries.Libraries, update.Removed, update.Put, static library => library.Name, old => addedBytes -= SizeOf(old));
        state.Libraries.Changes.Add(update.Id);
        if (state.Libraries.Changes.Count > MostChanges)
        {
            state.Libraries.Changes.RemoveAt(0);
        }

        return addedBytes + SizeOfHead(state.Libraries);
    }

    /// <summary>Whose change made a version: its id, or null when that is not known any more.</summary>
    public static ulong? FindMaker(LibraryState state, ulong version)
    {
        int at = state.Changes.Count - 1 - (int)Math.Min(state.Version - version, int.MaxValue);
        return at < 0 ? null : state.Changes[at];
    }

    // With its tag and length.
    private static long SizeOf(LibraryRecord library) => 1 + CodedOutputStream.ComputeMessageSize(library);

    private static int SizeOfHead(LibraryState state) =>
        new LibraryState { Version = state.Version, Changes = { state.Changes } }.CalculateSize();
}
