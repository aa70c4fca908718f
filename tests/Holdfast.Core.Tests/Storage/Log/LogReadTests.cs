using System.Text;
using Holdfast.Primitives;

namespace Holdfast.Storage.Tests.Log;

public sealed class LogReadTests
{
    private static readonly GroupId Group = new(1);

    private readonly LogHarness _harness = new LogHarness().Recover();

    [Theory]
    [InlineData(4_096, 300)]
    [InlineData(1 << 20, 60_000)]
    public void Every_entry_is_read_from_its_latest_record_also_after_a_restart(int segmentBytes, int maxRecordBytes)
    {
        for (ulong seed = 1; seed <= 10; seed++)
        {
            var random = new SeededRandom(seed);
            LogHarness harness = new LogHarness { Options = _harness.Options with { SegmentBytes = segmentBytes } }.Recover();
            List<string> expected = [];
            for (int number = 0; number < 60; number++)
            {
                int keep = Math.Max(0, expected.Count - (random.Chance(0.2) ? random.Next(8) : 0));
                int count = random.Next(1, 4);
                string text = $"{number}".PadRight(random.Next(10, maxRecordBytes), '.');
                expected = [.. expected.Take(keep), .. Enumerable.Repeat(text, count)];
                harness.Entries(1, (ulong)keep + 1, (ulong)(keep + count), text);
                harness.Entries(2, (ulong)number + 1, (ulong)number + 1, "another group");
                harness.State(1, "a vote");
                if (number == 59 || random.Chance(0.5))
                {
                    harness.Flush();
                }
            }

            Assert.Equal(expected, ReadAll(harness, random.Next(1, 10 * maxRecordBytes)));
            Assert.Equal(expected, ReadAll(harness.Recover(), int.MaxValue));
        }
    }

    [Fact]
    public void A_batch_is_read_only_after_it_has_completed()
    {
        _harness.Entries(1, 1, 1, "written");
        _harness.Flush();
        _harness.Entries(1, 2, 2, "in flight");
        LogBatch batch = _harness.Log.TakeBatch()!;
        Assert.Equal(["written"], ReadAll(_harness, int.MaxValue));

        _harness.Run(batch);
        Assert.Equal(["written", "in flight"], ReadAll(_harness, int.MaxValue));
    }

    [Fact]
    public void A_flipped_bit_fails_the_read_or_changes_nothing()
    {
        string[] texts = ["first", "second", "third"];
        for (ulong index = 1; index <= 3; index++)
        {
            _harness.Entries(1, index, index, texts[index - 1]);
            _harness.Entries(2, index, index, "another group");
            _harness.Flush();
        }

        int failures = 0;
        for (int offset = 0; offset < 2_048; offset++)
        {
            _harness.Disk.Corrupt(_harness.Segments[0], offset, mask: 4);
            using LogRead read = _harness.Log.ReadEntries(Group, new LogIndex(1), int.MaxValue)!;
            _harness.Execute(read);
            Assert.True(read.Failure is not null || texts.SequenceEqual(read.Records.Select(static record => TextOf(record.Payload))));
            failures += read.Failure is null ? 0 : 1;
            _harness.Disk.Corrupt(_harness.Segments[0], offset, mask: 4);
        }

        Assert.True(failures > 300);
    }

    [Fact]
    public void A_read_of_a_segment_that_was_freed_and_used_again_fails()
    {
        _harness.Entries(1, 1, 1, "old");
        _harness.Flush();
        using LogRead read = _harness.Log.ReadEntries(Group, new LogIndex(1), int.MaxValue)!;
        for (ulong index = 2; index < 20; index++)
        {
            _harness.Release(1, index - 1);
            _harness.Entries(1, index, index, new string('x', 1_000));
            _harness.Flush();
            _harness.Upkeep();
        }

        _harness.Execute(read);
        Assert.NotNull(read.Failure);
        Assert.False(_harness.Log.HasEntry(Group, new LogIndex(1)));
    }

    private static string TextOf(ReadOnlyMemory<byte> payload) => Encoding.UTF8.GetString(payload.Span);

    /// <summary>The record of each entry.</summary>
    private static List<string> ReadAll(LogHarness harness, int maxBytes)
    {
        List<string> texts = [];
        int before = -1;
        while (texts.Count > before && harness.Log.ReadEntries(Group, new LogIndex((ulong)texts.Count + 1), maxBytes) is { } read)
        {
            before = texts.Count;
            read.Execute(harness.Disk);
            foreach ((ReadOnlyMemory<byte> payload, LogIndex last) in read.Records)
            {
                texts.AddRange(Enumerable.Repeat(TextOf(payload), Math.Max(0, (int)last.Value - texts.Count)));
            }

            read.Dispose();
        }

        return texts;
    }
}
