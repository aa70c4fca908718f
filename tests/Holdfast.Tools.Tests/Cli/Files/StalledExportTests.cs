using System.Buffers;
using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;
using Holdfast.Api;
using Holdfast.Cli.Tests.Types;
using Holdfast.Client;
using Holdfast.Transfer.Files;

namespace Holdfast.Cli.Tests.Files;

[Trait("Tier", "Extended")]
public sealed partial class StalledExportTests
{
    private const long DeadlineMs = 4_000_000_000_000;
    private const long StallMs = 3_600_000;

    [Fact]
    public async Task A_key_that_is_written_long_after_it_was_read_keeps_its_expiry_time()
    {
        await using SampleNode node = await SampleNode.StartAsync(KeyType.String);
        await node.CallAsync("SET", "k", "v", "PXAT", DeadlineMs);
        ListItem item = await node.Node.Client.ListAsync().SingleAsync();

        var late = new LateClock();
        IRecordWriter[] writers = [new JsonRecordWriter(late), new CsvRecordWriter(late), new RespRecordWriter(late)];
        foreach (IRecordWriter writer in writers)
        {
            var output = new ArrayBufferWriter<byte>();
            using (writer)
            {
                writer.Write(output, item);
            }

            string written = Milliseconds().Matches(Encoding.UTF8.GetString(output.WrittenSpan))[^1].Value;
            Assert.InRange(long.Parse(written, CultureInfo.InvariantCulture) - DeadlineMs, -StallMs / 2, StallMs / 2);
        }
    }

    [GeneratedRegex("[0-9]{13}", RegexOptions.ExplicitCapture, 60_000)]
    private static partial Regex Milliseconds();

    private sealed class LateClock : TimeProvider
    {
        public override DateTimeOffset GetUtcNow() => base.GetUtcNow().AddMilliseconds(StallMs);
    }
}
