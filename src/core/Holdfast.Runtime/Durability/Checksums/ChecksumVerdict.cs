using Holdfast.Primitives;

namespace Holdfast.Runtime.Durability.Checksums;

/// <summary>The result of comparing the checksums that replicas had after the same entry.</summary>
/// <param name="Agreeing">The majority that has one state; empty when there is none.</param>
/// <param name="Odd">Those whose state differs from the majority's.</param>
/// <param name="IsSplit">Whether some differ while no majority agrees: nobody can tell which of them is right.</param>
internal sealed record ChecksumVerdict(IReadOnlyList<ReplicaId> Agreeing, IReadOnlyList<ReplicaId> Odd, bool IsSplit)
{
    /// <summary>Judges. Only voters make a majority, and all of them count for it, heard or not; a learner can be odd all the same.</summary>
    /// <param name="voters">The replicas that vote.</param>
    /// <param name="checksums">What is known of each replica.</param>
    public static ChecksumVerdict Of(IReadOnlyCollection<ReplicaId> voters, IReadOnlyDictionary<ReplicaId, ulong> checksums)
    {
        ReplicaId[][] states =
        [
            .. checksums
                .GroupBy(known => known.Value, known => known.Key)
                .Select(same => same.Order().ToArray())
                .OrderByDescending(same => same.Count(voters.Contains)),
        ];
        return states.Length > 0 && 2 * states[0].Count(voters.Contains) > voters.Count
            ? new ChecksumVerdict(states[0], [.. states.Skip(1).SelectMany(same => same).Order()], IsSplit: false)
            : new ChecksumVerdict([], [], IsSplit: states.Length > 1);
    }
}
