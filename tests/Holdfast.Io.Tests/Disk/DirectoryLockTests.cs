using Holdfast.Primitives;

namespace Holdfast.Disk.Tests;

public sealed class DirectoryLockTests : IDisposable
{
    private const int NoLocks = 37;

    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Fact]
    public void A_program_that_locks_by_the_base_library_is_kept_out()
    {
        using var disk = new RealDisk(_directory.Path);

        Assert.Throws<IOException>(OpenAlone);
    }

    [Fact]
    public void A_program_that_locks_by_the_base_library_keeps_others_out()
    {
        using (OpenAlone())
        {
            Assert.Equal(DiskFault.Locked, Assert.Throws<DiskException>(() => new RealDisk(_directory.Path)).Fault);
        }

        new RealDisk(_directory.Path).Dispose();
    }

    [Theory]
    [InlineData(NoLocks)]
    [InlineData(NativeMethods.NotSupported)]
    public void Where_there_are_no_locks_the_message_says_what_to_do(int error)
    {
        DiskException refusal = DirectoryLock.Refusal(error, "/data/node");

        Assert.Equal(DiskFault.Failed, refusal.Fault);
        Assert.Contains("/data/node can't be locked", refusal.Message, StringComparison.Ordinal);
        Assert.Contains("use a file system that supports locks", refusal.Message, StringComparison.Ordinal);
    }

    private FileStream OpenAlone() =>
        new(Path.Combine(_directory.Path, DirectoryLock.FileName), FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None);
}
