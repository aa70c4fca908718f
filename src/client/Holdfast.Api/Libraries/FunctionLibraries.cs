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

    /// <summary>Whether a library has this name.</summary>
    public bool Contains(string name) =>
        PositionOf(All.Count, at => All[at].Name, name) is var found && found < All.Count && All[found].Name == name;

    /// <summary>How many instances two versions of a list share at their start, and at their end. A change leaves most of them.</summary>
    public static (int Start, int End) CountShared<T>(IReadOnlyList<T> old, IReadOnlyList<T> next)
        where T : class
    {
        (int start, int end, int oldCount, int nextCount) = (0, 0, old.Count, next.Count);
        while (start < Math.Min(oldCount, nextCount) && old[start] == next[start])
        {
            start++;
        }

        while (start + end < Math.Min(oldCount, nextCount) && old[oldCount - end - 1] == next[nextCount - end - 1])
        {
            end++;
        }

        return (start, end);
    }

    /// <summary>Removes libraries from a list that is sorted by name, and then adds or replaces others.</summary>
    public static void Edit<T>(
        IList<T> sorted, IEnumerable<string> removed, IEnumerable<T> put, Func<T, string> nameOf, Action<T>? onRemoved = null)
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
            int found = PositionOf(sorted.Count, at => nameOf(sorted[at]), name);
            if (found < sorted.Count && nameOf(sorted[found]) == name)
            {
                onRemoved?.Invoke(sorted[found]);
                sorted.RemoveAt(found);
            }

            return found;
        }
    }

    private static int PositionOf(int count, Func<int, string> nameAt, string name)
    {
        (int low, int high) = (0, count);
        while (low < high)
        {
            int middle = (low + high) / 2;
            (low, high) = string.CompareOrdinal(nameAt(middle), name) < 0 ? (middle + 1, high) : (low, middle);
        }

        return low;
    }
}
