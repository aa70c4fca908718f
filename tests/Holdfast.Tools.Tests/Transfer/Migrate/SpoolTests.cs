using Holdfast.Transfer.Migrate.Following;

namespace Holdfast.Transfer.Tests.Migrate;

public sealed class SpoolTests
{
    [Fact]
    public async Task What_was_appended_is_read_in_order_and_then_how_it_ended()
    {
        using var spool = new Spool(TimeProvider.System);
        byte[] piece = new byte[3 * 1024 * 1024];
        byte[] read = new byte[piece.Length];
        for (byte round = 0; round < 50; round++)
        {
            // Beyond what the file keeps of what was read.
            Array.Fill(piece, round);
            Task<int> early = spool.ReadAsync(read.AsMemory(0, 10)).AsTask();
            await spool.AppendAsync(piece, CancellationToken.None);
            Assert.False(spool.IsEmpty);
            int first = await early;
            await spool.ReadExactlyAsync(read.AsMemory(first, piece.Length - first));
            Assert.True(spool.IsEmpty);
            Assert.Equal(piece, read);
        }

        await spool.AppendAsync(new byte[] { 7 }, CancellationToken.None);
        spool.End(new IOException("the server is gone"));
        Assert.Equal(1, await spool.ReadAsync(read));
        Assert.Equal("the server is gone", (await Assert.ThrowsAsync<IOException>(() => spool.ReadAsync(read).AsTask())).Message);
    }
}
