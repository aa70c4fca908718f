using System.Diagnostics;
using Microsoft.Win32.SafeHandles;

namespace Holdfast.Disk.Tests;

public sealed class DeletedFileTests : IDisposable
{
    private const long Length = 33 << 20;

    private readonly TemporaryDirectory _directory = new();
    private readonly RealDisk _disk;
    private readonly string _path;

    public DeletedFileTests()
    {
        _disk = new RealDisk(_directory.Path);
        _path = Path.Combine(_directory.Path, "large");
        _disk.Create("large", Length).Dispose();
    }

    public void Dispose()
    {
        _disk.Dispose();
        _directory.Dispose();
    }

    [Fact]
    public void A_large_deleted_file_is_freed_before_it_is_closed()
    {
        using SafeFileHandle file = DeletedFile.OpenIfLarge(_path)!;
        File.Delete(_path);

        // A process that another test starts has copies of all descriptors for a moment.
        Assert.True(SpinWait.SpinUntil(() => LengthAfterShrinking(file) == 1 << 20, TimeSpan.FromSeconds(30)));
    }

    [Fact]
    public void A_program_that_is_reading_a_deleted_file_gets_all_of_it()
    {
        using FileStream reader = File.OpenRead(_path);

        _disk.Delete("large");

        Assert.False(_disk.Exists("large"));
        Assert.Equal(Length, reader.Length);
    }

    [Fact]
    public void A_hard_link_to_a_deleted_file_keeps_all_of_it()
    {
        using var link = Process.Start("ln", [_path, _path + ".kept"]);
        link.WaitForExit();

        _disk.Delete("large");

        Assert.False(_disk.Exists("large"));
        Assert.Equal(Length, new FileInfo(_path + ".kept").Length);
    }

    private static long LengthAfterShrinking(SafeFileHandle file)
    {
        DeletedFile.Shrink(file);
        return RandomAccess.GetLength(file);
    }
}
