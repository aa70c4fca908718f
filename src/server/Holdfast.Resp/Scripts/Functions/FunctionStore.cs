using Holdfast.Api;

namespace Holdfast.Resp.Scripts.Functions;

/// <summary>The functions of the cluster, as this node knows them, and the changes that clients want. Thread-safe.</summary>
/// <param name="libraries">The libraries as the node knows them.</param>
/// <param name="maxCompileBytes">The memory for compiling a new library.</param>
internal sealed class FunctionStore(Func<FunctionLibraries> libraries, long maxCompileBytes, LibraryLoader loader)
{
    private volatile FunctionCatalog _catalog = FunctionCatalog.Empty;

    /// <summary>The functions that there are now.</summary>
    public FunctionCatalog Current
    {
        get
        {
            // Two threads may make the same twice, which does no harm.
            FunctionLibraries known = libraries();
            FunctionCatalog catalog = _catalog;
            return ReferenceEquals(catalog.Source, known) ? catalog : _catalog = catalog.Follow(known, loader);
        }
    }

    /// <summary>A store that has other libraries, and compiles only those that this one lacks.</summary>
    public FunctionStore With(FunctionLibraries others) => new(() => others, maxCompileBytes, loader) { _catalog = Current };

    /// <summary>What adds a library.</summary>
    /// <exception cref="FunctionRefusedException">It can't be added.</exception>
    public LibraryChange Load(byte[] text, bool replaces)
    {
        FunctionCatalog now = Current;
        LibraryHeader header = LibraryHeader.Read(text);
        if (!replaces && now.Source.Contains(header.Name))
        {
            throw new FunctionRefusedException($"Library '{header.Name}' already exists");
        }

        LoadedLibrary library = loader.Load(header, text, maxCompileBytes);
        CheckNames(library, function => now.LibraryOf(function) is { } owner && owner != library.Name);
        return new LibraryChange(now.Source.Version) { Put = [new FunctionLibrary(library.Name, library.Text)] };
    }

    /// <summary>What removes a library.</summary>
    /// <exception cref="FunctionRefusedException">There is none of that name.</exception>
    public LibraryChange Delete(string name)
    {
        FunctionLibraries now = Current.Source;
        return now.Contains(name)
            ? new LibraryChange(now.Version) { Removed = [name] }
            : throw new FunctionRefusedException("Library not found");
    }

    /// <summary>What removes all.</summary>
    public LibraryChange Flush() => new(Current.Source.Version) { RemovesAll = true };

    /// <summary>What adds the libraries of a dump.</summary>
    /// <exception cref="FunctionRefusedException">They can't be added.</exception>
    public LibraryChange Restore(IReadOnlyList<byte[]> texts, RestorePolicy policy)
    {
        FunctionCatalog now = Current;
        List<LoadedLibrary> restored = [];
        HashSet<string> names = [];
        HashSet<string> functions = new(StringComparer.OrdinalIgnoreCase);
        foreach (byte[] text in texts)
        {
            LoadedLibrary library = loader.Load(LibraryHeader.Read(text), text, maxCompileBytes);
            CheckNames(library, functions.Contains);
            functions.UnionWith(library.Functions.Select(static function => function.Script.Name));
            if (!names.Add(library.Name))
            {
                throw new FunctionRefusedException($"Library '{library.Name}' already exists");
            }

            restored.Add(library);
        }

        HashSet<string> existing = policy == RestorePolicy.Append ? [.. now.Source.All.Select(static library => library.Name)] : [];
        if (restored.Find(library => existing.Contains(library.Name)) is { } known)
        {
            throw new FunctionRefusedException($"Library {known.Name} already exists");
        }

        if (policy != RestorePolicy.Flush)
        {
            restored.ForEach(library => CheckNames(library, function => now.LibraryOf(function) is { } owner && !names.Contains(owner)));
        }

        return new LibraryChange(now.Source.Version) { RemovesAll = policy == RestorePolicy.Flush, Put = [.. restored.Select(library => new FunctionLibrary(library.Name, library.Text))] };
    }

    private static void CheckNames(LoadedLibrary added, Predicate<string> isTaken)
    {
        if (added.Functions.FirstOrDefault(function => isTaken(function.Script.Name)) is { } twice)
        {
            throw new FunctionRefusedException($"Function {twice.Script.Name} already exists");
        }
    }
}

/// <summary>What becomes of the libraries that there are when others are restored.</summary>
internal enum RestorePolicy : byte
{
    /// <summary>They stay, and none may come of the same name.</summary>
    Append,

    /// <summary>Those of the same name go.</summary>
    Replace,

    /// <summary>All go.</summary>
    Flush,
}
