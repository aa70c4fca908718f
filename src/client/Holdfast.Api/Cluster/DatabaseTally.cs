namespace Holdfast.Api;

/// <summary>The keys that a partition has in one numbered database.</summary>
/// <param name="Database">The database's number.</param>
/// <param name="Keys">How many keys there are.</param>
/// <param name="Expiring">How many of them have a deadline.</param>
/// <param name="MeanDeadlineMs">The mean of those deadlines, in ms since the Unix epoch; zero if there are none.</param>
/// <param name="ExpiringHashes">How many of the keys are hashes that have fields with a deadline.</param>
public readonly record struct DatabaseTally(int Database, long Keys, long Expiring, ulong MeanDeadlineMs, long ExpiringHashes = 0);
