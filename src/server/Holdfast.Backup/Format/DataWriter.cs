using System.Buffers.Binary;
using System.IO.Compression;
using System.Security.Cryptography;
using Holdfast.Api;
using Holdfast.Backup.Stores;
using Holdfast.Primitives;
using Holdfast.Redis;

namespace Holdfast.Backup.Format;

/// <summary>
/// Writes the data files of one part. Each is compressed with gzip, and holds blocks (little-endian):
/// <code>u32 partition   u32 length of what follows   changes, as Api's ChangeItem encodes them</code>
/// A file is as large as can well be held in memory, since stores want to know its length before they take it. One caller.
/// </summary>
internal sealed class DataWriter(IFileSink store, string cluster, string id) : IAsyncDisposable
{
    /// <summary>The bytes before the changes of a block.</summary>
    public const int BlockHeaderBytes = 8;

    // Files are small so that a node with little memory can write and read them. A part above 1 GiB comes from a large node, and gets
    // larger files to keep its manifest short.
    private const int SmallFiles = 512;
    private const int SmallFileBytes = 2 << 20;
    private const int LargeFileBytes = 16 << 20;
    private const int UnpackedBytes = 64 << 20;

    private readonly List<BackupFile> _files = [];
    private readonly MemoryStream _packed = new();
    private GZipStream? _packer;
    private int _unpacked;

    /// <summary>Appends changes of one partition.</summary>
    public async Task AddAsync(int partition, ReadOnlyMemory<byte> changes, CancellationToken cancellation)
    {
        _packer ??= new GZipStream(_packed, CompressionLevel.Fastest, leaveOpen: true);
        byte[] header = new byte[BlockHeaderBytes];
        BinaryPrimitives.WriteInt32LittleEndian(header, partition);
        BinaryPrimitives.WriteInt32LittleEndian(header.AsSpan(sizeof(int)), changes.Length);
        await _packer.WriteAsync(header, cancellation);
        await _packer.WriteAsync(changes, cancellation);
        _unpacked += header.Length + changes.Length;
        if (_packed.Length >= (_files.Count < SmallFiles ? SmallFileBytes : LargeFileBytes) || _unpacked >= UnpackedBytes)
        {
            await EndFileAsync(cancellation);
        }
    }

    /// <summary>Writes what is left, and gives all files.</summary>
    public async Task<IReadOnlyList<BackupFile>> CompleteAsync(CancellationToken cancellation)
    {
        if (_unpacked > 0)
        {
            await EndFileAsync(cancellation);
        }

        return _files;
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        if (_packer is { } packer)
        {
            await packer.DisposeAsync();
        }

        await _packed.DisposeAsync();
    }

    private async Task EndFileAsync(CancellationToken cancellation)
    {
        await _packer!.DisposeAsync();
        _packer = null;
        ReadOnlyMemory<byte> content = _packed.GetBuffer().AsMemory(0, (int)_packed.Length);
        string name = BackupNames.Data(cluster, id, _files.Count + 1);
        string sha256 = Convert.ToHexStringLower(SHA256.HashData(content.Span));
        await store.WriteAsync(name, content, cancellation);
        _files.Add(new BackupFile(name, content.Length, _unpacked, sha256));
        _packed.SetLength(0);
        _unpacked = 0;
    }
}
