using System.Buffers;
using System.Text;
using Holdfast.Api;
using Holdfast.Client;
using Holdfast.Primitives;
using Holdfast.Transfer.Files;
using Holdfast.Transfer.Formatting;

namespace Holdfast.Transfer.Tests.Files;

/// <summary>What is exported for other programs is whole, or refused.</summary>
public sealed class ExportFormatTests
{
    private static readonly FixedClock Clock = new();

    [Fact]
    public void Csv_is_read_as_it_was_written() => Seeds.Each(LongRun.Count(600, 3_000), random =>
    {
        ListItem[] items = [.. Enumerable.Range(0, random.Next(5)).Select(_ => new ListItem(
            random.Chance(0.3) ? Damage.Bytes(random, 1, 12) : Encoding.UTF8.GetBytes(RecordFile.Text(random, 1) + "\uFFFF"[..random.Next(2)]),
            random.Chance(0.3) ? Damage.Bytes(random, 0, 40) : Encoding.UTF8.GetBytes(RecordFile.Text(random, 0)),
            Revision.None,
            random.Chance(0.5) ? TimeSpan.FromMilliseconds(random.Next(1, int.MaxValue)) : null)).Where(item => item.Key.Length > 0)];
        using var writer = new CsvRecordWriter(Clock);
        var file = new ArrayBufferWriter<byte>();
        writer.Begin(file);
        Array.ForEach(items, item => writer.Write(file, item));
        writer.End(file);

        IEnumerable<KeyRecord> records = ImportReader.OpenAsync(new MemoryStream(file.WrittenSpan.ToArray()), new ImportSource(), new UnknownFields(), default).GetAwaiter().GetResult().Records.ToBlockingEnumerable();
        Assert.Equal(
            items.Select(item =>
                $"{PlainText.Of(item.Key)} = {PlainText.Of(item.Value)}, "
                + $"{(Clock.GetUtcNow() + item.TimeToLive)?.ToUnixTimeMilliseconds() ?? 0}"),
            records.Select(record => $"{PlainText.Of(record.Key)} = {PlainText.Of(record.Value)}, {record.DeadlineMs}"));
    });

    [Theory]
    [InlineData("=SUM(1,2)", "PVNVTSgxLDIp,,base64")]
    [InlineData("@a", "QGE=,,base64")]
    [InlineData("-1+2", "LTErMg==,,base64")]
    [InlineData(" +a", "ICth,,base64")]
    [InlineData("\ta", "CWE=,,base64")]
    [InlineData("\u00FBa", "\" +2E=\",,base64")]
    [InlineData("-1.5e-3", "-1.5e-3,,")]
    [InlineData("+49", "+49,,")]
    [InlineData("a=b", "a=b,,")]
    public async Task No_cell_of_a_csv_file_is_a_formula_and_numbers_stay_as_they_are(string text, string cells)
    {
        byte[] bytes = Encoding.Latin1.GetBytes(text);
        using var writer = new CsvRecordWriter(Clock);
        var file = new ArrayBufferWriter<byte>();
        writer.Begin(file);
        writer.Write(file, new ListItem(bytes, bytes, Revision.None, null));
        string[] cell = cells.Split(",,");
        Assert.EndsWith($"\n{cell[0]},{cells},{cell[1]},\n", Encoding.UTF8.GetString(file.WrittenSpan), StringComparison.Ordinal);

        ImportContent content =
            await ImportReader.OpenAsync(new MemoryStream(file.WrittenSpan.ToArray()), new ImportSource(), new UnknownFields(), default);
        KeyRecord record = Assert.Single(await content.Records.ToListAsync());
        Assert.Equal(bytes, record.Key);
        Assert.Equal(bytes, record.Value);
    }

    [Fact]
    public void What_a_format_has_nothing_for_is_refused_by_name()
    {
        var list = new ListItem("k"u8.ToArray(), [1], Revision.None, null) { Type = KeyType.List };
        var expiring = new ListItem("k"u8.ToArray(), [], Revision.None, TimeSpan.FromSeconds(1));
        var binary = new ListItem([0xFF], [], Revision.None, null);
        Assert.StartsWith(
            "the key \"k\" holds a list, which CSV cannot represent", Refusal(new CsvRecordWriter(Clock), list), StringComparison.Ordinal);
        Assert.StartsWith("the key \"k\" holds a list, which Consul does not support", Refusal(new ConsulRecordWriter(), list), StringComparison.Ordinal);
        Assert.StartsWith("the key \"k\" expires, which", Refusal(new ConsulRecordWriter(), expiring), StringComparison.Ordinal);
        Assert.Contains("is not UTF-8 text, which", Refusal(new ConsulRecordWriter(), binary), StringComparison.Ordinal);
    }

    private static string Refusal(IRecordWriter writer, ListItem item)
    {
        using (writer)
        {
            return Assert.Throws<TransferException>(() => writer.Write(new ArrayBufferWriter<byte>(), item)).Message;
        }
    }

    private sealed class FixedClock : TimeProvider
    {
        public override DateTimeOffset GetUtcNow() => new(2200, 1, 1, 0, 0, 0, TimeSpan.Zero);
    }
}
