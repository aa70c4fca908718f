namespace Holdfast.Redis;

/// <summary>What the server that receives a copy supports.</summary>
/// <param name="IsBeforeRedis7">Whether it lacks the options that Redis 7 added to the commands of streams.</param>
/// <param name="HasXNack">Whether it can release a pending entry. If not, a consumer without a name gets the entry.</param>
/// <param name="KeepsProducers">Whether to send the state of XADD IDMP. XIDMPRECORD fails for an entry that was deleted.</param>
public readonly record struct TargetFeatures(bool IsBeforeRedis7, bool HasXNack, bool KeepsProducers);
