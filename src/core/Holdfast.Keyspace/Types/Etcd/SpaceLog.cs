using Holdfast.Api;

namespace Holdfast.Keyspace;

/// <summary>
/// The steps in the <see cref="EditLog"/> of a space. Backups contain them, so they never change. Each is valid on its own, so a log may
/// be split anywhere.
/// <code>
/// Put   a head, a lease or a version, split into its name and the rest
/// Add   a version without its value, which is that of the version it replaces
/// Take  Key, first version ID, time, key length, key, end: the deletion of a range
/// Take  Lease, lease ID, time: the end of a lease and its keys
/// Trim  Version, version ID: a sweep up to there
/// </code>
/// </summary>
internal static class SpaceLog
{
    private const int DeletionHeadSize = SpaceVersion.NameSize + (2 * sizeof(long));
    private const int RevocationSize = 1 + (2 * sizeof(long));

    /// <summary>The step that stores an item, optionally without the value at its end.</summary>
    public static EditItem Item(ReadOnlySpan<byte> item, int? keptBytes) => new()
    {
        Step = keptBytes is null ? EditStep.Put : EditStep.Add,
        Name = item[..SpaceItems.NameSizeOf(item)],
        Value = item[SpaceItems.NameSizeOf(item)..^(keptBytes ?? 0)],
    };

    public static EditItem Deletion(SpaceKeys keys, VersionId first, long timeMs) => new()
    {
        Step = EditStep.Take,
        Name = new SpaceItemWriter(new byte[DeletionHeadSize + keys.Key.Length + keys.End.Length], SpacePart.Key)
            .Add(first).Add(timeMs).Add(keys.Key.Length).Add(keys.Key.Span).Add(keys.End.Span).Written,
    };

    public static EditItem Revocation(long lease, long timeMs, Span<byte> buffer) =>
        new() { Step = EditStep.Take, Name = new SpaceItemWriter(buffer, SpacePart.Lease).Add(lease).Add(timeMs).Written };

    public static EditItem Sweep(VersionId end, Span<byte> buffer) =>
        new() { Step = EditStep.Trim, Name = new SpaceItemWriter(buffer, SpacePart.Version).Add(end).Written };

    /// <summary>Whether a step can be applied to any space.</summary>
    public static bool IsValid(in EditItem step) => (step.Step, step.Name.IsEmpty ? SpacePart.Due : (SpacePart)step.Name[0]) switch
    {
        (EditStep.Put, SpacePart.Head or SpacePart.Lease or SpacePart.Version) or (EditStep.Add, SpacePart.Version) =>
            IsValidItem(ItemOf(step)),
        (EditStep.Take, SpacePart.Key) => KeysOf(step.Name) is { IsWithinLimits: true } && VersionId.Read(step.Name[1..]).IsValid
            && IsTime(step.Name, SpaceVersion.NameSize),
        (EditStep.Take, SpacePart.Lease) => step.Name.Length == RevocationSize && IsTime(step.Name, 1 + sizeof(long)),
        (EditStep.Trim, SpacePart.Version) => step.Name.Length == SpaceVersion.NameSize && VersionId.Read(step.Name[1..]).IsValid,
        _ => false,
    };

    /// <summary>Whether a log has a step whose work doesn't depend on its size.</summary>
    public static bool HasBulkSteps(ReadOnlySpan<byte> log)
    {
        for (var reader = new EditReader(log); reader.Type == KeyType.Space && reader.TryRead(out EditItem step);)
        {
            if (step.Step is EditStep.Take or EditStep.Trim or EditStep.Add)
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Applies a valid step. One that doesn't fit the space, such as one that was applied before, is skipped.</summary>
    public static void Apply(in EditItem step, SpaceEdit space)
    {
        ReadOnlySpan<byte> name = step.Name;
        SpaceView view = space.View;
        switch (step.Step, (SpacePart)name[0])
        {
            case (EditStep.Put, SpacePart.Head):
                space.SetHead(SpaceHead.Read(ItemOf(step)));
                break;
            case (EditStep.Put, SpacePart.Lease):
                space.SetLease(StoredLease.Read(ItemOf(step)));
                break;
            case (EditStep.Put, SpacePart.Version):
                space.Import(SpaceVersion.Read(ItemOf(step)));
                break;
            case (EditStep.Add, _) when SpaceVersion.Read(ItemOf(step)) is var version && view.TryGet(version.Key, out SpaceEntry current):
                space.Import(version with { Value = view.VersionOf(current).Value }, keepsValue: true);
                break;
            case (EditStep.Take, SpacePart.Key) when VersionId.Read(name[1..]) is var first && view.LastId.IsBefore(first):
                space.Delete(KeysOf(name)!.Value, first, SpaceItems.Number(name, SpaceVersion.NameSize));
                break;
            case (EditStep.Take, SpacePart.Lease) when view.TryGetLease(SpaceItems.Number(name, 1), out StoredLease lease):
                space.Revoke(lease, SpaceItems.Number(name, 1 + sizeof(long)));
                break;
            case (EditStep.Trim, _):
                space.Sweep(VersionId.Read(name[1..]), maxBytes: long.MaxValue, throughMs: long.MaxValue);
                break;
            default:
                break;
        }
    }

    private static byte[] ItemOf(in EditItem step) => [.. step.Name, .. step.Value];

    private static bool IsValidItem(ReadOnlySpan<byte> item) => SpaceItems.HasLayout(item) && (SpacePart)item[0] switch
    {
        SpacePart.Head => !SpaceNotes.IsNote(item) && SpaceHead.Read(item).IsValid,
        SpacePart.Lease => StoredLease.Read(item).IsValid,
        _ => SpaceVersion.Read(item).IsValid,
    };

    private static bool IsTime(ReadOnlySpan<byte> name, int at) => SpaceItems.Number(name, at) is >= 0 and <= VersionId.MaxRevision;

    private static SpaceKeys? KeysOf(ReadOnlySpan<byte> name)
    {
        long length = name.Length < DeletionHeadSize ? -1 : SpaceItems.Number(name, DeletionHeadSize - sizeof(long));
        return length < 0 || length > name.Length - DeletionHeadSize
            ? null
            : new SpaceKeys(name.Slice(DeletionHeadSize, (int)length).ToArray(), name[(DeletionHeadSize + (int)length)..].ToArray());
    }
}
