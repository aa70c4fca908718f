using Holdfast.Api;

namespace Holdfast.Keyspace;

/// <summary>Writes the result of a call on a space, which <see cref="SpaceCall{TResult}"/> decodes.</summary>
internal readonly struct SpaceOutput(ResultBuffer buffer, WorkMeter meter, int resultLimit)
{
    /// <summary>Leaves room for the fixed fields of all results of a transaction, which are written without a check.</summary>
    private const int MaxBytes = Limits.MaxSmallReplyBytes - (SpaceLimits.MaxOperations * 32);

    public SpaceEncoder Fields => new(buffer);

    public WorkMeter Meter => meter;

    public int Bytes => buffer.WrittenCount;

    /// <summary>The largest reply that the node's budget allows.</summary>
    public int LimitBytes => resultLimit > 0 ? resultLimit : Limits.MaxReplyBytes;

    public bool IsTooLarge => Bytes > MaxBytes || (resultLimit > 0 && Bytes > resultLimit);

    public void Reset() => buffer.ResetWrittenCount();

    /// <summary>Writes a set flag and a version.</summary>
    public void Add(scoped in SpaceVersion version)
    {
        meter.Add(2 + (version.Value.Length / 64));
        SpaceEncoder fields = Fields;
        fields.Flag(true);
        fields.Bytes(version.Key);
        fields.Bytes(version.Value);
        fields.Number(version.CreateRevision);
        fields.Number(version.Id.Revision);
        fields.Number(version.Puts);
        fields.Number(version.Lease);
    }

    /// <summary>Writes a set flag and the version of an entry.</summary>
    public void Add(SpaceView view, SpaceEntry entry, bool withValue = true)
    {
        if (withValue)
        {
            meter.Add(2 * WorkMeter.TreeSteps);
            Add(view.VersionOf(entry));
            return;
        }

        ReadOnlySpan<byte> key = SpaceItems.Unescape(entry.EscapedKey, stackalloc byte[entry.EscapedKey.Length]);
        Add(new SpaceVersion { Id = entry.Id, CreateRevision = entry.CreateRevision, Puts = entry.Puts, Lease = entry.Lease, Key = key });
    }
}
