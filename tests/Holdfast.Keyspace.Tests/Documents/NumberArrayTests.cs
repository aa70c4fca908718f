using Holdfast.Api;

namespace Holdfast.Keyspace.Tests.Documents;

/// <summary>A long array of numbers is stored as one text.</summary>
public sealed class NumberArrayTests : IDisposable
{
    private readonly DocumentKeyspace _keyspace = new(sliceSteps: 500);

    public void Dispose() => _keyspace.Dispose();

    [Theory]
    [InlineData("arrlen $")]
    [InlineData("get $[-1]")]
    [InlineData("set $[9000] 1")]
    [InlineData("arrappend $ 1")]
    [InlineData("arrinsert $ 5000 1")]
    [InlineData("arrpop $ 5000")]
    public void A_command_on_one_element_does_not_step_through_the_others(string command)
    {
        const int Elements = 10_000;
        _keyspace.Run(Function.JsonSet, "$", $"[{string.Join(',', Enumerable.Range(0, Elements).Select(static i => i % 10))}]");
        long before = _keyspace.State.Scope.Meter.Steps;

        Assert.DoesNotContain("-", _keyspace.Run(command), StringComparison.Ordinal);

        Assert.InRange(_keyspace.State.Scope.Meter.Steps - before, 1, Elements * 3 / 4);
    }

    [Fact]
    public void Each_index_finds_its_element()
    {
        List<int> model = [.. Enumerable.Range(0, 700)];
        _keyspace.Run(Function.JsonSet, "$", $"[{string.Join(',', model)}]");
        for (int i = 0; i < model.Count; i++)
        {
            Assert.Equal($"{model[i]}", _keyspace.Run($"arrpop . {i}"));
            Assert.Equal("700", _keyspace.Run($"arrinsert . {i} {model[i] = 7 * i}"));
            _keyspace.Run($"set $[{i}] {model[i] = -1 - model[i]}");
        }

        Assert.Equal($"[{string.Join(',', model)}]", _keyspace.Text);
        _keyspace.AssertSound();
    }
}
