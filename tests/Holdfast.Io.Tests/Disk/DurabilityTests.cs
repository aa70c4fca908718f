using System.IO.Pipes;
using Holdfast.Primitives;
using Microsoft.Win32.SafeHandles;

namespace Holdfast.Disk.Tests;

public sealed class DurabilityTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Fact]
    public void A_sync_that_the_system_refuses_is_reported()
    {
        using var pipe = new AnonymousPipeServerStream();
        using var handle = new SafeFileHandle(pipe.SafePipeHandle.DangerousGetHandle(), ownsHandle: false);

        DiskException failure = Assert.Throws<DiskException>(() => Durability.SyncFile(handle, "a pipe"));

        Assert.StartsWith("sync a pipe: ", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Syncing_a_stream_writes_its_buffer()
    {
        string path = Path.Combine(_directory.Path, "a");
        using var file = new FileStream(path, FileMode.CreateNew, FileAccess.Write);
        file.Write("abc"u8);

        Durability.Sync(file);

        Assert.Equal(3, new FileInfo(path).Length);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void An_open_file_keeps_its_bytes_when_another_takes_its_name(bool isDeletedFirst)
    {
        using var disk = new RealDisk(_directory.Path);
        using IDiskFile old = disk.Create("a");
        old.Write(0, "old"u8);
        using IDiskFile next = disk.Create("b");
        next.Write(0, "newer"u8);

        if (isDeletedFirst)
        {
            disk.Delete("a");
            Assert.Equal(["b"], disk.List(""));
        }

        disk.Rename("b", "a");
        disk.SyncFolder("");

        using IDiskFile reopened = disk.Open("a");
        Assert.Equal((3, 5), (old.Length, reopened.Length));
        Assert.Equal(["a"], disk.List(""));
    }
}
