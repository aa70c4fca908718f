using System.Text;

namespace Holdfast.Storage.Tests.Log;

public sealed class KeptRecordsTests
{
    private const int Records = 12;

    [Theory]
    [InlineData(4_096, 1_000)]
    [InlineData(1 << 20, 100_000)]
    [InlineData(1 << 20, 300_000)]
    public void Any_of_the_records_that_a_start_found_are_read_again_by_their_places(int segmentBytes, int recordBytes)
    {
        LogHarness harness = Written(segmentBytes, recordBytes);
        KeptRecords kept = harness.Log.KeepRecords();
        foreach (int each in new[] { 1, 2, 5 })
        {
            int[] wanted = [.. Enumerable.Range(0, Records).Where(number => number % each == each - 1)];
            Assert.Equal(wanted.Select(number => TextOf(number, recordBytes)), Read(harness, kept, [.. wanted.Select(number => harness.Places[number])]));
        }
    }

    [Fact]
    public void Their_segments_stay_until_the_last_reader_is_done()
    {
        LogHarness harness = Written(segmentBytes: 4_096, recordBytes: 1_000);
        KeptRecords first = harness.Log.KeepRecords();
        KeptRecords second = harness.Log.KeepRecords();
        harness.Release(1, Records);
        first.Release();
        first.Release();
        harness.State(1, "goes on");
        harness.Flush();
        harness.Seal();
        harness.Upkeep();
        Assert.Equal(Records, Read(harness, second, harness.Places).Length);

        second.Release();
        harness.Seal();
        harness.Upkeep();
        Assert.Empty(harness.Recover().Places);
    }

    private static string TextOf(int number, int bytes) => $"{number}".PadRight(bytes, '.');

    private static string[] Read(LogHarness harness, KeptRecords kept, RecordPlace[] places) =>
        [.. kept.Read(harness.Disk, places).Select(payload => Encoding.UTF8.GetString(payload.Span))];

    /// <summary>A log that was opened again, with two records in each batch.</summary>
    private static LogHarness Written(int segmentBytes, int recordBytes)
    {
        LogHarness harness = new LogHarness { Options = new LogOptions { Incarnation = LogHarness.Directory, SegmentBytes = segmentBytes } }.Recover();
        for (int number = 0; number < Records; number++)
        {
            harness.Entries(1, (ulong)number + 1, (ulong)number + 1, TextOf(number, recordBytes));
            if (number % 2 == 1)
            {
                harness.Flush();
            }
        }

        return harness.Recover();
    }
}
