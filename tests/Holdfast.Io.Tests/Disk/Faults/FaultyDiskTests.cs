using System.Collections.Concurrent;
using System.Diagnostics;
using Holdfast.Disk.Faults;
using Holdfast.Primitives;

namespace Holdfast.Disk.Tests.Faults;

public sealed class FaultyDiskTests : IDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    private readonly TemporaryDirectory _directory = new();
    private readonly ConcurrentQueue<string> _said = new();
    private readonly RealDisk _real;

    public FaultyDiskTests() => _real = new RealDisk(Path.Combine(_directory.Path, "data"));

    private string FaultFile => Path.Combine(_directory.Path, "faults");

    public void Dispose()
    {
        _real.Dispose();
        _directory.Dispose();
    }

    [Fact]
    public void Without_a_fault_what_is_written_reaches_the_disk_at_once()
    {
        using FaultyDisk disk = Open();
        using IDiskFile file = disk.Create("log/a");
        file.Write(0, "abc"u8);
        Assert.Equal("abc", TextOf("log/a"));
    }

    [Fact]
    public void A_volatile_disk_shows_all_and_keeps_what_was_synced()
    {
        using FaultyDisk disk = Open("volatile");
        using (IDiskFile file = disk.Create("a"))
        {
            file.Write(0, "synced"u8);
            file.Sync();
            file.Write(3, "ONLY IN MEMORY"u8);
            file.WriteAround(20, "end"u8);
            Assert.Equal(23, file.Length);
            Assert.Equal("synONLY IN MEMORY\0\0\0end", TextOf(file));
        }

        Assert.Equal("synced", TextOf("a"));
        using (IDiskFile again = disk.Open("a"))
        {
            Assert.Equal("synONLY IN MEMORY\0\0\0end", TextOf(again));
            again.SetLength(7);
            Assert.Equal("synONLY", TextOf(again));
            again.Sync();
        }

        Assert.Equal("synONLY", TextOf("a"));
    }

    [Fact]
    public void What_was_not_synced_goes_with_its_file_to_another_name_and_is_gone_when_that_is_deleted()
    {
        using FaultyDisk disk = Open("volatile");
        using (IDiskFile file = disk.Create("a"))
        {
            file.Write(0, "abc"u8);
        }

        disk.Rename("a", "b");
        using (IDiskFile file = disk.Open("b"))
        {
            Assert.Equal("abc", TextOf(file));
        }

        Assert.Equal("", TextOf("b"));
        disk.Delete("b");
        using IDiskFile next = disk.Create("b");
        Assert.Equal(0, next.Length);
    }

    [Fact]
    public void Without_syncs_a_volatile_disk_keeps_only_what_got_another_name()
    {
        using FaultyDisk disk = Open("volatile", sync: false);
        using IDiskFile file = disk.Create("a");
        file.Write(0, "abc"u8);
        file.Sync();
        Assert.Equal("abc", TextOf(file));
        Assert.Equal("", TextOf("a"));
        disk.Rename("a", "b");
        Assert.Equal("abc", TextOf("b"));
    }

    [Fact]
    public void A_full_disk_takes_what_needs_no_more_room()
    {
        using FaultyDisk disk = Open("full");
        using IDiskFile file = disk.Create("a");
        Assert.Equal(0, disk.FreeBytes);
        Assert.Equal(DiskFault.Full, Assert.Throws<DiskException>(() => file.Write(0, "abc"u8)).Fault);
        Assert.Equal(DiskFault.Full, Assert.Throws<DiskException>(() => disk.Create("b", 4096)).Fault);
        Assert.False(disk.Exists("b"));

        Become("");
        file.Write(0, "abc"u8);
        Become("full");
        file.Write(0, "xyz"u8);
        Assert.Equal("xyz", TextOf("a"));
        Assert.NotEqual(0, _real.FreeBytes);
    }

    [Fact]
    public void A_slow_disk_takes_so_much_longer_for_a_sync()
    {
        using FaultyDisk disk = Open("slow 50 ms");
        using IDiskFile file = disk.Create("a");
        long began = Stopwatch.GetTimestamp();
        file.Sync();
        Assert.True(Stopwatch.GetElapsedTime(began) >= TimeSpan.FromMilliseconds(49));
    }

    [Fact]
    public async Task A_disk_that_hangs_does_so_until_the_file_says_otherwise()
    {
        using FaultyDisk disk = Open();
        using IDiskFile file = disk.Create("a");
        Become("hang");
        var write = Task.Run(() => file.Write(0, "abc"u8));
        await Assert.ThrowsAsync<TimeoutException>(() => write.WaitAsync(TimeSpan.FromMilliseconds(100)));
        Assert.NotEqual(0, disk.FreeBytes);
        Become("");
        await write.WaitAsync(Patience);
        Assert.Equal("abc", TextOf("a"));
    }

    [Fact]
    public void A_line_that_is_no_fault_is_refused_at_the_start_and_changes_nothing_later()
    {
        File.WriteAllText(FaultFile, "slow 5");
        DiskException refusal = Assert.Throws<DiskException>(() => new FaultyDisk(_real, sync: true, FaultFile, _said.Enqueue));
        Assert.Contains("'slow 5' is not 'slow N ms', 'hang', 'full' or 'volatile'", refusal.Message, StringComparison.Ordinal);

        using FaultyDisk disk = Open("full");
        Replace("fuller");
        WaitFor("can't apply the disk faults in");
        Assert.Equal(0, disk.FreeBytes);
    }

    private FaultyDisk Open(string faults = "", bool sync = true)
    {
        File.WriteAllText(FaultFile, faults);
        return new FaultyDisk(_real, sync, FaultFile, _said.Enqueue);
    }

    private void Become(string faults)
    {
        _said.Clear();
        Replace(faults);
        WaitFor("the injected disk faults changed");
    }

    // A write in place would show the disk an empty file first, which means no faults.
    private void Replace(string faults)
    {
        File.WriteAllText(FaultFile + ".new", faults);
        File.Move(FaultFile + ".new", FaultFile, overwrite: true);
    }

    private void WaitFor(string words) => Assert.True(
        SpinWait.SpinUntil(() => _said.Any(line => line.Contains(words, StringComparison.Ordinal)), Patience), $"nothing said '{words}'");

    private string TextOf(string name)
    {
        using IDiskFile file = _real.Open(name);
        return TextOf(file);
    }

    private static string TextOf(IDiskFile file)
    {
        var buffer = new byte[100];
        int read = file.Read(0, buffer);
        Assert.Equal(file.Length, read);
        return System.Text.Encoding.ASCII.GetString(buffer, 0, read);
    }
}
