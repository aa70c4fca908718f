namespace Holdfast.Backup.Restoring;

/// <summary>A set of keys that takes four bytes for each. Rarely, it contains a key that was not added.</summary>
internal sealed class KeyFilter
{
    private readonly List<int> _hashes = [];

    /// <summary>Adds a key.</summary>
    public void Add(ReadOnlySpan<byte> key) => _hashes.Add(HashOf(key));

    /// <summary>Call it after the last <see cref="Add"/>. From then on, the filter is thread-safe.</summary>
    public void Complete() => _hashes.Sort();

    /// <summary>False only if the key was not added.</summary>
    public bool MayContain(ReadOnlySpan<byte> key) => _hashes.BinarySearch(HashOf(key)) >= 0;

    private static int HashOf(ReadOnlySpan<byte> key)
    {
        var hash = default(HashCode);
        hash.AddBytes(key);
        return hash.ToHashCode();
    }
}
