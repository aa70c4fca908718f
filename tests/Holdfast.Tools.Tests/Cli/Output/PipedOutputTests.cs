using Holdfast.Cli.Output;
using Holdfast.Cli.Tests.Support;
using Holdfast.Client;

namespace Holdfast.Cli.Tests.Output;

public sealed class PipedOutputTests
{
    [Fact]
    public void A_reader_that_has_gone_is_told_once_and_the_rest_is_dropped()
    {
        using var output = new PipedOutput(new ClosedPipe());

        Assert.Throws<ReaderGoneException>(() => output.Write("a"u8));
        output.Write("b"u8);
    }

    [Fact]
    public async Task A_watch_whose_reader_goes_while_it_waits_ends_quietly()
    {
        var cli = new CliRun { Pipe = new PipedOutput(new ClosedPipe()) };
        cli.Client.Events = [new(WatchEventKind.Flush, default, default, new Lazy<string>("T0"))];

        Assert.Equal((0, ""), (await cli.RunAsync("watch"), cli.Error));
    }

    private sealed class ClosedPipe : MemoryStream
    {
        public override void Write(ReadOnlySpan<byte> buffer) => throw new IOException("Broken pipe", 32);
    }
}
