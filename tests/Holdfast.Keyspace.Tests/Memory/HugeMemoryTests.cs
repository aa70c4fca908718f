namespace Holdfast.Keyspace.Tests.Memory;

public sealed unsafe class HugeMemoryTests
{
    [Fact]
    public void Blocks_share_mappings_even_when_every_other_one_is_returned()
    {
        nint[] blocks = [.. Enumerable.Range(0, 2048).Select(_ => (nint)HugeMemory.Take())];
        nint[][] pairs = [.. blocks.Order().Chunk(2)];
        Array.ForEach(pairs, pair => HugeMemory.Return((byte*)pair[0]));
        int mappings = File.ReadLines("/proc/self/maps")
            .Select(line => line.Split('-', ' ')[..2].Select(hex => Convert.ToUInt64(hex, 16)).ToArray())
            .Count(range => pairs.Any(pair => (ulong)pair[1] >= range[0] && (ulong)pair[1] < range[1]));
        Array.ForEach(pairs, pair => HugeMemory.Return((byte*)pair[1]));

        Assert.Equal(blocks.Length, blocks.Distinct().Count());
        Assert.All(blocks, block => Assert.Equal(0, block % HugeMemory.BlockSize));
        Assert.InRange(mappings, 1, blocks.Length / 16);
    }

    [Fact]
    public void A_block_that_is_taken_again_is_zero()
    {
        for (int i = 0; i < 100; i++)
        {
            byte* block = HugeMemory.Take();
            Assert.Equal(0, block[0] + block[HugeMemory.BlockSize - 1]);
            block[0] = block[HugeMemory.BlockSize - 1] = 1;
            HugeMemory.Return(block);
        }
    }
}
