using Holdfast.Api;

namespace Holdfast.Transfer.Files;

/// <summary>The adjacent records that build one collection. They are written one at a time.</summary>
internal sealed class CollectionParts(KeyRecord first)
{
    /// <summary>Files don't mark a collection's last part. A first part that is shorter than this is taken for the whole.</summary>
    private const int MinPartBytes = 4 << 10;

    /// <summary>How far the clock of this machine may be behind the cluster's.</summary>
    private const long MaxClockSkewMs = 1_000;

    /// <summary>Until when one of the written elements exists, in ms since the Unix epoch.</summary>
    private long _existsUntilMs = first.IsLaterPart ? long.MaxValue : 0;
    private int _written;

    public byte[] Key { get; } = first.Key;

    public long FirstLine { get; } = first.Line;

    /// <summary>The number of parts that were read.</summary>
    public int Count { get; set; } = 1;

    /// <summary>Whether a part may follow those that were read.</summary>
    public bool MayContinue { get; set; } = first.IsLaterPart || first.Value.Length >= MinPartBytes;

    /// <summary>Whether a write may have taken effect.</summary>
    public bool IsTouched { get; set; }

    /// <summary>Whether it counts among the imported keys.</summary>
    public bool IsCounted { get; set; }

    /// <summary>Whether the key disappeared between two parts, so that the others are skipped.</summary>
    public bool IsLost { get; set; }

    /// <summary>Whether the key may hold only some of the parts, once all writes have ended.</summary>
    public bool IsIncomplete => IsTouched && !IsLost && (MayContinue || (Count > 1 && _written < Count));

    /// <summary>False if the key may be absent just because the fields that were written so far have expired.</summary>
    public bool MustExist(long nowMs) => _existsUntilMs - MaxClockSkewMs > nowMs;

    /// <summary>Records a part that was written.</summary>
    public void AddWritten(ReadOnlySpan<byte> log)
    {
        (IsTouched, _written) = (true, _written + 1);
        long lasting = 0;
        for (var reader = new EditReader(log); _existsUntilMs < long.MaxValue && reader.TryRead(out EditItem item);)
        {
            lasting += item.Step switch { EditStep.Put or EditStep.Insert or EditStep.Add => 1, EditStep.Deadline => -1, _ => 0 };
            _existsUntilMs = Math.Max(_existsUntilMs, item.Step == EditStep.Deadline ? (long)item.DeadlineMs : 0);
        }

        _existsUntilMs = lasting > 0 ? long.MaxValue : _existsUntilMs;
    }
}
