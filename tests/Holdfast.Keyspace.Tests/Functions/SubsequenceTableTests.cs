using Holdfast.Primitives;

namespace Holdfast.Keyspace.Tests.Functions;

public sealed class SubsequenceTableTests
{
    [Fact]
    public void It_agrees_with_the_plain_table_that_Redis_and_earlier_versions_use()
    {
        var random = new SeededRandom(1);
        int[] lengths = [0, 1, 7, 63, 64, 65, 128, 200];
        foreach ((int firstLength, int secondLength, int letters) in
            from x in lengths from y in lengths from n in (int[])[1, 2, 5, 200] select (x, y, n))
        {
            byte[] first = [.. Enumerable.Range(0, firstLength).Select(_ => (byte)random.Next(letters))];
            byte[] second = [.. Enumerable.Range(0, secondLength).Select(_ => (byte)random.Next(letters))];
            var table = new SubsequenceTable(first, second);
            int[] above = new int[secondLength + 1];
            for (int i = 0; i < firstLength; i++)
            {
                int[] row = new int[secondLength + 1];
                for (int j = 0; j < secondLength; j++)
                {
                    row[j + 1] = first[i] == second[j] ? above[j] + 1 : Math.Max(above[j + 1], row[j]);
                    Assert.True(table.GrowsWithSecond(i, j) == (row[j + 1] > row[j]));
                }

                above = row;
            }

            Assert.Equal(above[^1], table.Length);
        }
    }
}
