using System.Runtime.CompilerServices;
using Holdfast.Backup.Stores;

namespace Holdfast.Backup.Tests.Fakes;

/// <summary>A place for backups that a test can look into and damage.</summary>
internal sealed class StoreInMemory : IBackupStore
{
    private readonly Lock _lock = new();

    public SortedDictionary<string, byte[]> Files { get; } = new(StringComparer.Ordinal);

    public string Place => "memory";

    /// <summary>Is told of each file that is about to be read, and may throw.</summary>
    public Action<string>? WhenRead { get; set; }

    /// <summary>Runs before each write, and may throw or hang.</summary>
    public Func<string, Task>? BeforeWrite { get; set; }

    /// <summary>Runs before each deletion, and may throw or hang.</summary>
    public Func<string, Task>? BeforeDelete { get; set; }

    /// <summary>The number of files in folders of a name, while others write.</summary>
    public int CountIn(string folder)
    {
        lock (_lock)
        {
            return Files.Keys.Count(name => name.Contains($"/{folder}/", StringComparison.Ordinal));
        }
    }

    /// <summary>The names in folders of a name, while others write.</summary>
    public string[] NamesIn(string folder)
    {
        lock (_lock)
        {
            return [.. Files.Keys.Where(name => name.Contains($"/{folder}/", StringComparison.Ordinal))];
        }
    }

    /// <summary>Replaces a file by a function of its content, or deletes it for null.</summary>
    public void Change(string name, Func<byte[], byte[]?> change)
    {
        lock (_lock)
        {
            if (Files.Remove(name, out byte[]? content) && change(content) is { } changed)
            {
                Files[name] = changed;
            }
        }
    }

    public void Clear()
    {
        lock (_lock)
        {
            Files.Clear();
        }
    }

    public async Task WriteAsync(string name, ReadOnlyMemory<byte> content, CancellationToken cancellation)
    {
        await (BeforeWrite?.Invoke(name) ?? Task.CompletedTask).WaitAsync(cancellation);
        lock (_lock)
        {
            Files.Add(name, content.ToArray());
        }
    }

    public Task<byte[]?> ReadAsync(string name, CancellationToken cancellation)
    {
        WhenRead?.Invoke(name);
        lock (_lock)
        {
            return Task.FromResult(Files.GetValueOrDefault(name));
        }
    }

    public async IAsyncEnumerable<StoredFile> ListFilesAsync(
        string folder, string after, [EnumeratorCancellation] CancellationToken cancellation)
    {
        StoredFile[] files;
        lock (_lock)
        {
            files = [.. Files
                .Where(file => file.Key.StartsWith(folder, StringComparison.Ordinal) && string.CompareOrdinal(file.Key, after) > 0)
                .Select(static file => new StoredFile(file.Key, file.Value.Length, RuntimeHelpers.GetHashCode(file.Value)))];
        }

        foreach (StoredFile file in files)
        {
            yield return file;
        }

        await Task.CompletedTask;
    }

    public async Task DeleteAsync(string name, CancellationToken cancellation)
    {
        await (BeforeDelete?.Invoke(name) ?? Task.CompletedTask).WaitAsync(cancellation);
        lock (_lock)
        {
            Files.Remove(name);
        }
    }
}
