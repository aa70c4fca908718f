using System.IO.Compression;
using System.Reflection;
using System.Reflection.Metadata;
using System.Reflection.PortableExecutable;

namespace Holdfast.EndToEnd.Packages;

/// <summary>What the packed assemblies must not contain.</summary>
[Trait("Tier", "Extended")]
[Collection(nameof(PackageFolder))]
public sealed class PackageContentTests(PackageFolder packages)
{
    private const string PlantedBugs = "PlantedBugs";

    private static readonly byte[] ReturnFalse = [(byte)ILOpCode.Ldc_i4_0, (byte)ILOpCode.Ret];
    private static readonly byte[] ReturnNull = [(byte)ILOpCode.Ldnull, (byte)ILOpCode.Ret];

    [Fact]
    public void The_client_contains_neither_planted_bugs_nor_the_RDB_codec()
    {
        string[] types = [.. TypesIn("Holdfast.Client.*.nupkg").Select(type => type.Name)];

        Assert.Contains("HoldfastClient", types);
        Assert.Contains("FeatureLevels", types);
        Assert.Contains("CallBody", types);
        Assert.DoesNotContain(PlantedBugs, types);
        Assert.DoesNotContain(types, name => name.StartsWith("Rdb", StringComparison.Ordinal) || name is "DumpPayload" or "Lzf" or "Crc64");
    }

    [Fact]
    public void No_bug_can_be_planted_in_the_program()
    {
        PackedType[] types = [.. TypesIn("Holdfast.?.*.nupkg")];

        Assert.DoesNotContain(
            types.SelectMany(type => type.Methods), method => method.Name.EndsWith("WithPlantedBugs", StringComparison.Ordinal));
        Assert.Contains(types, type => type.Name == PlantedBugs);
        Assert.All(types.Where(type => type.Name == PlantedBugs), type =>
        {
            Assert.False(type.IsPublic);
            PackedMethod[] switches = [.. type.Methods.Where(IsSwitch)];
            Assert.NotEmpty(switches);
            Assert.Empty(switches.Where(method => !IsAlwaysOff(method)).Select(method => method.Name));
        });
    }

    private static bool IsAlwaysOff(PackedMethod method) => method.Code.SequenceEqual(ReturnFalse) || method.Code.SequenceEqual(ReturnNull);

    private static bool IsSwitch(PackedMethod method) =>
        method.Name.StartsWith("get_", StringComparison.Ordinal) && method.Name != "get_EqualityContract";

    private IEnumerable<PackedType> TypesIn(string pattern)
    {
        using ZipArchive package = ZipFile.OpenRead(Assert.Single(Directory.GetFiles(packages["packages"], pattern)));
        return
        [
            .. package.Entries
                .Where(entry => entry.Name.StartsWith("Holdfast.", StringComparison.Ordinal) && Path.GetExtension(entry.Name) == ".dll")
                .SelectMany(ReadTypes),
        ];
    }

    private static List<PackedType> ReadTypes(ZipArchiveEntry assembly)
    {
        using var bytes = new MemoryStream();
        using Stream packed = assembly.Open();
        packed.CopyTo(bytes);
        bytes.Position = 0;
        using var image = new PEReader(bytes);
        MetadataReader metadata = image.GetMetadataReader();
        return
        [
            .. metadata.TypeDefinitions.Select(metadata.GetTypeDefinition).Select(type => new PackedType(
                metadata.GetString(type.Name),
                (type.Attributes & TypeAttributes.VisibilityMask) == TypeAttributes.Public,
                [.. type.GetMethods().Select(metadata.GetMethodDefinition).Select(ReadMethod)])),
        ];

        PackedMethod ReadMethod(MethodDefinition method) => new(
            metadata.GetString(method.Name),
            method.RelativeVirtualAddress == 0 ? [] : image.GetMethodBody(method.RelativeVirtualAddress).GetILBytes()!);
    }

    private sealed record PackedType(string Name, bool IsPublic, PackedMethod[] Methods);

    private sealed record PackedMethod(string Name, byte[] Code);
}
