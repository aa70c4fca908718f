using Holdfast.Api;
using Holdfast.Runtime;
using Holdfast.Server.Hosting;

namespace Holdfast.Cli.Tests.Servers;

public sealed class ResidentMemoryTests
{
    private static readonly EngineMemory Engine = new(Keys: 100, History: 20, Results: 3, Unused: 10, Log: 4);

    [Theory]
    [InlineData(400, "code 50, keys 200, history 40, results 6, log 8, heap 22, unused 20, other 54")]
    [InlineData(330, "code 50, keys 200, history 40, results 6, log 8, heap 22, unused 4, other 0")]
    public void The_parts_of_all_engines_add_up_to_the_resident_size(long resident, string expected)
    {
        MemoryPart[] parts = ResidentMemory.Divide(resident, mapped: 50, heap: 30, [Engine, Engine]);
        Assert.Equal(expected, string.Join(", ", parts.Select(static part => $"{part.Name} {part.Bytes}")));
    }

    [Fact]
    public void A_process_without_keys_has_code_and_a_heap()
    {
        Dictionary<string, long> parts = new ResidentMemory([]).Measure().ToDictionary(part => part.Name, part => part.Bytes);
        Assert.Equal(0, parts["keys"]);
        Assert.True(parts["code"] > 1 << 20);
        Assert.True(parts["heap"] > 0);
    }
}
