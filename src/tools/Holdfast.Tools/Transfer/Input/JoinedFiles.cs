namespace Holdfast.Transfer.Input;

/// <summary>Reads files one after another, as one. It can seek only to the start.</summary>
internal sealed class JoinedFiles : Stream
{
    private readonly List<FileStream> _files = [];
    private int _current;

    /// <summary>Opens all files at once, so that a Redis which rewrites its log can't delete one meanwhile.</summary>
    /// <exception cref="IOException">A file can't be read.</exception>
    public JoinedFiles(IEnumerable<string> paths)
    {
        try
        {
            _files.AddRange(paths.Select(InputFile.Open));
        }
        catch (IOException)
        {
            _files.ForEach(file => file.Dispose());
            throw;
        }
    }

    public override bool CanRead => true;

    public override bool CanSeek => true;

    public override bool CanWrite => false;

    public override long Length => _files.Sum(file => file.Length);

    public override long Position { get => _files.Sum(file => file.Position); set => Seek(value, SeekOrigin.Begin); }

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        for (; _current < _files.Count && !buffer.IsEmpty; _current++)
        {
            if (await _files[_current].ReadAsync(buffer, cancellationToken) is > 0 and var read)
            {
                return read;
            }
        }

        return 0;
    }

    public override long Seek(long offset, SeekOrigin origin)
    {
        _current = (offset, origin) == (0, SeekOrigin.Begin) ? 0 : throw new NotSupportedException();
        _files.ForEach(file => file.Position = 0);
        return 0;
    }

    public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    public override void Flush()
    {
    }

    protected override void Dispose(bool disposing)
    {
        _files.ForEach(file => file.Dispose());
        base.Dispose(disposing);
    }
}
