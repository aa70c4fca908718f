using Holdfast.Primitives;

namespace Holdfast.Disk.Faults;

/// <summary>
/// A disk that fails on purpose, as a file says, for tests alone: it is slow, hangs, is full, or keeps what was not synced in the memory of the
/// process, so that killing it is a power cut. Files that come, go or get another name do so at once, as they may on a real disk.
/// </summary>
public sealed class FaultyDisk : IDisk, IDisposable
{
    private readonly IDisk _disk;
    private readonly bool _sync;
    private readonly FaultFile _faults;
    private readonly Dictionary<string, UnsyncedWrites> _unsynced = new(StringComparer.Ordinal);

    /// <summary>Puts the faults before a disk.</summary>
    /// <param name="disk">The disk that works.</param>
    /// <param name="sync">Whether syncs do anything.</param>
    /// <param name="file">
    /// Has a fault a line: <c>slow N ms</c>, <c>hang</c>, <c>full</c>, <c>volatile</c>. What it says counts within moments. Without the file nothing
    /// is wrong.
    /// </param>
    /// <param name="say">Is told of each change.</param>
    /// <exception cref="DiskException">The file can't be read, or has a line that is no fault.</exception>
    public FaultyDisk(IDisk disk, bool sync, string file, Action<string> say)
    {
        _disk = disk;
        _sync = sync;
        _faults = new FaultFile(file, say);
    }

    /// <inheritdoc/>
    public long FreeBytes => _faults.Now.IsFull ? 0 : _disk.FreeBytes;

    /// <inheritdoc/>
    public IDiskFile Create(string name, long allocate = 0)
    {
        if (_faults.Pass().IsFull && allocate > 0)
        {
            throw Full($"allocate {allocate} bytes for", name);
        }

        return new FaultyFile(this, name, _disk.Create(name, allocate), UnsyncedOf(name));
    }

    /// <inheritdoc/>
    public IDiskFile Open(string name)
    {
        _faults.Pass();
        return new FaultyFile(this, name, _disk.Open(name), UnsyncedOf(name));
    }

    /// <inheritdoc/>
    public bool Exists(string name)
    {
        _faults.Pass();
        return _disk.Exists(name);
    }

    /// <inheritdoc/>
    public IReadOnlyList<string> List(string folder)
    {
        _faults.Pass();
        return _disk.List(folder);
    }

    /// <inheritdoc/>
    public void Rename(string from, string to)
    {
        _faults.Pass();
        if (!_sync)
        {
            // As ext4 does it: without syncs nothing else would bring the contents of a new manifest to the disk, and no node could start again.
            using IDiskFile file = _disk.Open(from);
            UnsyncedOf(from).MoveTo(file);
        }

        _disk.Rename(from, to);
        lock (_unsynced)
        {
            _unsynced.Remove(to);
            if (_unsynced.Remove(from, out UnsyncedWrites? writes))
            {
                _unsynced.Add(to, writes);
            }
        }
    }

    /// <inheritdoc/>
    public void Delete(string name)
    {
        _faults.Pass();
        _disk.Delete(name);
        lock (_unsynced)
        {
            _unsynced.Remove(name);
        }
    }

    /// <inheritdoc/>
    public void SyncFolder(string folder)
    {
        PassSync();
        _disk.SyncFolder(folder);
    }

    /// <summary>Lets go of what hangs. The disk itself stays open.</summary>
    public void Dispose() => _faults.Dispose();

    private static DiskException Full(string operation, string name) => new(DiskFault.Full,
        $"{operation} {name}: the disk is full (injected by --disk-faults)");

    private bool PassSync()
    {
        if (_sync && _faults.Pass().Slow is { Ticks: > 0 } time)
        {
            Thread.Sleep(time);
        }

        return _sync;
    }

    // A file that was closed before its sync may be opened again for that.
    private UnsyncedWrites UnsyncedOf(string name)
    {
        lock (_unsynced)
        {
            if (!_unsynced.TryGetValue(name, out UnsyncedWrites? writes))
            {
                _unsynced.Add(name, writes = new UnsyncedWrites());
            }

            return writes;
        }
    }

    private sealed class FaultyFile(FaultyDisk disk, string name, IDiskFile file, UnsyncedWrites unsynced) : IDiskFile
    {
        public long Length
        {
            get
            {
                disk._faults.Pass();
                return Math.Max(file.Length, unsynced.End);
            }
        }

        public void Write(long offset, ReadOnlySpan<byte> data)
        {
            if (!Keeps(offset, data))
            {
                file.Write(offset, data);
            }
        }

        public void WriteAround(long offset, ReadOnlySpan<byte> data)
        {
            if (!Keeps(offset, data))
            {
                file.WriteAround(offset, data);
            }
        }

        public void Prewrite()
        {
            disk._faults.Pass();
            file.Prewrite();
        }

        public int Read(long offset, Span<byte> buffer)
        {
            disk._faults.Pass();
            int read = file.Read(offset, buffer);
            int all = (int)Math.Clamp(unsynced.End - offset, read, buffer.Length);
            buffer[read..all].Clear();
            unsynced.CopyTo(offset, buffer[..all]);
            return all;
        }

        public void SetLength(long length)
        {
            RequireRoom(disk._faults.Pass(), length);
            file.SetLength(length);
            unsynced.Cut(length);
        }

        public void Sync()
        {
            if (disk.PassSync())
            {
                unsynced.MoveTo(file);
                file.Sync();
            }
        }

        public void Dispose() => file.Dispose();

        private bool Keeps(long offset, ReadOnlySpan<byte> data)
        {
            DiskFaults faults = disk._faults.Pass();
            RequireRoom(faults, offset + data.Length);
            if (!faults.IsVolatile && unsynced.IsEmpty)
            {
                return false;
            }

            unsynced.Add(offset, data);
            return true;
        }

        private void RequireRoom(DiskFaults faults, long length)
        {
            if (faults.IsFull && length > Math.Max(file.Length, unsynced.End))
            {
                throw Full("write", name);
            }
        }
    }
}
