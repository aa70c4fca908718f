using Holdfast.Api;
using Holdfast.Backup.Format;

namespace Holdfast.Backup.Restoring;

/// <summary>
/// Counts the keys that a restore brings back. It takes the changes before the copy, so it has to remember only the keys that changed.
/// </summary>
/// <param name="wanted">Which keys are restored.</param>
/// <param name="now">Keys that expire by this time don't count.</param>
/// <param name="storage">Where the changed keys are remembered.</param>
/// <param name="missing">Finds out which of them the cluster lacks, if that is needed.</param>
internal sealed class KeyCounter(RestoredKeys wanted, DateTimeOffset now, TableStorage storage, MissingKeys? missing = null) : IDisposable
{
    private readonly ulong _nowMs = (ulong)Math.Max(0, now.ToUnixTimeMilliseconds());
    private readonly KeyTable<bool> _changed = new(storage);
    private readonly HashSet<SpaceName> _spaces = [];
    private readonly HashSet<SpaceName> _usedSpaces = [];
    private byte[] _lastCopied = [];
    private bool _isLastCounted;

    /// <summary>Receives the name of each key that exists at some point.</summary>
    public KeyFilter? Names { get; init; }

    /// <summary>The number of keys.</summary>
    public long Count { get; private set; }

    /// <summary>The spaces, which don't count as keys.</summary>
    public IReadOnlyList<SpaceName> Spaces => [.. _spaces.OrderBy(static space => space.ToString(), StringComparer.Ordinal)];

    /// <summary>The names of those spaces.</summary>
    public IReadOnlyList<string> SpaceNames => [.. Spaces.Select(static space => space.ToString())];

    /// <summary>The spaces that may have more than a revision.</summary>
    public IReadOnlySet<SpaceName> UsedSpaces => _usedSpaces;

    /// <summary>Takes the next block.</summary>
    /// <exception cref="Cluster.BackupRefusedException">A key would be too long under its new name.</exception>
    public Task TakeAsync(in ReplayedBlock read, CancellationToken cancellation)
    {
        ReadOnlySpan<byte> rest = read.Block.Changes.Span;
        while (ChangeItem.TryRead(ref rest, out ChangeItem change))
        {
            if (read.Includes(change) && wanted.SpaceOf(change) is { } space)
            {
                _spaces.Add(space);
                if (!_usedSpaces.Contains(space) && MayHaveContent(change))
                {
                    _usedSpaces.Add(space);
                }
            }

            if (!read.Includes(change) || wanted.NameOf(change) is not { } name)
            {
                continue;
            }

            bool exists = change.Kind is ChangeKind.Put or ChangeKind.Edit && (change.DeadlineMs == 0 || change.DeadlineMs > _nowMs);
            (exists ? Names : null)?.Add(name);
            if (!read.IsCopy)
            {
                Count += (exists ? 1 : 0) - (_changed.TryGet(name, out bool existed) && existed ? 1 : 0);
                _changed.Set(name, exists);
                missing?.Add(name, change.Revision, exists);
            }
            else if (!_changed.TryGet(name, out _))
            {
                // The parts of a large collection are adjacent, and the last one has the deadline.
                Count += (exists ? 1 : 0) - (_isLastCounted && name.AsSpan().SequenceEqual(_lastCopied) ? 1 : 0);
                (_lastCopied, _isLastCounted) = (name, exists);
                missing?.Add(name, change.Revision, exists);
            }
        }

        return missing?.LookUpAsync(read.IsCopy, cancellation) ?? Task.CompletedTask;
    }

    /// <inheritdoc/>
    public void Dispose() => _changed.Dispose();

    // An empty space has only one item, its head.
    private static bool MayHaveContent(in ChangeItem change)
    {
        int items = 0;
        for (var log = new EditReader(change.Value); items < 2 && log.TryRead(out EditItem step);)
        {
            items += step.Step is EditStep.Clear or EditStep.Enlarge ? 0 : 1;
        }

        return EditScopes.Of(change) switch
        {
            EditScope.Whole => items > 1,
            EditScope.Untold => false,
            _ => true,
        };
    }
}
