using System.Runtime.InteropServices;
using Holdfast.Primitives;

namespace Holdfast.TestKit;

/// <summary>The bytes of a file: as readers see them, as the disk has them, and the changes in between.</summary>
internal sealed class CrashableContent
{
    private const int SectorBytes = 512;
    private readonly List<(long Offset, byte[]? Data)> _unsynced = [];
    private readonly List<byte> _durable;
    private List<byte> _visible;

    public CrashableContent(ReadOnlySpan<byte> bytes)
    {
        _visible = [.. bytes];
        _durable = [.. bytes];
    }

    public long Length => _visible.Count;

    public ReadOnlySpan<byte> Visible => CollectionsMarshal.AsSpan(_visible);

    public void Write(long offset, ReadOnlySpan<byte> data) => Change(offset, data.ToArray());

    public void SetLength(long length) => Change(length, data: null);

    public void Sync()
    {
        foreach ((long offset, byte[]? data) in _unsynced)
        {
            Apply(_durable, offset, data);
        }

        _unsynced.Clear();
    }

    /// <summary>What a failed sync does: readers see the bytes, and no later sync writes them.</summary>
    public void ForgetUnsynced() => _unsynced.Clear();

    public void Corrupt(long offset, byte mask)
    {
        _visible[(int)offset] ^= mask;
        _durable[(int)offset] ^= mask;
    }

    /// <summary>Of what was not synced, each change survives whole, not at all, up to some byte, or in some of its sectors.</summary>
    public void Crash(SeededRandom random)
    {
        foreach ((long offset, byte[]? data) in _unsynced)
        {
            switch (random.Next(4))
            {
                case 0:
                    break;
                case 1:
                    Apply(_durable, offset, data);
                    break;
                case 2 when data is not null:
                    Apply(_durable, offset, data[..random.Next(data.Length + 1)]);
                    break;
                default:
                    ApplySomeSectors(offset, data, random);
                    break;
            }
        }

        _unsynced.Clear();
        _visible = [.. _durable];
    }

    private void ApplySomeSectors(long offset, byte[]? data, SeededRandom random)
    {
        for (int at = 0; data is not null && at < data.Length; at += SectorBytes)
        {
            if (random.Chance(0.5))
            {
                Apply(_durable, offset + at, data[at..Math.Min(data.Length, at + SectorBytes)]);
            }
        }
    }

    private void Change(long offset, byte[]? data)
    {
        Apply(_visible, offset, data);
        _unsynced.Add((offset, data));
    }

    private static void Apply(List<byte> bytes, long offset, byte[]? data)
    {
        int oldLength = bytes.Count;
        int length = checked((int)(data is null ? offset : Math.Max(oldLength, offset + data.Length)));
        CollectionsMarshal.SetCount(bytes, length);
        Span<byte> content = CollectionsMarshal.AsSpan(bytes);
        content[Math.Min(oldLength, length)..].Clear();
        data.AsSpan().CopyTo(content[(int)offset..]);
    }
}
