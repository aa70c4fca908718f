using Holdfast.Api;

namespace Holdfast.Resp.Scripts.Functions;

/// <summary>The libraries of a version, ready to run.</summary>
internal sealed class FunctionCatalog
{
    /// <summary>Before there were any.</summary>
    public static readonly FunctionCatalog Empty = new(FunctionLibraries.None, [], new(StringComparer.OrdinalIgnoreCase));

    private readonly Dictionary<string, Entry> _functions;

    private FunctionCatalog(FunctionLibraries source, IReadOnlyList<LoadedLibrary> libraries, Dictionary<string, Entry> functions) =>
        (Source, Libraries, _functions) = (source, libraries, functions);

    /// <summary>What it was made of.</summary>
    public FunctionLibraries Source { get; }

    /// <summary>The libraries, by name.</summary>
    public IReadOnlyList<LoadedLibrary> Libraries { get; }

    /// <summary>A function by its name in any letter case; null when there is none.</summary>
    public StoredScript? Find(string name) => _functions.GetValueOrDefault(name).Script;

    /// <summary>The name of the library that has a function; null when there is none.</summary>
    public string? LibraryOf(string function) => _functions.GetValueOrDefault(function).Library;

    /// <summary>Makes the catalog of another version, and compiles only the libraries that have changed.</summary>
    public FunctionCatalog Follow(FunctionLibraries source, LibraryLoader loader)
    {
        List<LoadedLibrary> libraries = new(source.All.Count);
        List<LoadedLibrary> added = [];
        int next = 0;
        foreach (FunctionLibrary library in source.All)
        {
            // Both lists are sorted by name.
            while (next < Libraries.Count && string.CompareOrdinal(Libraries[next].Name, library.Name) < 0)
            {
                next++;
            }

            if (next < Libraries.Count && Libraries[next].Text.Span.SequenceEqual(library.Text.Span))
            {
                libraries.Add(Libraries[next++]);
            }
            else if (TryLoad(library, loader) is { } loaded)
            {
                libraries.Add(loaded);
                added.Add(loaded);
            }
        }

        // Copying a dictionary is much faster than hashing its keys again.
        bool keepsAll = libraries.Count - added.Count == Libraries.Count;
        Dictionary<string, Entry> functions = new(keepsAll ? _functions : Empty._functions, StringComparer.OrdinalIgnoreCase);
        foreach (LoadedLibrary library in keepsAll ? added : libraries)
        {
            foreach (LoadedFunction function in library.Functions)
            {
                functions[function.Script.Name] = new Entry(library.Name, function.Script);
            }
        }

        return new FunctionCatalog(source, libraries, functions);
    }

    private static LoadedLibrary? TryLoad(FunctionLibrary library, LibraryLoader loader)
    {
        try
        {
            return loader.Load(LibraryHeader.Read(library.Text.Span), library.Text);
        }
        catch (FunctionRefusedException)
        {
            // A newer version has stored it. Calls of its functions fail as if they didn't exist.
            return null;
        }
    }

    private readonly record struct Entry(string? Library, StoredScript? Script);
}
