using System.Text;
using Holdfast.Search;
using Holdfast.Search.Aggregation;

namespace Holdfast.Resp.Tests.Search;

public sealed class AggregateOrderTests
{
    private static readonly string[] Keys = [.. Enumerable.Range(0, 50_000).Select(static i => $"d:{i * 7_919 % 50_000}")];

    private int _checks;

    [Fact]
    public void Many_hits_come_in_the_order_of_their_keys()
    {
        AggregateResult result = Run("* LOAD 1 @__key");

        Assert.Equal(
            Keys.Order(StringComparer.Ordinal),
            Enumerable.Range(0, result.Count).Select(i => Encoding.ASCII.GetString(result.RowAt(i)[1].Text)));
    }

    [Fact]
    public void A_run_can_pause_while_it_sorts_its_hits()
    {
        // The first row fails, so all checks come before it.
        Assert.Throws<SearchException>(() => Run("* LOAD 1 @__key APPLY @__key+1 AS sum"));

        Assert.InRange(_checks, 5, 10);
    }

    private static byte[][] Words(string text) => Array.ConvertAll(text.Split(' '), Encoding.ASCII.GetBytes);

    private static HitPage PageOf(string[] keys)
    {
        using var page = new MemoryStream();
        using var writer = new BinaryWriter(page);
        writer.Write(keys.Length);
        writer.Write(keys.Length);
        foreach (string key in keys)
        {
            // The key, an empty rank, an empty sort key, and the score.
            writer.Write(1 + key.Length + 2 + sizeof(double));
            writer.Write(key);
            writer.Write((ushort)0);
            writer.Write(0.0);
        }

        return new HitPage(page.ToArray());
    }

    private AggregateResult Run(string command)
    {
        IndexDefinition definition = new CatalogEntry([1], Words("PREFIX 1 d: SCHEMA text TEXT"), aliases: []).Definition;
        var run = new AggregateRun(long.MaxValue, static _ => { }, seed: 1, () => _checks++);
        return new AggregateQuery(definition, Words(command)).Run([PageOf(Keys)], run);
    }
}
