using System.Net.Security;

namespace Holdfast.Net.Tls;

/// <summary>A connection that the loop has opened and given away: what had been read before comes first.</summary>
/// <param name="ssl">The connection.</param>
/// <param name="ready">The read of no bytes that the loop had begun.</param>
/// <param name="seen">What the loop had read.</param>
internal sealed class SecuredStream(SslStream ssl, ValueTask<int> ready, byte[] seen) : Stream
{
    private readonly Task<int> _ready = ready.AsTask();
    private int _taken;

    internal SslStream Ssl => ssl;

    public override bool CanRead => true;

    public override bool CanWrite => true;

    public override bool CanSeek => false;

    public override long Length => throw new NotSupportedException();

    public override long Position
    {
        get => throw new NotSupportedException();
        set => throw new NotSupportedException();
    }

    public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        if (_taken < seen.Length)
        {
            int taken = Math.Min(buffer.Length, seen.Length - _taken);
            seen.AsMemory(_taken, taken).CopyTo(buffer);
            _taken += taken;
            return new ValueTask<int>(taken);
        }

        return _ready.IsCompletedSuccessfully ? ssl.ReadAsync(buffer, cancellationToken) : ReadFirstAsync(buffer, cancellationToken);
    }

    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default) =>
        ssl.WriteAsync(buffer, cancellationToken);

    public override Task FlushAsync(CancellationToken cancellationToken) => ssl.FlushAsync(cancellationToken);

    public override void Flush() => ssl.Flush();

    public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    private async ValueTask<int> ReadFirstAsync(Memory<byte> buffer, CancellationToken cancellationToken)
    {
        await _ready.WaitAsync(cancellationToken);
        return await ssl.ReadAsync(buffer, cancellationToken);
    }
}
