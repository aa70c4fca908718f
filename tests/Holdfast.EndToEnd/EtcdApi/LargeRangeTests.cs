using static Holdfast.EndToEnd.EtcdApi.EtcdText;

namespace Holdfast.EndToEnd.EtcdApi;

/// <summary>Ranges that the node reads in several pages: of 1 MiB in key order, and of 15 MiB in other orders.</summary>
[Collection(EtcdNode.Name)]
public sealed class LargeRangeTests(EtcdNode node)
{
    private const int Keys = 40;
    private const int ValueBytes = 450_000;

    private static readonly string[] Targets = ["KEY", "VERSION", "CREATE", "MOD", "VALUE"];

    [Theory]
    [InlineData("KEY", false, 0)]
    [InlineData("KEY", false, 6)]
    [InlineData("KEY", false, 7)]
    [InlineData("KEY", true, Keys)]
    [InlineData("KEY", true, 10)]
    [InlineData("MOD", true, 0)]
    [InlineData("VALUE", false, 38)]
    [InlineData("VERSION", true, 0)]
    public async Task A_range_has_each_key_once_in_order_up_to_its_limit(string target, bool isDescending, int limit)
    {
        int[] written = await FillAsync("pages", Keys);
        int Rank(int key) => target switch { "KEY" => key, "MOD" => Array.IndexOf(written, key), "VALUE" => ValueOf(key), _ => 1 };
        int[] sorted = [.. Enumerable.Range(0, Keys).OrderBy(key => isDescending ? -Rank(key) : Rank(key))];
        int[] expected = limit > 0 ? sorted[..limit] : sorted;

        using GrpcCall call = node.Call(
            "KV/Range", Proto.Of((1, "pages/"), (2, "pages0"), (3, limit), (5, isDescending ? 2 : 1), (6, Array.IndexOf(Targets, target))));
        Proto range = await call.ReadAsync();

        Assert.Equal(expected.Select(key => ($"pages/{key:00}", ValueOf(key))), range.All(2).Select(kv => (kv.Text(1), kv.Bytes(5)[^1])));
        (bool more, long count) = (range.Number(3) == 1, range.Number(4));
        Assert.Equal((expected.Length < Keys, (long)Keys), (more, count));
    }

    [Fact]
    public async Task A_streamed_range_sends_its_pages_at_one_revision_and_the_header_last()
    {
        const int Count = 20;
        await FillAsync("stream", Count);
        string before = (string)(await node.Gateway.PutAsync("elsewhere"))["header"]!["revision"]!;
        using GrpcCall call = node.Call("KV/RangeStream", Proto.Of((1, "stream/"), (2, "stream0")));

        Proto first = await call.ReadAsync();
        await node.Gateway.CallAsync("kv/deleterange", new { key = Utf8("stream/"), range_end = Utf8("stream0") });
        await node.Gateway.PutAsync("stream/new");
        Proto[] pages = [first[1], .. (await call.ReadAllAsync()).Select(response => response[1])];

        Assert.InRange(pages.Length, 3, Count);
        Assert.Equal(
            Enumerable.Range(0, Count).Select(key => $"stream/{key:00}"), pages.SelectMany(page => page.All(2)).Select(kv => kv.Text(1)));
        Assert.All(pages[..^1], page => Assert.Empty(page.All(1)));
        Assert.Equal(before, $"{pages[^1][1].Number(3)}");
        Assert.Equal(Count, pages[^1].Number(4));
    }

    private static byte ValueOf(int key) => (byte)(key * 11 % Keys);

    /// <summary>Writes the keys unless they exist, and returns the order in which they were written.</summary>
    private async Task<int[]> FillAsync(string folder, int count)
    {
        int[] order = [.. Enumerable.Range(0, count).Select(i => i * 7 % count)];
        foreach (int key in order.Skip((await node.Gateway.ListAsync(folder)).Length))
        {
            byte[] value = new byte[ValueBytes];
            Array.Fill(value, ValueOf(key));
            using GrpcCall put = node.Call("KV/Put", Proto.Of((1, $"{folder}/{key:00}"), (2, value)));
            await put.ReadAllAsync();
        }

        return order;
    }
}
