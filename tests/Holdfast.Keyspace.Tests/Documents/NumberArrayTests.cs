using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Keyspace.Tests.Documents;

/// <summary>A long array of numbers is stored as one text. From level 19 on, a write to one element splits it.</summary>
public sealed class NumberArrayTests : IDisposable
{
    private readonly DocumentKeyspace _keyspace = new(sliceSteps: 500);
    private readonly DocumentKeyspace _splitting = new(sliceSteps: 500, FeatureLevels.SplitNumberArrays);

    public void Dispose()
    {
        _keyspace.Dispose();
        _splitting.Dispose();
    }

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

    [Theory]
    [InlineData("LIST", "set $[9000] 1")]
    [InlineData("LIST", "arrappend $ 1")]
    [InlineData("LIST", "arrtrim $ 1 -1")]
    [InlineData("""{"a":LIST}""", "numincrby $.a[5] 1")]
    [InlineData("""{"a":LIST}""", "arrinsert $.a 5000 1")]
    [InlineData("[LIST,LIST]", "arrpop $[1] 5000")]
    [InlineData("[LIST,LIST]", "del $[0][7]")]
    public void After_the_first_write_to_one_element_the_next_records_only_that_element(string document, string command)
    {
        SetInBoth(document);
        Assert.Equal(_keyspace.Run(command), _splitting.Run(command));
        long before = _splitting.State.HistoryBytes;

        Assert.Equal(_keyspace.Run(command), _splitting.Run(command));

        Assert.InRange(_splitting.State.HistoryBytes - before, 1, 300);
        Assert.Equal(_keyspace.Text, _splitting.Text);
        _splitting.AssertSound();
    }

    [Theory]
    [InlineData("nummultby $.a[*] 2")]
    [InlineData("arrappend $['a','a'] 2")]
    [InlineData("set $.a [1]")]
    [InlineData("set $.b 1")]
    [InlineData("arrinsert $.a 99999 1")]
    public void Other_writes_and_failed_ones_store_the_same_items_as_below_the_level(string command)
    {
        SetInBoth("""{"a":LIST}""");

        Assert.Equal(_keyspace.Run(command), _splitting.Run(command));

        Assert.Equal(_keyspace.State.Store.Table.Checksum, _splitting.State.Store.Table.Checksum);
    }

    [Fact]
    public void An_array_is_split_in_a_document_that_is_almost_at_its_limit()
    {
        SetInBoth($$"""{"a":LIST,"b":"{{new string('x', (1 << 20) - 20_100)}}"}""");

        Assert.Equal("10001", _splitting.Run("arrappend .a 1"));
        Assert.StartsWith("- ", _splitting.Run($"arrappend .a \"{new string('x', 100)}\""), StringComparison.Ordinal);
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

    private void SetInBoth(string document)
    {
        string text = document.Replace("LIST", $"[{string.Join(',', Enumerable.Range(0, 10_000).Select(static i => i % 10))}]");
        Assert.All([_keyspace, _splitting], keyspace => Assert.Equal("Ok", keyspace.Run(Function.JsonSet, "$", text)));
    }
}
