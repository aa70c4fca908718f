using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <summary>
/// The functions that replace a space as a whole (<see cref="SpaceAdminCalls"/>). The history gets no steps for a draft or for its
/// publication, so a backup reads the new space whole.
/// </summary>
internal static class SpaceAdminFunctions
{
    /// <summary>Leaves room for more bumps than anyone will make.</summary>
    private const long MaxSourceRevision = VersionId.MaxRevision / 2;

    public static FunctionImplementation[] All { get; } =
    [
        new(Function.SpaceLoad, Load) { Effort = new WriteEffort(EffortOfLoad) },
        new(Function.SpaceImport, Import) { Effort = new WriteEffort(static call => ArgumentOf(call).Length / SpaceFunction.WriteCost) },
        new(Function.SpacePublish, Publish) { Effort = new WriteEffort(EffortOfPublish) },
        SpaceFunction.Of(Function.SpaceBump, Bump, static (view, _) => EffortOfRestart(view)),
        new(Function.SpaceRemove, Remove),
    ];

    private static ApplyStatus Load(ref CallContext call)
    {
        CallKey key = call.NextKey();
        var input = new SpaceDecoder(ArgumentOf(call).ToArray());
        bool isFirst = input.Flag();
        ReadOnlySpan<byte> log = input.Bytes().Span;
        var reader = new EditReader(log);
        if (!input.IsComplete || !SpaceDraft.IsKey(key.Key) || reader.Type != KeyType.Space
            || !EditReplay.IsSound(log, count: 0, call))
        {
            return SpaceFunction.Refuse(call, SpaceError.Malformed);
        }

        bool clears = reader.TryRead(out EditItem first) && first.Step == EditStep.Clear;
        if (OpenDraft(call, key, isFirst || clears) is not { } draft)
        {
            return call.Refuse(StoredErrors.DraftExpired);
        }

        Prolong(call, draft);
        EditReplay.Apply(log, draft);
        return SpaceFunction.Complete(call, draft);
    }

    private static ApplyStatus Import(ref CallContext call)
    {
        CallKey key = call.NextKey();
        var input = new SpaceDecoder(ArgumentOf(call).ToArray());
        bool isFirst = input.Flag();
        long nowMs = (long)call.NowMs;
        IReadOnlyList<StoredLease> leases = input.List(
            static lease => new StoredLease(lease.Number(), Math.Max(lease.Number(), SpaceLimits.MinLeaseSeconds), DeadlineMs: 1));
        IReadOnlyList<SpaceKeyValue> items = input.List(
            static item => new SpaceKeyValue(item.Bytes(), item.Bytes(), item.Number(), item.Number(), item.Number(), item.Number()));
        if (!input.IsComplete || !SpaceDraft.IsKey(key.Key) || !leases.All(static lease => lease.IsValid) || !items.All(IsValid))
        {
            return SpaceFunction.Refuse(call, SpaceError.Malformed);
        }

        if (OpenDraft(call, key, isFirst) is not { } draft)
        {
            return call.Refuse(StoredErrors.DraftExpired);
        }

        HashSet<long> added = [0, .. leases.Select(static lease => lease.Id)];
        if (!items.All(item => added.Contains(item.Lease) || draft.View.TryGetLease(item.Lease, out _)))
        {
            return SpaceFunction.Refuse(call, SpaceError.LeaseNotFound);
        }

        Prolong(call, draft);
        foreach (StoredLease lease in leases)
        {
            draft.SetLease(lease);
        }

        foreach (SpaceKeyValue item in items.Where(item => !draft.View.TryGet(item.Key.Span, out _)))
        {
            Add(draft, item, nowMs);
        }

        return SpaceFunction.Complete(call, draft);
    }

    private static ApplyStatus Publish(ref CallContext call)
    {
        CallKey key = call.NextKey();
        CallKey draftKey = call.KeysLeft == 1 ? call.NextKey() : default;
        var input = new SpaceDecoder(ArgumentOf(call).ToArray());
        (bool replaces, long source) = (input.Flag(), input.Number());
        if (!input.IsComplete || !SpaceName.IsKey(key.Key) || !SpaceDraft.IsKey(draftKey.Key) || source is < 0 or > MaxSourceRevision)
        {
            return SpaceFunction.Refuse(call, SpaceError.Malformed);
        }

        if (!call.TryOpen(key, KeyType.Space, out SpaceEdit former))
        {
            return ApplyStatus.WrongType;
        }

        if (OpenDraft(call, draftKey, isNew: false) is not { } draft)
        {
            return call.Refuse(StoredErrors.DraftExpired);
        }

        if (!replaces && former.View.SizeWith(bytes: 0).IsInUse)
        {
            return ApplyStatus.ConditionFailed;
        }

        // An import loses no revision, so clients of the source can continue where they were.
        (SpaceHeader before, SpaceHeader built) = (former.View.Header, draft.View.Header);
        long next = Math.Max(source, built.Revision) + (source > 0 ? 1 : SpaceAdminCalls.RevisionBump);
        bool continues = before.Revision == 1 || (!former.View.Exists && next > before.Revision);
        long revision = continues ? next : Math.Max(next, before.Revision + SpaceAdminCalls.RevisionBump);
        SpaceEdit space = call.Replace<SpaceEdit>(key, KeyType.Space);
        space.OmitSteps();
        space.Share(draft);
        Restart(call, space, revision, Math.Max(before.Restores, built.Restores));

        // An empty replacement removes the key.
        call.Replace<SpaceEdit>(draftKey, KeyType.Space);
        return SpaceFunction.Complete(call, space);
    }

    private static SpaceError Bump(in CallContext call, SpaceEdit space, ReadOnlyMemory<byte> argument, SpaceOutput output)
    {
        var input = new SpaceDecoder(argument);
        if (call.Rules.Level >= FeatureLevels.Standby && !argument.IsEmpty && input.Flag() && input.IsComplete)
        {
            RestartLeases(call, space);
            return SpaceError.None;
        }

        if (!argument.IsEmpty)
        {
            return SpaceError.Malformed;
        }

        Restart(call, space, space.View.Revision + SpaceAdminCalls.RevisionBump, space.View.Head.Restores);
        return SpaceError.None;
    }

    private static ApplyStatus Remove(ref CallContext call)
    {
        CallKey key = call.NextKey();
        if (SpaceDraft.IsKey(key.Key) && call.Rules.DiscardsDrafts)
        {
            return SpaceFunction.Complete(call, call.Replace<SpaceEdit>(key, KeyType.Space));
        }

        if (!SpaceName.IsKey(key.Key))
        {
            return SpaceFunction.Refuse(call, SpaceError.Malformed);
        }

        if (!call.TryOpen(key, KeyType.Space, out SpaceEdit former))
        {
            return ApplyStatus.WrongType;
        }

        SpaceHeader before = former.View.Header;
        SpaceEdit space = call.Replace<SpaceEdit>(key, KeyType.Space);
        Restart(call, space, before.Revision + SpaceAdminCalls.RevisionBump, before.Restores);
        return SpaceFunction.Complete(call, space);
    }

    private static void Restart(in CallContext call, SpaceEdit space, long revision, long restores)
    {
        revision = Math.Min(revision, VersionId.MaxRevision);
        space.Compact(revision);
        CompactedChanges.Forget(space);
        space.SetHead(space.View.Head with { MinRevision = revision, Restores = restores + 1 });
        RestartLeases(call, space);
    }

    private static void RestartLeases(in CallContext call, SpaceEdit space)
    {
        ItemRange leases = space.View.AllOf(SpacePart.Lease);
        for (long index = leases.Start; index < leases.End; index++)
        {
            space.SetLease(StoredLease.Read(space.View[index]).RenewedAt((long)call.NowMs));
        }

        LeaseClock.Reset(call, space);
    }

    // Null if it is to be continued and doesn't exist.
    private static SpaceEdit? OpenDraft(in CallContext call, in CallKey key, bool isNew) =>
        isNew ? call.Replace<SpaceEdit>(key, KeyType.Space)
        : call.TryOpen(key, KeyType.Space, out SpaceEdit draft) && draft.View.Exists ? draft
        : null;

    private static void Prolong(in CallContext call, SpaceEdit draft)
    {
        draft.OmitSteps();
        draft.SetHead(draft.View.Head);
        draft.ExpireAt(call.DeadlineOf(Lifetime.After(SpaceDraft.LifetimeMs)));
    }

    private static bool IsValid(SpaceKeyValue item) =>
        item is { Key.Length: > 0 and <= SpaceLimits.MaxKeyBytes, Value.Length: <= SpaceLimits.MaxValueBytes }
        && item is { Version: > 0 and <= MaxSourceRevision, CreateRevision: > 0, ModRevision: <= MaxSourceRevision }
        && item.CreateRevision <= item.ModRevision;

    // The order of the keys within a revision is not known, and doesn't matter once the revision is compacted.
    private static void Add(SpaceEdit draft, SpaceKeyValue item, long nowMs)
    {
        SpaceView view = draft.View;
        long index = view.IndexOf(new VersionId(item.ModRevision + 1), out _) - view.IndexOf(new VersionId(item.ModRevision), out _);
        draft.Import(new SpaceVersion
        {
            Id = new VersionId(item.ModRevision, (int)index),
            CreateRevision = item.CreateRevision,
            Puts = item.Version,
            Lease = item.Lease,
            TimeMs = nowMs,
            Key = item.Key.Span,
            Value = item.Value.Span,
        });
    }

    // The last argument, which is the only one after the keys in a well-formed call.
    private static ReadOnlySpan<byte> ArgumentOf(CallContext call)
    {
        ReadOnlySpan<byte> argument = default;
        while (call.ArgumentsLeft > 0)
        {
            argument = call.Next();
        }

        return argument;
    }

    private static long EffortOfLoad(CallContext call)
    {
        var input = new SpaceDecoder(ArgumentOf(call).ToArray());
        _ = input.Flag();
        ReadOnlySpan<byte> log = input.Bytes().Span;
        return SpaceLog.HasBulkSteps(log) ? int.MaxValue : log.Length / SpaceFunction.WriteCost;
    }

    private static long EffortOfPublish(CallContext call)
    {
        call.NextKey();
        return call.KeysLeft == 1 && call.TryOpen(call.NextKey(), KeyType.Space, out SpaceEdit draft) ? EffortOfRestart(draft.View) : 0;
    }

    private static long EffortOfRestart(SpaceView view) => SpaceFunction.WriteCost * view.AllOf(SpacePart.Lease).Count;
}
