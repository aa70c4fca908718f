namespace Holdfast.Lua;

/// <summary>Bytes that are put together to a string. Its memory counts as the script's.</summary>
internal sealed class ByteBuffer(LuaState owner)
{
    private const int KeptSize = 4096;

    private byte[] _bytes = new byte[256];

    internal int Length { get; private set; }

    internal ReadOnlySpan<byte> Written => _bytes.AsSpan(0, Length);

    internal ByteBuffer Start()
    {
        Length = 0;
        return this;
    }

    /// <summary>Room for some bytes, of which <see cref="Advance"/> tells how many were used.</summary>
    internal Span<byte> Room(int size)
    {
        if (_bytes.Length - Length < size)
        {
            var wanted = Math.Max(_bytes.Length * 2L, (long)Length + size);
            owner.Allocate(wanted);
            Array.Resize(ref _bytes, (int)Math.Min(wanted, Array.MaxLength));
        }

        return _bytes.AsSpan(Length);
    }

    internal void Advance(int size) => Length += size;

    internal void Add(byte value)
    {
        Room(1)[0] = value;
        Length++;
    }

    internal void Add(ReadOnlySpan<byte> bytes)
    {
        bytes.CopyTo(Room(bytes.Length));
        Length += bytes.Length;
    }

    internal void Add(double number) => Length += NumberText.Format(number, Room(32));

    internal LuaValue ToValue() => owner.NewString(Written);

    internal void Trim()
    {
        Length = 0;
        if (_bytes.Length > KeptSize)
        {
            _bytes = new byte[256];
        }
    }
}
