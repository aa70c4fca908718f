using System.Runtime.CompilerServices;
using Holdfast.Api;
using Holdfast.Placement;
using Holdfast.Transfer.Input;

namespace Holdfast.Transfer.Files;

/// <summary>The adjacent records that build one collection. They are written one at a time.</summary>
internal sealed class CollectionParts(KeyRecord first)
{
    /// <summary>Before a line that can't be read, a first part that is shorter than this is taken for the whole.</summary>
    private const int MinPartBytes = 4 << 10;

    /// <summary>How far the clock of this machine may be behind the cluster's.</summary>
    private const long MaxClockSkewMs = 1_000;

    /// <summary>Until when one of the written elements exists, in ms since the Unix epoch.</summary>
    private long _existsUntilMs = first.IsLaterPart ? long.MaxValue : 0;
    private bool _lacksParts = first.IsContinued;

    public byte[] Key { get; } = first.Key;

    public long FirstLine { get; } = first.Line;

    /// <summary>Whether it is built under a <see cref="StagingKey"/>. A file that begins with a later part adds to the key.</summary>
    public bool IsStaged { get; } = first is { IsContinued: true, IsLaterPart: false };

    /// <summary>The key that the parts are written to. Another run uses the same one, and so removes what a killed run has left.</summary>
    public byte[] Target => field ??= IsStaged ? StagingKey.Of(Key, "import") : Key;

    /// <summary>Whether a write may have taken effect.</summary>
    public bool IsTouched { get; set; }

    /// <summary>Whether it counts among the imported keys.</summary>
    public bool IsCounted { get; set; }

    /// <summary>Whether the key disappeared between two parts, so that the others are skipped.</summary>
    public bool IsLost { get; set; }

    /// <summary>Whether <see cref="Target"/> may hold only some of the parts, once all writes have ended.</summary>
    public bool IsIncomplete => IsTouched && !IsLost && _lacksParts;

    /// <summary>Sets <see cref="KeyRecord.IsContinued"/>. Files don't mark a last part, so this reads one record ahead.</summary>
    public static async IAsyncEnumerable<KeyRecord> MarkAsync(
        IAsyncEnumerable<KeyRecord> records, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        await using IAsyncEnumerator<KeyRecord> reader = records.GetAsyncEnumerator(cancellationToken);
        for (bool hasRecord = await reader.MoveNextAsync(); hasRecord;)
        {
            KeyRecord record = reader.Current;
            if (record.Type is KeyType.String or KeyType.Json)
            {
                yield return record;
                hasRecord = await reader.MoveNextAsync();
                continue;
            }

            BadLineException? badLine = null;
            bool isContinued;
            try
            {
                hasRecord = await reader.MoveNextAsync();
                isContinued = hasRecord && reader.Current.IsLaterPart && reader.Current.Key.AsSpan().SequenceEqual(record.Key);
            }
            catch (BadLineException failure)
            {
                (badLine, isContinued) = (failure, record.IsLaterPart || record.Value.Length >= MinPartBytes);
            }

            yield return record with { IsContinued = isContinued };
            if (badLine is not null)
            {
                throw badLine;
            }
        }
    }

    /// <summary>Records that the key has all parts.</summary>
    public void Complete() => _lacksParts = false;

    /// <summary>False if the key may be absent just because the fields that were written so far have expired.</summary>
    public bool MustExist(long nowMs) => _existsUntilMs - MaxClockSkewMs > nowMs;

    /// <summary>Records a part that was written.</summary>
    public void AddWritten(ReadOnlySpan<byte> log)
    {
        IsTouched = true;
        long lasting = 0;
        for (var reader = new EditReader(log); _existsUntilMs < long.MaxValue && reader.TryRead(out EditItem item);)
        {
            lasting += item.Step switch { EditStep.Put or EditStep.Insert or EditStep.Add => 1, EditStep.Deadline => -1, _ => 0 };
            _existsUntilMs = Math.Max(_existsUntilMs, item.Step == EditStep.Deadline ? (long)item.DeadlineMs : 0);
        }

        _existsUntilMs = lasting > 0 ? long.MaxValue : _existsUntilMs;
    }
}
