using System.Runtime.InteropServices;

namespace Holdfast.TestKit;

/// <summary>The bytes of a file. The zeros after the last write take no memory, because most tests use little of a log segment.</summary>
internal sealed class ZeroPaddedBytes(ReadOnlySpan<byte> bytes)
{
    private readonly List<byte> _written = [.. bytes];

    public long Length { get; private set; } = bytes.Length;

    /// <summary>Cuts or extends with zeros.</summary>
    public void SetLength(long length)
    {
        CollectionsMarshal.SetCount(_written, (int)Math.Min(_written.Count, length));
        Length = length;
    }

    public void Write(long offset, ReadOnlySpan<byte> data)
    {
        int before = _written.Count;
        int start = checked((int)offset);
        CollectionsMarshal.SetCount(_written, Math.Max(before, start + data.Length));
        Span<byte> written = CollectionsMarshal.AsSpan(_written);
        written[Math.Min(before, start)..start].Clear();
        data.CopyTo(written[start..]);
        Length = Math.Max(Length, written.Length);
    }

    public int Read(long offset, Span<byte> buffer)
    {
        int count = (int)Math.Clamp(Length - offset, 0, buffer.Length);
        int stored = (int)Math.Clamp(_written.Count - offset, 0, count);
        CollectionsMarshal.AsSpan(_written).Slice((int)Math.Min(offset, _written.Count), stored).CopyTo(buffer);
        buffer[stored..count].Clear();
        return count;
    }

    public void Flip(long offset, byte mask)
    {
        Span<byte> one = stackalloc byte[1];
        ArgumentOutOfRangeException.ThrowIfZero(Read(offset, one), nameof(offset));
        one[0] ^= mask;
        Write(offset, one);
    }

    public byte[] ToArray()
    {
        byte[] all = new byte[Length];
        _written.CopyTo(all);
        return all;
    }

    public ZeroPaddedBytes Copy() => new(CollectionsMarshal.AsSpan(_written)) { Length = Length };
}
