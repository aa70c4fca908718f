using System.Buffers;
using System.IO.MemoryMappedFiles;
using System.Numerics;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Security.Cryptography;

namespace Holdfast.Backup.Restoring;

/// <summary>
/// A value for each key, by a 128-bit hash of the key. Far more keys may have changed since a full backup than fit in memory, so a large
/// table moves to a mapped temporary file, which the kernel can page out. Not thread-safe.
/// </summary>
internal sealed class KeyTable<T>(TableStorage storage) : IDisposable
    where T : unmanaged
{
    private const int InitialSlots = 64;

    private readonly IncrementalHash _sha = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);

    // Keeps clients from choosing keys that crowd the same slots.
    private readonly ulong _multiplier = (ulong)Random.Shared.NextInt64() | 1;

    // Callers use one key several times in a row.
    private readonly ArrayBufferWriter<byte> _lastKey = new();
    private Digest _lastDigest;
    private Slots _slots = new(InitialSlots, storage);
    private long _count;

    /// <summary>Finds the value of a key; the default if it has none.</summary>
    public bool TryGet(ReadOnlySpan<byte> key, out T value)
    {
        Entry entry = default;
        if (_count > 0)
        {
            Find(_slots, DigestOf(key), out entry);
        }

        value = entry.Value;
        return entry.Key != default;
    }

    /// <summary>Adds or replaces the value of a key.</summary>
    /// <exception cref="Cluster.BackupRefusedException">The temporary file can't be created.</exception>
    public void Set(ReadOnlySpan<byte> key, T value)
    {
        Digest digest = DigestOf(key);
        _slots[Find(_slots, digest, out Entry former)] = new Entry(digest, value);
        if (former.Key == default && ++_count > _slots.Length / 4 * 3)
        {
            Grow();
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _slots.Dispose();
        _sha.Dispose();
    }

    private Digest DigestOf(ReadOnlySpan<byte> key)
    {
        if (_lastDigest == default || !key.SequenceEqual(_lastKey.WrittenSpan))
        {
            Span<byte> hash = stackalloc byte[SHA256.HashSizeInBytes];
            _sha.AppendData(key);
            _sha.GetHashAndReset(hash);
            _lastDigest = MemoryMarshal.Read<Digest>(hash);
            _lastKey.ResetWrittenCount();
            _lastKey.Write(key);
        }

        return _lastDigest;
    }

    // The high bits choose the slot, so that growing writes the new table from start to end.
    private long Find(Slots slots, Digest key, out Entry entry)
    {
        long index = (long)((key.Low * _multiplier) >> (64 - BitOperations.Log2((ulong)slots.Length)));
        while ((entry = slots[index]).Key != key && entry.Key != default)
        {
            index = (index + 1) & (slots.Length - 1);
        }

        return index;
    }

    private void Grow()
    {
        var larger = new Slots(2 * _slots.Length, storage);
        for (long index = 0; index < _slots.Length; index++)
        {
            if (_slots[index] is var entry && entry.Key != default)
            {
                larger[Find(larger, entry.Key, out _)] = entry;
            }
        }

        _slots.Dispose();
        _slots = larger;
    }

    private readonly record struct Digest(ulong Low, ulong High);

    private readonly record struct Entry(Digest Key, T Value);

    private sealed class Slots : IDisposable
    {
        private readonly Entry[]? _array;
        private readonly MemoryMappedViewAccessor? _view;

        public Slots(long length, TableStorage storage)
        {
            Length = length;
            long bytes = length * Unsafe.SizeOf<Entry>();
            _array = bytes <= storage.MaxHeapBytes ? new Entry[length] : null;
            _view = _array is null ? Map(storage, bytes) : null;
        }

        public long Length { get; }

        public Entry this[long index]
        {
            get => _array?[index] ?? _view!.SafeMemoryMappedViewHandle.Read<Entry>((ulong)(index * Unsafe.SizeOf<Entry>()));
            set
            {
                _array?[index] = value;
                _view?.SafeMemoryMappedViewHandle.Write((ulong)(index * Unsafe.SizeOf<Entry>()), value);
            }
        }

        public void Dispose()
        {
            // Closing the handle first skips the flush, which would write the whole file to disk.
            _view?.SafeMemoryMappedViewHandle.Dispose();
            _view?.Dispose();
        }

        private static MemoryMappedViewAccessor Map(TableStorage storage, long bytes)
        {
            try
            {
                // Without preallocation, a full disk would end the process at a later write.
                using FileStream file = storage.CreateFile(preallocatedBytes: bytes);
                using var map = MemoryMappedFile.CreateFromFile(
                    file, mapName: null, bytes, MemoryMappedFileAccess.ReadWrite, HandleInheritability.None, leaveOpen: true);
                return map.CreateViewAccessor();
            }
            catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
            {
                throw storage.Refusal(bytes, failure);
            }
        }
    }
}
