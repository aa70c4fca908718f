using System.Buffers;
using System.Buffers.Binary;
using System.Runtime.CompilerServices;
using Holdfast.Api;

namespace Holdfast.EtcdSnapshot;

/// <summary>A put or a deletion as etcd encodes it. The message is valid until the next version is read.</summary>
internal readonly record struct EncodedVersion(long Revision, bool IsDeletion, ReadOnlyMemory<byte> Message);

/// <summary>
/// Sorts versions by revision, as etcd stores them. Ties keep their order. What exceeds one run in memory goes to a temporary file, whose
/// sorted runs are merged while they are read.
/// </summary>
/// <param name="options">The directory and the size of a run.</param>
/// <param name="keptFreeBytes">How much of the disk must stay free.</param>
internal sealed class RevisionSorter(SnapshotOptions options, long keptFreeBytes) : IDisposable
{
    // The revision, the length of the message, and whether it is a deletion.
    private const int HeaderBytes = sizeof(long) + sizeof(int) + 1;

    private readonly ArrayBufferWriter<byte> _messages = new();
    private readonly List<(long Revision, int Start, int Length, bool IsDeletion)> _unsorted = [];
    private readonly List<(long Start, long End)> _runs = [];
    private Stream? _store;

    private int UnsortedBytes => _messages.WrittenCount + (_unsorted.Count * HeaderBytes);

    /// <exception cref="IOException">The disk has too little room, or fails.</exception>
    public void Add(SpaceKeyValue item)
    {
        int start = _messages.WrittenCount;
        EtcdSchema.WriteKeyValue(item, _messages);
        _unsorted.Add((item.ModRevision, start, _messages.WrittenCount - start, item.Version == 0));
        if (UnsortedBytes >= options.RunBytes)
        {
            WriteRunToFile();
        }
    }

    /// <summary>Call this after the last version.</summary>
    public void Finish()
    {
        if (_store is null)
        {
            WriteRun(_store = new MemoryStream(UnsortedBytes));
        }
        else
        {
            WriteRunToFile();
        }
    }

    /// <summary>Reads all versions. It can be repeated.</summary>
    public async IAsyncEnumerable<EncodedVersion> ReadAsync([EnumeratorCancellation] CancellationToken cancellation)
    {
        // Only the headers of the runs' next versions are held, because each message can have 16 MiB.
        var next = new PriorityQueue<Run, (long Revision, long Start)>();
        async ValueTask EnqueueAsync(Run run)
        {
            if (!run.IsAtEnd)
            {
                await run.ReadAsync(run.Header, cancellation);
                next.Enqueue(run, (BinaryPrimitives.ReadInt64LittleEndian(run.Header), run.Start));
            }
        }

        foreach ((long start, long end) in _runs)
        {
            await EnqueueAsync(new Run(_store!, start, end));
        }

        while (next.TryDequeue(out Run? run, out (long Revision, long Start) place))
        {
            int length = BinaryPrimitives.ReadInt32LittleEndian(run.Header.AsSpan(sizeof(long)));
            Memory<byte> message = _messages.GetMemory(length)[..length];
            await run.ReadAsync(message, cancellation);
            yield return new EncodedVersion(place.Revision, run.Header[^1] != 0, message);
            await EnqueueAsync(run);
        }
    }

    public void Dispose() => _store?.Dispose();

    private void WriteRunToFile()
    {
        if (new DriveInfo(options.Directory).AvailableFreeSpace - UnsortedBytes < keptFreeBytes)
        {
            throw new IOException($"less than {keptFreeBytes >> 20} MiB of its disk would stay free");
        }

        var file = (FileStream)(_store ??= ScratchFile.Create(options.Directory));
        WriteRun(file);

        // Otherwise the kernel would later write all runs at once, and delay the syncs of the node's log.
        file.Flush(flushToDisk: true);
    }

    private void WriteRun(Stream store)
    {
        _runs.Add((store.Position, store.Position + UnsortedBytes));
        _unsorted.Sort();
        Span<byte> header = stackalloc byte[HeaderBytes];
        foreach ((long revision, int start, int length, bool isDeletion) in _unsorted)
        {
            BinaryPrimitives.WriteInt64LittleEndian(header, revision);
            BinaryPrimitives.WriteInt32LittleEndian(header[sizeof(long)..], length);
            header[^1] = isDeletion ? (byte)1 : (byte)0;
            store.Write(header);
            store.Write(_messages.WrittenSpan.Slice(start, length));
        }

        _unsorted.Clear();
        _messages.ResetWrittenCount();
    }

    private sealed class Run(Stream store, long start, long end)
    {
        private readonly byte[] _buffer = new byte[Math.Min(ScratchFile.BufferBytes, end - start)];
        private Memory<byte> _buffered;
        private long _loaded;

        public long Start => start;

        public byte[] Header { get; } = new byte[HeaderBytes];

        public bool IsAtEnd => _buffered.IsEmpty && start + _loaded == end;

        public async ValueTask ReadAsync(Memory<byte> target, CancellationToken cancellation)
        {
            while (!target.IsEmpty)
            {
                if (_buffered.IsEmpty)
                {
                    store.Position = start + _loaded;
                    _buffered = _buffer.AsMemory(0, (int)Math.Min(_buffer.Length, end - start - _loaded));
                    _loaded += _buffered.Length;
                    await store.ReadExactlyAsync(_buffered, cancellation);
                }

                int count = Math.Min(target.Length, _buffered.Length);
                _buffered[..count].CopyTo(target);
                (_buffered, target) = (_buffered[count..], target[count..]);
            }
        }
    }
}
