using Holdfast.Api;
using Holdfast.Backup.Cluster;
using Holdfast.Backup.Restoring;

namespace Holdfast.Backup.Tests.Restoring;

public sealed class KeyTableTests : IDisposable
{
    private const int Keys = 50_000;

    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory();

    public void Dispose() => _directory.Delete(recursive: true);

    [Fact]
    public void A_large_table_keeps_its_values_outside_the_heap_and_leaves_no_file()
    {
        byte[][] keys = [.. Enumerable.Range(0, Keys).Select(BitConverter.GetBytes), []];
        long allocated = GC.GetAllocatedBytesForCurrentThread();
        using var table = new KeyTable<long>(new TableStorage(_directory.FullName) { MaxHeapBytes = 16 << 10 });
        for (int i = 0; i < 2 * keys.Length; i++)
        {
            table.Set(keys[i % keys.Length], i);
        }

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - allocated, 0, Keys * sizeof(long));
        Assert.Equal(Enumerable.Range(keys.Length, keys.Length), keys.Select(key => table.TryGet(key, out long value) ? (int)value : -1));
        Assert.False(table.TryGet("absent"u8, out _));
        Assert.Empty(_directory.GetFiles());
    }

    [Fact]
    public void A_table_that_can_not_create_its_file_names_the_directory()
    {
        string absent = Path.Combine(_directory.FullName, "absent");
        BackupRefusedException refused =
            Assert.Throws<BackupRefusedException>(() => new KeyTable<long>(new TableStorage(absent) { MaxHeapBytes = 0 }));
        Assert.Equal(Outcome.NotApplied, refused.Fault.Outcome);
        Assert.Contains(absent, refused.Message, StringComparison.Ordinal);
    }
}
