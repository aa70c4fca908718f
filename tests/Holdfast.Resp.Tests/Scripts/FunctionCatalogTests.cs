using System.Text;
using Holdfast.Api;
using Holdfast.Resp.Scripts.Functions;

namespace Holdfast.Resp.Tests.Scripts;

public sealed class FunctionCatalogTests
{
    private readonly LibraryLoader _loader = new(log: null);

    [Fact]
    public void Removing_a_library_allocates_only_a_reference_for_each_of_the_others()
    {
        const int Count = 1_000;
        FunctionCatalog before = Follow(FunctionCatalog.Empty, [.. Enumerable.Range(0, Count).Select(i => Library($"l{i:D4}", $"f{i}"))]);
        FunctionLibrary[] rest = [.. before.Source.All.Skip(1)];
        long allocated = GC.GetAllocatedBytesForCurrentThread();

        FunctionCatalog after = Follow(before, rest);

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - allocated, 1, 16 * Count);
        Assert.Equal((null, "l0001", Count - 1), (after.LibraryOf("f0"), after.LibraryOf("F1"), after.FunctionCount));
    }

    [Theory]
    [InlineData("a")]
    [InlineData("b")]
    public void A_function_that_two_libraries_have_outlives_either(string kept)
    {
        FunctionCatalog both = Follow(FunctionCatalog.Empty, [Library("a", "f"), Library("b", "f")]);

        Assert.Equal(kept, Follow(both, [Library(kept, "f")]).LibraryOf("f"));
    }

    private static FunctionLibrary Library(string name, string function) =>
        new(name, Encoding.ASCII.GetBytes($"#!lua name={name}\nredis.register_function('{function}', function() return 1 end)"));

    private FunctionCatalog Follow(FunctionCatalog earlier, FunctionLibrary[] all) =>
        earlier.Follow(new FunctionLibraries(earlier.Source.Version + 1, all), _loader);
}
