using System.Globalization;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Transfer.Migrate.Changes;

/// <summary>How far the copy of a cluster has progressed. Immutable.</summary>
/// <param name="Token">The watch token up to which it has the cluster's changes.</param>
internal sealed record CopyPosition(string Token)
{
    /// <summary>Whether it may have keys that the cluster has not.</summary>
    public bool HasMore { get; init; }

    /// <summary>The partitions whose keys are still to be copied, of the first one those after <see cref="After"/>.</summary>
    public IReadOnlyList<uint> Left { get; init; } = [];

    /// <summary>The last key that was copied of the first partition that is left; empty when none was.</summary>
    public byte[] After { get; init; } = [];

    /// <summary>The <see cref="SlotLayout.Version"/> that <see cref="Left"/> is valid for.</summary>
    public uint LayoutVersion { get; init; }

    /// <summary>Whether it has all that the cluster had at <see cref="Token"/>, and nothing else.</summary>
    public bool IsWhole => !HasMore && Left.Count == 0;

    /// <summary>The revisions of the partitions that a token stands for.</summary>
    /// <exception cref="TransferException">It is none.</exception>
    public static ulong[] PositionsOf(string text) => WatchToken.TryParse(text, out WatchToken? token)
        ? [.. token.Positions.ToArray().Select(position => position.Value)]
        : throw new TransferException($"'{text}' is not a valid watch token");

    /// <summary>As <see cref="ToString"/> wrote it.</summary>
    /// <exception cref="TransferException">It is none.</exception>
    public static CopyPosition Parse(string text)
    {
        string[] words = text.Split(' ');
        try
        {
            return words is [var token, var more, var left, var after, .. var version]
                ? new CopyPosition(token)
                {
                    HasMore = more == "more",
                    Left = [.. left.Split(',', StringSplitOptions.RemoveEmptyEntries).Select(partition => uint.Parse(partition, CultureInfo.InvariantCulture))],
                    After = Convert.FromBase64String(after),
                    LayoutVersion = version is [var number] ? uint.Parse(number, CultureInfo.InvariantCulture) : 0,
                }
                : new CopyPosition(text);
        }
        catch (FormatException)
        {
            throw new TransferException($"'{text}' is not a valid copy position");
        }
    }

    /// <summary>The same, with a partition whose keys are to be copied anew.</summary>
    public CopyPosition Anew(uint partition) => this with
    {
        HasMore = true,
        LayoutVersion = 0,
        Left = Left.Contains(partition) ? Left : [.. Left, partition],
        After = Left.Count > 0 && Left[0] == partition ? [] : After,
    };

    /// <summary>The position in a later layout. A partition is copied again if it has gained slots from an unfinished one.</summary>
    /// <param name="before">The layout of <see cref="LayoutVersion"/>; null if that is not known, so that all partitions are left.</param>
    /// <param name="now">The later layout.</param>
    public CopyPosition Follow(SlotLayout? before, SlotLayout now)
    {
        if (now.Version == LayoutVersion)
        {
            return this;
        }

        uint[] again = [.. now.Owners
            .Where(owner => before?.Version != LayoutVersion || before.Runs.Any(run => run.Owner != owner && Left.Contains(run.Owner.Value)
                && now.SlotsOf(owner).RangeFrom(run.Slots.First)?.First <= run.Slots.Last))
            .Select(static owner => owner.Value)];

        // They go last, so that a merge's target waits for its sources.
        return this with
        {
            Left = [.. Left.Except(again), .. again],
            After = again.Contains(Left[0]) ? [] : After,
            LayoutVersion = now.Version,
        };
    }

    /// <summary>The same, with all keys to be compared and copied again.</summary>
    public CopyPosition Restart() =>
        new(Token) { HasMore = true, Left = [.. Enumerable.Range(0, PositionsOf(Token).Length).Select(partition => (uint)partition)] };

    /// <summary>Whether it has a key that the cluster has.</summary>
    public bool Covers(uint partition, ReadOnlySpan<byte> key)
    {
        for (int i = 0; i < Left.Count; i++)
        {
            if (Left[i] == partition)
            {
                return i == 0 && After.Length > 0 && key.SequenceCompareTo(After) <= 0;
            }
        }

        return true;
    }

    /// <inheritdoc/>
    public override string ToString() =>
        IsWhole ? Token : $"{Token} {(HasMore ? "more" : "-")} {string.Join(',', Left)} {Convert.ToBase64String(After)} {LayoutVersion}";
}
