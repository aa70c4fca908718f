using System.Reflection;
using System.Reflection.Metadata;
using System.Reflection.Metadata.Ecma335;
using System.Reflection.PortableExecutable;

namespace Holdfast.Bench.Profile;

/// <summary>
/// Writes a profile in the MIBC format, which <c>MIbcProfileParser</c> in dotnet/runtime documents. The file is an assembly whose methods
/// never run: their instructions are the data. The method <c>AssemblyDictionary</c> lists groups, and each group lists profiled methods.
/// </summary>
internal sealed class MibcWriter
{
    /// <summary>Starts a probe whose offset, kind, number of values and other field all follow.</summary>
    private const int AllFieldsFollow = 0xF;
    private const int NoSample = 0;
    private const int UnknownSample = 1;

    private readonly MetadataBuilder _metadata = new();
    private readonly SortedDictionary<string, InstructionEncoder> _groups = new(StringComparer.Ordinal);
    private readonly HashSet<MethodBase> _added = [];
    private readonly ProgramAssemblies _program;
    private readonly MetadataReferences _references;

    public MibcWriter(ProgramAssemblies program) => (_program, _references) = (program, new MetadataReferences(_metadata));

    /// <summary>Adds a method, unless the program has no such method or its signature can't be written.</summary>
    public bool TryAdd(RecordedMethod recorded)
    {
        if (_program.FindMethod(recorded) is not { } method || !IsSupported(method) || !_added.Add(method))
        {
            return false;
        }

        InstructionEncoder code = GroupOf(method.DeclaringType!);
        LoadToken(code, _references.Of(method));
        code.LoadString(_metadata.GetOrAddUserString("InstrumentationDataStart"));
        foreach (Probe probe in recorded.Probes)
        {
            Write(code, probe);
        }

        code.LoadString(_metadata.GetOrAddUserString("InstrumentationDataEnd"));
        code.OpCode(ILOpCode.Pop);
        return true;
    }

    /// <summary>Finishes the assembly. Call it once.</summary>
    public byte[] ToArray()
    {
        StringHandle name = _metadata.GetOrAddString("profile");
        _metadata.AddModule(generation: 0, name, _metadata.GetOrAddGuid(Guid.Empty), default, default);
        _metadata.AddAssembly(name, new Version(0, 0, 0, 0), default, default, default, AssemblyHashAlgorithm.None);
        _metadata.AddTypeDefinition(default, default, _metadata.GetOrAddString("<Module>"), default,
            MetadataTokens.FieldDefinitionHandle(1), MetadataTokens.MethodDefinitionHandle(1));

        var bodies = new MethodBodyStreamEncoder(new BlobBuilder());
        var dictionary = new InstructionEncoder(new BlobBuilder());
        foreach ((string group, InstructionEncoder code) in _groups)
        {
            dictionary.LoadString(_metadata.GetOrAddUserString(group));
            LoadToken(dictionary, AddMethod(bodies, $"Assemblies_{group}", code));
            dictionary.OpCode(ILOpCode.Pop);
        }

        AddMethod(bodies, "AssemblyDictionary", dictionary);
        var image = new BlobBuilder();
        new ManagedPEBuilder(PEHeaderBuilder.CreateLibraryHeader(), new MetadataRootBuilder(_metadata), bodies.Builder,
            deterministicIdProvider: _ => default).Serialize(image);
        return image.ToArray();
    }

    private static bool IsSupported(MethodBase method) => method.GetParameters()
        .Select(parameter => parameter.ParameterType)
        .Append((method as MethodInfo)?.ReturnType ?? typeof(void))
        .All(type => !type.IsFunctionPointer && !type.IsVariableBoundArray);

    private static IEnumerable<string> AssembliesOf(Type type) =>
        type == MetadataReferences.Canon || type.IsPrimitive ? []
        : type.HasElementType ? AssembliesOf(type.GetElementType()!)
        : type.GenericTypeArguments.SelectMany(AssembliesOf).Prepend(type.Assembly.GetName().Name!);

    private static void LoadToken(InstructionEncoder code, EntityHandle handle)
    {
        code.OpCode(ILOpCode.Ldtoken);
        code.Token(handle);
    }

    /// <summary>A group is named after the assemblies that its methods need, starting with the one that defines them.</summary>
    private InstructionEncoder GroupOf(Type type)
    {
        IEnumerable<string> assemblies = AssembliesOf(type).Prepend(type.Assembly.GetName().Name!).Distinct(StringComparer.Ordinal);
        string name = string.Concat(assemblies.Select(assembly => $"{assembly};"));
        _groups.TryAdd(name, new InstructionEncoder(new BlobBuilder()));
        return _groups[name];
    }

    private void Write(InstructionEncoder code, Probe probe)
    {
        int values = probe.IsHistogram ? Probe.SampleCapacity : 1;
        Array.ForEach([AllFieldsFollow, probe.IlOffset, (int)probe.Kind, values, probe.Other], code.LoadConstantI4);
        if (!probe.IsHistogram)
        {
            code.LoadConstantI8(probe.Count);
            return;
        }

        foreach (string sample in probe.Samples)
        {
            if (probe.Kind == ProbeKind.Types && _program.FindType(sample) is { IsVariableBoundArray: false } type)
            {
                LoadToken(code, _references.Of(type));
            }
            else if (probe.Kind == ProbeKind.Methods && _program.FindSampledMethod(sample) is { } method && IsSupported(method))
            {
                LoadToken(code, _references.Of(method));
            }
            else
            {
                code.LoadConstantI4(UnknownSample);
            }
        }

        for (int i = probe.Samples.Count; i < values; i++)
        {
            code.LoadConstantI4(NoSample);
        }
    }

    private MethodDefinitionHandle AddMethod(MethodBodyStreamEncoder bodies, string name, InstructionEncoder code)
    {
        var signature = new BlobBuilder();
        new BlobEncoder(signature).MethodSignature().Parameters(0, result => result.Void(), _ => { });
        return _metadata.AddMethodDefinition(
            MethodAttributes.Public | MethodAttributes.Static, MethodImplAttributes.IL, _metadata.GetOrAddString(name),
            _metadata.GetOrAddBlob(signature), bodies.AddMethodBody(code), MetadataTokens.ParameterHandle(1));
    }
}
