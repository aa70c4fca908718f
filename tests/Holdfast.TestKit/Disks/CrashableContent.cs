using Holdfast.Primitives;

namespace Holdfast.TestKit;

/// <summary>The bytes of a file: as readers see them, as the disk has them, and the changes in between.</summary>
internal sealed class CrashableContent(ZeroPaddedBytes bytes)
{
    private const int SectorBytes = 512;
    private readonly List<(long Offset, byte[]? Data)> _unsynced = [];
    private readonly ZeroPaddedBytes _durable = bytes.Copy();

    public long Length => Visible.Length;

    public ZeroPaddedBytes Visible { get; private set; } = bytes;

    /// <summary>Keeps the array, which the caller must not change.</summary>
    public void Write(long offset, byte[] data) => Change(offset, data);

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
        Visible.Flip(offset, mask);
        _durable.Flip(offset, mask);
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
        Visible = _durable.Copy();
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
        Apply(Visible, offset, data);
        _unsynced.Add((offset, data));
    }

    private static void Apply(ZeroPaddedBytes file, long offset, byte[]? data)
    {
        if (data is null)
        {
            file.SetLength(offset);
        }
        else
        {
            file.Write(offset, data);
        }
    }
}
