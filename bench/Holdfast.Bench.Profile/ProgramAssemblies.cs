using System.Reflection;
using System.Runtime.Loader;
using Microsoft.AspNetCore.Http;

namespace Holdfast.Bench.Profile;

/// <summary>Finds the types and methods that a recording names.</summary>
internal sealed class ProgramAssemblies(IReadOnlyList<Assembly> assemblies)
{
    private const BindingFlags Declared =
        BindingFlags.DeclaredOnly | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Static | BindingFlags.Instance;

    private readonly Dictionary<string, Type?> _types = new(StringComparer.Ordinal);

    /// <summary>Loads a published program, .NET and ASP.NET Core.</summary>
    public static ProgramAssemblies Load(string folder)
    {
        static IEnumerable<Assembly> FrameworkOf(Type type) => Directory.GetFiles(Path.GetDirectoryName(type.Assembly.Location)!, "*.dll")
            .Select(file => Assembly.Load(Path.GetFileNameWithoutExtension(file)));

        // The program may bring its own version of a framework assembly.
        var context = new AssemblyLoadContext("program");
        IEnumerable<Assembly> own = Directory.GetFiles(Path.GetFullPath(folder), "*.dll").Select(context.LoadFromAssemblyPath);
        return new ProgramAssemblies([.. own, .. FrameworkOf(typeof(object)), .. FrameworkOf(typeof(HttpContext))]);
    }

    /// <summary>A type by its full name, with or without assembly names.</summary>
    public Type? FindType(string name)
    {
        if (!_types.TryGetValue(name, out Type? type))
        {
            type = _types[name] = Type.GetType(name, FindAssembly, FindDefinition);
        }

        return type;
    }

    /// <summary>The method that was recorded, or null if the recording doesn't identify exactly one.</summary>
    public MethodBase? FindMethod(RecordedMethod recorded)
    {
        // Both the type's and the method's name can contain dots, as in ".ctor" or in an explicit interface implementation.
        string name = recorded.Name;
        for (int dot = name.LastIndexOf('.'); dot > 0 && !recorded.IsGeneric; dot = name.LastIndexOf('.', dot - 1))
        {
            IEnumerable<MethodBase> overloads = MethodsOf(name[..dot], name[(dot + 1)..]);
            if (overloads.Where(method => method.GetMethodBody()?.GetILAsByteArray()?.Length == recorded.IlSize).ToArray() is [var only])
            {
                return only;
            }
        }

        return null;
    }

    /// <summary>The method of a sample, which is written as <c>METHOD|@|TYPE</c>, or null if it has overloads.</summary>
    public MethodBase? FindSampledMethod(string sample) =>
        sample.Split("|@|") is [string name, string type] && MethodsOf(type, name).ToArray() is [var only] ? only : null;

    private IEnumerable<MethodBase> MethodsOf(string type, string name) =>
        FindType(type)?.GetMembers(Declared).OfType<MethodBase>().Where(method => method.Name == name && !method.IsGenericMethod) ?? [];

    private Assembly? FindAssembly(AssemblyName name) => assemblies.FirstOrDefault(assembly => assembly.GetName().Name == name.Name);

    private Type? FindDefinition(Assembly? assembly, string name, bool ignoreCase) =>
        assembly?.GetType(name) ?? assemblies.Select(other => other.GetType(name)).FirstOrDefault(type => type is not null);
}
