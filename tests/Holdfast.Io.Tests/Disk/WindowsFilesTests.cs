using Holdfast.Disk.Portable;

namespace Holdfast.Disk.Tests;

/// <summary>The handling of files on Windows, as far as it needs no Windows call.</summary>
public sealed class WindowsFilesTests
{
    [Fact]
    public void An_operation_on_a_busy_file_is_repeated_until_it_succeeds()
    {
        int attempts = 0;

        Assert.Equal(3, BusyFiles.Retry(() => ++attempts < 3 ? throw new IOException("busy", WindowsFiles.SharingViolation) : attempts));
    }

    [Fact]
    public void An_operation_on_a_file_that_stays_busy_fails() =>
        Assert.Throws<IOException>(() => BusyFiles.Retry(() => throw new IOException("busy", WindowsFiles.SharingViolation)));

    [Fact]
    public void Denied_access_on_Unix_is_not_retried()
    {
        int attempts = 0;

        Assert.Throws<UnauthorizedAccessException>(() => BusyFiles.Retry(() =>
        {
            attempts++;
            throw new UnauthorizedAccessException();
        }));

        Assert.Equal(1, attempts);
    }

    [Fact]
    public void Finishing_interrupted_deletions_keeps_the_files_of_other_programs()
    {
        using var directory = new TemporaryDirectory();
        string folder = Directory.CreateDirectory(Path.Combine(directory.Path, "log")).FullName;
        string[] foreign = ["notes.deleted", "report.2024.deleted"];
        foreach (string name in foreign.Append($"1.segment.{Guid.NewGuid():N}.deleted"))
        {
            File.WriteAllText(Path.Combine(folder, name), "content");
        }

        WindowsFiles.FinishDeletions(directory.Path);

        Assert.Equal(foreign, Directory.GetFiles(folder).Select(Path.GetFileName).Order(StringComparer.Ordinal));
    }
}
