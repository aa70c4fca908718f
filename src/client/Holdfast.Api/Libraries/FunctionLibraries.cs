namespace Holdfast.Api;

/// <summary>A library of functions for scripts.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Text">Its text, as FUNCTION LOAD got it.</param>
public sealed record FunctionLibrary(string Name, ReadOnlyMemory<byte> Text);

/// <summary>The libraries of a cluster, as a node knows them.</summary>
/// <param name="Version">How often they were changed.</param>
/// <param name="All">The libraries, by name.</param>
public sealed record FunctionLibraries(ulong Version, IReadOnlyList<FunctionLibrary> All)
{
    /// <summary>The most bytes that a library may have. Nodes send it beside their heartbeats.</summary>
    public const int MaxLibraryBytes = 1 << 20;

    /// <summary>The most bytes that all may have together.</summary>
    public const int MaxBytes = 4 << 20;

    /// <summary>The error for a change after which <see cref="IsTooLarge"/> holds.</summary>
    public const string TooLarge = "a function library can have at most 1 MiB, and all libraries together at most 4 MiB";

    /// <summary>Those of a cluster that never had any.</summary>
    public static readonly FunctionLibraries None = new(0, []);

    /// <summary>Whether they exceed <see cref="MaxLibraryBytes"/> or <see cref="MaxBytes"/>.</summary>
    public bool IsTooLarge() =>
        All.Any(static library => library.Text.Length > MaxLibraryBytes) || All.Sum(static library => library.Text.Length) > MaxBytes;

    /// <summary>The libraries after a change.</summary>
    public FunctionLibraries After(LibraryChange change)
    {
        List<FunctionLibrary> all = change.RemovesAll ? [] : [.. All];
        Edit(all, change.Removed, change.Put, static library => library.Name);
        return new(Version + 1, all);
    }

    /// <summary>Removes libraries from a list that is sorted by name, and then adds or replaces others.</summary>
    public static void Edit<T>(IList<T> sorted, IEnumerable<string> removed, IEnumerable<T> put, Func<T, string> nameOf)
    {
        foreach (string name in removed)
        {
            _ = Remove(name);
        }

        foreach (T library in put)
        {
            sorted.Insert(Remove(nameOf(library)), library);
        }

        // Returns the index at which the name belongs.
        int Remove(string name)
        {
            (int low, int high) = (0, sorted.Count);
            while (low < high)
            {
                int middle = (low + high) / 2;
                (low, high) = string.CompareOrdinal(nameOf(sorted[middle]), name) < 0 ? (middle + 1, high) : (low, middle);
            }

            if (low < sorted.Count && nameOf(sorted[low]) == name)
            {
                sorted.RemoveAt(low);
            }

            return low;
        }
    }
}
