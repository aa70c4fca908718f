using System.Buffers.Binary;
using System.IO.Compression;
using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using Holdfast.Backup.Stores;

namespace Holdfast.Backup.Format;

/// <summary>Changes of one partition, as a backup holds them.</summary>
/// <param name="Partition">The partition.</param>
/// <param name="Changes">The changes, as <see cref="Api.ChangeItem"/>s.</param>
internal readonly record struct DataBlock(int Partition, ReadOnlyMemory<byte> Changes);

/// <summary>Reads data files, and what they should be.</summary>
internal static class DataReader
{
    /// <summary>Reads a file that a manifest names, and unpacks one block at a time.</summary>
    /// <exception cref="DamagedBackupException">It is missing, or isn't what was written.</exception>
    public static async IAsyncEnumerable<DataBlock> ReadAsync(
        IFileSource store, BackupFile file, [EnumeratorCancellation] CancellationToken cancellation)
    {
        byte[] packed = await VerifyAsync(store, file, cancellation);
        await using var unpacker = new GZipStream(new MemoryStream(packed), CompressionMode.Decompress);
        byte[] header = new byte[DataWriter.BlockHeaderBytes];
        for (int left = file.Unpacked; left > 0;)
        {
            await unpacker.ReadExactlyAsync(header, cancellation);
            byte[] changes = new byte[BinaryPrimitives.ReadInt32LittleEndian(header.AsSpan(sizeof(int)))];
            await unpacker.ReadExactlyAsync(changes, cancellation);
            left -= header.Length + changes.Length;
            yield return new DataBlock(BinaryPrimitives.ReadInt32LittleEndian(header), changes);
        }
    }

    /// <summary>Checks a file's checksum, and returns its packed content.</summary>
    /// <exception cref="DamagedBackupException">It is missing, or isn't what was written.</exception>
    public static async Task<byte[]> VerifyAsync(IFileSource store, BackupFile file, CancellationToken cancellation)
    {
        byte[] packed = await store.ReadAsync(file.Name, cancellation)
            ?? throw new DamagedBackupException(file.Name, "the file is missing");
        return Convert.ToHexStringLower(SHA256.HashData(packed)) == file.Sha256
            ? packed
            : throw new DamagedBackupException(file.Name, "the file is damaged");
    }
}
