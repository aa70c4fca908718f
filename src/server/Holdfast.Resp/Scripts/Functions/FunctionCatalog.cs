using Holdfast.Api;

namespace Holdfast.Resp.Scripts.Functions;

/// <summary>The libraries of a version, ready to run.</summary>
internal sealed class FunctionCatalog
{
    /// <summary>Before there were any.</summary>
    public static readonly FunctionCatalog Empty = new(FunctionLibraries.None, []);

    private readonly Dictionary<string, StoredScript> _functions = new(StringComparer.OrdinalIgnoreCase);

    private FunctionCatalog(FunctionLibraries source, IReadOnlyList<LoadedLibrary> libraries)
    {
        (Source, Libraries) = (source, libraries);
        foreach (LoadedFunction function in libraries.SelectMany(library => library.Functions))
        {
            _functions[function.Script.Name] = function.Script;
        }
    }

    /// <summary>What it was made of.</summary>
    public FunctionLibraries Source { get; }

    /// <summary>The libraries, by name.</summary>
    public IReadOnlyList<LoadedLibrary> Libraries { get; }

    /// <summary>A function by its name in any letter case; null when there is none.</summary>
    public StoredScript? Find(string name) => _functions.GetValueOrDefault(name);

    /// <summary>Makes the catalog of another version. What can't be loaded here, since a newer program took it, is left out.</summary>
    public FunctionCatalog Follow(FunctionLibraries source, LibraryLoader loader)
    {
        List<LoadedLibrary> loaded = [];
        foreach (FunctionLibrary library in source.All)
        {
            try
            {
                loaded.Add(Libraries.FirstOrDefault(known => known.Text.Span.SequenceEqual(library.Text.Span)) ?? loader.Load(LibraryHeader.Read(library.Text.Span), library.Text));
            }
            catch (FunctionRefusedException)
            {
                // Whoever calls one of its functions hears that there is none.
            }
        }

        return new FunctionCatalog(source, loaded);
    }
}
