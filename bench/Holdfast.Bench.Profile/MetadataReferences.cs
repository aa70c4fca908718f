using System.Reflection;
using System.Reflection.Metadata;
using System.Reflection.Metadata.Ecma335;

namespace Holdfast.Bench.Profile;

/// <summary>Adds references to existing types and methods to the metadata of a new assembly (ECMA-335, partition II).</summary>
internal sealed class MetadataReferences(MetadataBuilder metadata)
{
    /// <summary>The placeholder for reference types in shared generic code.</summary>
    public static readonly Type Canon = typeof(object).Assembly.GetType("System.__Canon", throwOnError: true)!;

    private readonly Dictionary<string, EntityHandle> _assemblies = new(StringComparer.Ordinal);
    private readonly Dictionary<Type, EntityHandle> _types = [];

    public EntityHandle Of(Type type)
    {
        if (!_types.TryGetValue(type, out EntityHandle handle))
        {
            handle = _types[type] = type.IsConstructedGenericType || type.HasElementType ? AddSpecification(type) : AddReference(type);
        }

        return handle;
    }

    public EntityHandle Of(MethodBase method)
    {
        // A reference to a method of a generic type has the signature of the definition, with type parameters instead of arguments.
        MethodBase definition = method.Module.ResolveMethod(method.MetadataToken)!;
        ParameterInfo[] parameters = definition.GetParameters();
        var signature = new BlobBuilder();
        new BlobEncoder(signature).MethodSignature(isInstanceMethod: !method.IsStatic).Parameters(parameters.Length, out _, out _);
        if (definition is MethodInfo { ReturnParameter: var result })
        {
            Write(signature, result);
        }
        else
        {
            Write(signature, typeof(void));
        }

        Array.ForEach(parameters, parameter => Write(signature, parameter));
        EntityHandle owner = Of(method.DeclaringType!);
        return metadata.AddMemberReference(owner, metadata.GetOrAddString(method.Name), metadata.GetOrAddBlob(signature));
    }

    private TypeSpecificationHandle AddSpecification(Type type)
    {
        var signature = new BlobBuilder();
        Write(signature, type);
        return metadata.AddTypeSpecification(metadata.GetOrAddBlob(signature));
    }

    private TypeReferenceHandle AddReference(Type type)
    {
        // The compilers look for the placeholder in an assembly of this name, which exists only inside them.
        string assembly = type == Canon ? "System.Private.Canon" : type.Assembly.GetName().Name!;
        EntityHandle scope = type.DeclaringType is { } outer ? Of(outer) : OfAssembly(assembly);
        string space = type.IsNested ? "" : type.Namespace ?? "";
        return metadata.AddTypeReference(scope, metadata.GetOrAddString(space), metadata.GetOrAddString(type.Name));
    }

    private EntityHandle OfAssembly(string name)
    {
        if (!_assemblies.TryGetValue(name, out EntityHandle handle))
        {
            var version = new Version(0, 0, 0, 0);
            handle = metadata.AddAssemblyReference(metadata.GetOrAddString(name), version, default, default, default, default);
            _assemblies.Add(name, handle);
        }

        return handle;
    }

    private void Write(BlobBuilder signature, ParameterInfo parameter)
    {
        foreach (Type modifier in parameter.GetRequiredCustomModifiers())
        {
            new CustomModifiersEncoder(signature).AddModifier(Of(modifier), isOptional: false);
        }

        Write(signature, parameter.ParameterType);
    }

    private void Write(BlobBuilder signature, Type type)
    {
        var encoder = new SignatureTypeEncoder(signature);
        if (type.IsGenericParameter)
        {
            encoder.GenericTypeParameter(type.GenericParameterPosition);
        }
        else if (type.HasElementType)
        {
            SignatureTypeCode code =
                type.IsByRef ? SignatureTypeCode.ByReference : type.IsPointer ? SignatureTypeCode.Pointer : SignatureTypeCode.SZArray;
            signature.WriteByte((byte)code);
            Write(signature, type.GetElementType()!);
        }
        else if (type.IsGenericType)
        {
            Type[] arguments = type.GetGenericArguments();
            encoder.GenericInstantiation(Of(type.GetGenericTypeDefinition()), arguments.Length, type.IsValueType);
            Array.ForEach(arguments, argument => Write(signature, argument));
        }
        else if (type.Namespace == "System" && !type.IsNested && Enum.TryParse(type.Name, out PrimitiveTypeCode primitive))
        {
            signature.WriteByte((byte)primitive);
        }
        else
        {
            encoder.Type(Of(type), type.IsValueType);
        }
    }
}
