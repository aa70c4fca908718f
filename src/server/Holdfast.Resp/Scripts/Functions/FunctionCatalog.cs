using System.Collections.Immutable;
using System.Runtime.InteropServices;
using Holdfast.Api;

namespace Holdfast.Resp.Scripts.Functions;

/// <summary>The libraries of a version, ready to run.</summary>
internal sealed class FunctionCatalog
{
    /// <summary>Before there were any.</summary>
    public static readonly FunctionCatalog Empty =
        new(FunctionLibraries.None, [], ImmutableDictionary.Create<string, Entry>(StringComparer.OrdinalIgnoreCase));

    private readonly List<LoadedLibrary> _libraries;
    private readonly ImmutableDictionary<string, Entry> _functions;

    private FunctionCatalog(FunctionLibraries source, List<LoadedLibrary> libraries, ImmutableDictionary<string, Entry> functions) =>
        (Source, _libraries, _functions) = (source, libraries, functions);

    /// <summary>What it was made of.</summary>
    public FunctionLibraries Source { get; }

    /// <summary>The libraries, by name.</summary>
    public IReadOnlyList<LoadedLibrary> Libraries => _libraries;

    /// <summary>The number of functions in all libraries.</summary>
    public int FunctionCount { get; private init; }

    /// <summary>A function by its name in any letter case; null when there is none.</summary>
    public StoredScript? Find(string name) => _functions.GetValueOrDefault(name).Script;

    /// <summary>The name of the library that has a function; null when there is none.</summary>
    public string? LibraryOf(string function) => _functions.GetValueOrDefault(function).Library;

    /// <summary>Makes the catalog of another version, and compiles only the libraries that have changed.</summary>
    public FunctionCatalog Follow(FunctionLibraries source, LibraryLoader loader)
    {
        // The positions differ if a library could not be loaded.
        (int start, int end) = _libraries.Count == Source.All.Count ? FunctionLibraries.CountShared(Source.All, source.All) : (0, 0);
        ReadOnlySpan<LoadedLibrary> known = CollectionsMarshal.AsSpan(_libraries);
        ReadOnlySpan<LoadedLibrary> old = known[start..^end];
        List<LoadedLibrary> libraries = new(source.All.Count);
        List<LoadedLibrary> added = [];
        List<LoadedLibrary> removed = [];
        libraries.AddRange(known[..start]);
        for (int at = start; at < source.All.Count - end; at++)
        {
            // Both lists are sorted by name.
            FunctionLibrary library = source.All[at];
            for (; !old.IsEmpty && string.CompareOrdinal(old[0].Name, library.Name) < 0; old = old[1..])
            {
                removed.Add(old[0]);
            }

            if (!old.IsEmpty && old[0].Text.Span.SequenceEqual(library.Text.Span))
            {
                libraries.Add(old[0]);
                old = old[1..];
            }
            else if (TryLoad(library, loader) is { } loaded)
            {
                libraries.Add(loaded);
                added.Add(loaded);
            }
        }

        removed.AddRange(old);
        libraries.AddRange(known[^end..]);

        // A restored backup can repeat the name of a function, which must then outlive one of its libraries.
        bool hasRepeats = _functions.Count < FunctionCount;
        ImmutableDictionary<string, Entry> functions = (hasRepeats ? Empty._functions : _functions)
            .RemoveRange(from library in removed from function in library.Functions select function.Script.Name)
            .SetItems(
                from library in hasRepeats ? libraries : added
                from function in library.Functions
                select KeyValuePair.Create(function.Script.Name, new Entry(library.Name, function.Script)));
        return new FunctionCatalog(source, libraries, functions) { FunctionCount = FunctionCount + CountOf(added) - CountOf(removed) };
    }

    private static int CountOf(List<LoadedLibrary> libraries) => libraries.Sum(static library => library.Functions.Count);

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
