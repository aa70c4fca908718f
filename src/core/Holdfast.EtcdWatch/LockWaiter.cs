using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.EtcdWatch;

/// <summary>
/// The logic of one Lock or Campaign call, without I/O. The host sends <see cref="Next"/> and passes the result to
/// <see cref="Complete"/>, until there is no next step. If the call does not return success to its client, the host sends
/// <see cref="Cleanup"/>.
/// </summary>
/// <remarks>
/// A call and its retries have one key, and run in any order. Two rules keep a cleanup from deleting the key of a call that succeeded:
/// a call succeeds only while the key's last write is its own, and a call deletes the key only if the last write is its own and, at
/// that write, the key was new or had an older key before it.
/// </remarks>
public sealed class LockWaiter
{
    private readonly SpaceKeys _line;
    private readonly SpaceKeys _key;
    private readonly SpacePut _put;
    private readonly SpaceTxn _join;
    private bool _mayDelete;

    /// <summary>Starts a call.</summary>
    /// <param name="line">The keys of all waiters. The oldest owns the lock.</param>
    /// <param name="put">The call's own key, with its value and lease.</param>
    /// <param name="replacesValue">Whether the value replaces that of an existing key.</param>
    public LockWaiter(SpaceKeys line, SpacePut put, bool replacesValue)
    {
        (_line, _key, _put) = (line, new SpaceKeys(put.Key), put);
        var read = new SpaceRange(_key);
        Next = _join = new SpaceTxn(
            [IsCreatedAt(_key, 0)], [put, read], [put with { KeepsValue = !replacesValue }, read, OldestOf(line) with { KeysOnly = true }]);
    }

    /// <summary>The transaction to send; null once the call has the lock or has lost its key. A write must not be canceled.</summary>
    public SpaceTxn? Next { get; private set; }

    /// <summary>If it has keys, the host first waits until one is deleted after the last result's revision. It may stop early.</summary>
    public IReadOnlyList<SpaceKeys> Awaited { get; private set; } = [];

    /// <summary>The key as this call last wrote it; null before its first write.</summary>
    public SpaceKeyValue? Key { get; private set; }

    /// <summary>Whether the call has the lock.</summary>
    public bool IsGranted { get; private set; }

    /// <summary>Gives up the call's place; null if it must not. It is safe to send at any later time, and more than once.</summary>
    public SpaceTxn? Cleanup => Key is null || !(_mayDelete || Bugs.DeletesKeysOfLockRetries) ? null : new SpaceTxn(
        [new SpaceCompare(_key, SpaceCompareField.ModRevision, SpaceRelation.Equal) { Number = Key.ModRevision }],
        [new SpaceDelete(_key)],
        []);

#if SHIPPING
    internal PlantedBugs Bugs { get; } = PlantedBugs.None;
#else
    /// <summary>The bugs that the simulator plants.</summary>
    public PlantedBugs Bugs { get; init; } = PlantedBugs.None;
#endif

    /// <summary>A condition that holds while a key has not been deleted since it was created at a revision.</summary>
    public static SpaceCompare IsCreatedAt(SpaceKeys key, long revision) =>
        new(key, SpaceCompareField.CreateRevision, SpaceRelation.Equal) { Number = revision };

    /// <summary>Reads the key that owns a lock.</summary>
    public static SpaceRange OldestOf(SpaceKeys line) => new(line) { SortBy = SpaceSortField.CreateRevision, Limit = 1 };

    /// <summary>Takes the result of <see cref="Next"/>.</summary>
    public void Complete(SpaceTxnResult result)
    {
        SpaceTxn sent = Next ?? throw Invariant.Unreachable("a result follows a step");
        (Next, Awaited) = (null, []);
        if (ReferenceEquals(sent, _join))
        {
            Key = ItemOf(result, 1)!;
            _mayDelete = result.Succeeded || ItemOf(result, 2)!.CreateRevision < Key.CreateRevision;
            Next = Check(Key);
        }
        else if (!sent.Has<SpacePut>())
        {
            Checked(result, Key!);
        }
        else if (result.Succeeded)
        {
            (Key, _mayDelete, IsGranted) = (ItemOf(result, 1), false, true);
        }
    }

    private static SpaceKeyValue? ItemOf(SpaceTxnResult result, int index) =>
        result.Results[index] is SpaceRangeResult { Items: [var first, ..] } ? first : null;

    // Each waiter watches only the key before its own, so a release wakes one of them.
    private SpaceTxn Check(SpaceKeyValue own)
    {
        var previous = OldestOf(_line) with { Created = new(0, own.CreateRevision - 1), IsDescending = true, KeysOnly = true };
        return new SpaceTxn([], [new SpaceRange(_key) { KeysOnly = true }, previous], []);
    }

    private void Checked(SpaceTxnResult result, SpaceKeyValue own)
    {
        (SpaceKeyValue? stored, SpaceKeyValue? previous) = (ItemOf(result, 0), ItemOf(result, 1));
        if (stored?.CreateRevision != own.CreateRevision)
        {
            // If an older key is left, the key never had the lock, and so was not unlocked. An abandoned twin of this call took it away.
            Next = previous is null ? null : _join;
        }
        else if (previous is not null)
        {
            (Next, Awaited) = (Check(own), [new SpaceKeys(previous.Key), _key]);
        }
        else if (stored.ModRevision != own.ModRevision)
        {
            // The call that wrote the key last could still delete it.
            Next = new SpaceTxn([IsCreatedAt(_key, own.CreateRevision)], [_put with { KeepsValue = true }, new SpaceRange(_key)], []);
        }
        else
        {
            IsGranted = true;
        }
    }
}
