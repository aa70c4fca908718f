using System.Reflection;
using System.Reflection.Metadata;
using System.Runtime.Loader;

namespace Holdfast.Bench.Profile.Tests;

/// <summary>The runtime loads the written file and resolves its references, as the compiler would.</summary>
public sealed class MibcWriterTests
{
    private const string IntList = "System.Collections.Generic.List`1[System.Int32]";

    private readonly MibcWriter _writer = new(new ProgramAssemblies([typeof(object).Assembly]));

    public static TheoryData<string, MethodBase> Methods => new()
    {
        { $"{IntList}.Add", typeof(List<int>).GetMethod("Add")! },
        { $"{IntList}.GetRange", typeof(List<int>).GetMethod("GetRange")! },
        { $"{IntList}..ctor", typeof(List<int>).GetConstructor([typeof(int)])! },
        { "System.Collections.Generic.List`1+Enumerator[System.Int32].MoveNext", typeof(List<int>.Enumerator).GetMethod("MoveNext")! },
        { "System.ReadOnlySpan`1[System.Byte].get_Item", typeof(ReadOnlySpan<byte>).GetMethod("get_Item")! },
        { "System.Text.Rune.DecodeFromUtf8", typeof(System.Text.Rune).GetMethod("DecodeFromUtf8")! },
    };

    [Theory]
    [MemberData(nameof(Methods), DisableDiscoveryEnumeration = true)]
    public void The_profile_refers_to_the_recorded_method(string name, MethodBase method)
    {
        Assert.True(_writer.TryAdd(Recorded(name, method)));

        Assert.Equal([method, "InstrumentationDataStart", "InstrumentationDataEnd"], ReadOnlyGroup());
    }

    [Fact]
    public void Probes_are_written_with_their_counts_and_a_full_table_of_samples()
    {
        MethodInfo add = typeof(List<int>).GetMethod("Add")!;
        Probe branch = new(ProbeKind.EdgeCount, 7, 13, 1L << 40, []);
        Probe call = new(ProbeKind.Types, 20, 4, 9, [IntList, "Shop.Missing, Shop"]);

        Assert.True(_writer.TryAdd(Recorded($"{IntList}.Add", add, branch, call)));

        Assert.Equal(
            [15, 7, 386, 1, 13, 1L << 40, 15, 20, 195, 32, 4, typeof(List<int>), 1, .. Enumerable.Repeat<object>(0, 30)],
            ReadOnlyGroup()[2..^1]);
    }

    [Fact]
    public void A_method_whose_code_has_changed_is_left_out()
    {
        RecordedMethod recorded = Recorded($"{IntList}.Add", typeof(List<int>).GetMethod("Add")!);

        Assert.False(_writer.TryAdd(recorded with { IlSize = recorded.IlSize + 1 }));
    }

    private static RecordedMethod Recorded(string name, MethodBase method, params Probe[] probes) =>
        new(name, "", method.GetMethodBody()!.GetILAsByteArray()!.Length, probes);

    private static unsafe object[] OperandsOf(MethodBase method)
    {
        byte[] code = method.GetMethodBody()!.GetILAsByteArray()!;
        List<object> operands = [];
        fixed (byte* start = code)
        {
            for (var reader = new BlobReader(start, code.Length); reader.RemainingBytes > 0;)
            {
                var instruction = (ILOpCode)reader.ReadByte();
                object[] operand = instruction switch
                {
                    ILOpCode.Pop => [],
                    ILOpCode.Ldtoken => [method.Module.ResolveMember(reader.ReadInt32())!],
                    ILOpCode.Ldstr => [method.Module.ResolveString(reader.ReadInt32())],
                    ILOpCode.Ldc_i8 => [reader.ReadInt64()],
                    ILOpCode.Ldc_i4 => [reader.ReadInt32()],
                    ILOpCode.Ldc_i4_s => [(int)reader.ReadSByte()],
                    _ => [(int)instruction - (int)ILOpCode.Ldc_i4_0],
                };
                operands.AddRange(operand);
            }
        }

        return [.. operands];
    }

    private object[] ReadOnlyGroup()
    {
        using var image = new MemoryStream(_writer.ToArray());
        Module module = new AssemblyLoadContext(name: null).LoadFromStream(image).ManifestModule;
        object[] dictionary = OperandsOf(module.GetMethod("AssemblyDictionary")!);
        Assert.Equal((2, "System.Private.CoreLib;"), (dictionary.Length, dictionary[0]));
        return OperandsOf((MethodBase)dictionary[1]);
    }
}
