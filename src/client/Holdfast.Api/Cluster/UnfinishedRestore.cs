namespace Holdfast.Api;

/// <summary>A restore that has started to change the cluster, and is still running or was interrupted.</summary>
/// <param name="Id">Identifies the attempt. A later attempt has a higher ID.</param>
/// <param name="Keys">Identifies the keys that it writes. An attempt replaces the earlier one on the same keys.</param>
/// <param name="Started">When the first attempt started.</param>
/// <param name="Source">The backup, for people.</param>
/// <param name="Details">What is needed to resume it.</param>
public sealed record UnfinishedRestore(string Id, string Keys, DateTimeOffset Started, string Source, string Details);
