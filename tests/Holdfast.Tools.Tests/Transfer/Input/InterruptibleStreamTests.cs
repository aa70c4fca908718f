using System.IO.Pipelines;
using Holdfast.Transfer.Input;

namespace Holdfast.Transfer.Tests.Input;

public sealed class InterruptibleStreamTests
{
    [Fact]
    public async Task An_interrupt_ends_a_read_that_nothing_comes_for()
    {
        var pipe = new Pipe();
        using var interrupt = new CancellationTokenSource();
        await using var input = new InterruptibleStream(pipe.Reader.AsStream(), interrupt.Token);
        byte[] buffer = new byte[8];
        await pipe.Writer.WriteAsync("ab"u8.ToArray());
        Assert.Equal(2, await input.ReadAsync(buffer));

        ValueTask<int> read = input.ReadAsync(buffer);
        await interrupt.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(async () => await read);
        Assert.Equal("ab"u8.ToArray(), buffer[..2]);
    }
}
