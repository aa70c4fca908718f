using System.Buffers.Binary;
using Holdfast.Net.Linux;
using Holdfast.Net.Loop;
using Holdfast.Net.Tls;

namespace Holdfast.Net.Tests.Support;

/// <summary>
/// A channel that, like TLS, hides bytes in records: each is its length in two bytes, then the bytes with all bits turned. The first record of the
/// client is a greeting that it answers by itself.
/// </summary>
internal sealed class RecordChannel : IByteChannel
{
    internal const int MostBytes = 16_000;

    private readonly List<byte> _received = [];
    private readonly List<byte> _plain = [];
    private readonly List<byte> _unsent = [];
    private bool _hasGreeted;

    public bool HasInput => _plain.Count > 0;

    public bool HasOutput => _unsent.Count > 0;

    public TlsFacts? Facts => null;

    public string? Failure => null;

    internal volatile bool IsDisposed;

    internal static byte[] Record(ReadOnlySpan<byte> bytes)
    {
        byte[] record = new byte[2 + bytes.Length];
        BinaryPrimitives.WriteUInt16LittleEndian(record, (ushort)bytes.Length);
        for (int i = 0; i < bytes.Length; i++)
        {
            record[2 + i] = (byte)~bytes[i];
        }

        return record;
    }

    public int Open(int fd, Action worked) => 0;

    public int Receive(int fd, Memory<byte> buffer)
    {
        if (!HasInput)
        {
            byte[] more = new byte[64 * 1024];
            int received = TcpSocket.Receive(fd, more);
            if (received <= 0)
            {
                return received;
            }

            _received.AddRange(more.AsSpan(0, received));
            Open();
        }

        if (!HasInput)
        {
            return -Errno.Again;
        }

        int taken = Math.Min(buffer.Length, _plain.Count);
        _plain.GetRange(0, taken).ToArray().CopyTo(buffer.Span);
        _plain.RemoveRange(0, taken);
        return taken;
    }

    public int Send(int fd, ReadOnlyMemory<byte> bytes)
    {
        if (HasOutput)
        {
            return -Errno.Again;
        }

        int taken = Math.Min(bytes.Length, MostBytes);
        _unsent.AddRange(Record(bytes[..taken].Span));
        return Flush(fd) is < 0 and int failed ? failed : taken;
    }

    public unsafe int Flush(int fd)
    {
        byte[] bytes = [.. _unsent];
        fixed (byte* pointer = bytes)
        {
            int sent = TcpSocket.Send(fd, pointer, bytes.Length);
            _unsent.RemoveRange(0, Math.Max(sent, 0));
            return sent >= 0 || Errno.IsRetry(-sent) ? 0 : sent;
        }
    }

    public void EndOutput() => _unsent.AddRange(Record([]));

    public void Dispose() => IsDisposed = true;

    private void Open()
    {
        while (_received.Count >= 2 && _received.Count >= 2 + Length())
        {
            byte[] bytes = [.. _received.GetRange(2, Length()).Select(hidden => (byte)~hidden)];
            _received.RemoveRange(0, 2 + bytes.Length);
            if (_hasGreeted)
            {
                _plain.AddRange(bytes);
            }
            else
            {
                _hasGreeted = true;
                _unsent.AddRange(Record(bytes));
            }
        }

        int Length() => _received[0] | (_received[1] << 8);
    }
}
