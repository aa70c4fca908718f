using System.Text;
using Holdfast.Resp.Scripts;

namespace Holdfast.Resp.Tests.Scripts;

public sealed class ScriptStoreTests
{
    private const int ScriptBytes = 100_000;

    private readonly ScriptStore _store = new(maxBytes: (3 * ScriptBytes) + 10_000);

    [Fact]
    public void A_full_cache_drops_evaluated_scripts_before_loaded_ones()
    {
        string[] names = [Load(0, isKept: true), Load(1, isKept: false), Load(2, isKept: false), Load(3, isKept: false)];
        Assert.Equal([true, false, true, true], names.Select(Has));

        names = [.. names, Load(4, isKept: true), Load(5, isKept: true), Load(6, isKept: true)];
        Assert.Equal([false, false, false, false, true, true, true], names.Select(Has));
    }

    [Fact]
    public void A_script_that_is_loaded_after_its_EVAL_counts_as_loaded()
    {
        Load(0, isKept: false);
        string loaded = Load(0, isKept: true);
        string evaluated = Load(1, isKept: false);
        Load(2, isKept: false);
        Load(3, isKept: false);

        Assert.Equal((true, false), (Has(loaded), Has(evaluated)));
    }

    [Fact]
    public void Code_that_would_take_too_much_memory_to_compile_is_refused()
    {
        byte[] code = Encoding.ASCII.GetBytes(string.Concat(Enumerable.Repeat("a=1 ", 10_000)));

        Assert.Null(_store.Load(code, isKept: false, out string error));
        Assert.EndsWith("the code is too long to compile in this node's memory", error, StringComparison.Ordinal);
    }

    private string Load(int number, bool isKept) =>
        _store.Load(Encoding.ASCII.GetBytes($"return {number} --".PadRight(ScriptBytes, 'x')), isKept, out _)!.Name;

    private bool Has(string name) => _store.Find(Encoding.ASCII.GetBytes(name)) is not null;
}
