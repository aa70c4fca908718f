using Holdfast.Primitives;
using Holdfast.Runtime.Data.Drafts.Copies;

namespace Holdfast.Runtime.Data.Drafts;

/// <summary>What a round needs to know of its batch when the reply arrives.</summary>
internal sealed record SentCommit(
    byte[][] WrittenKeys, int Scripts, bool DependsOnDeadlines, List<ScriptKey> Keys, RoundMessages Messages,
    DatabaseOperations? OnDatabases, SlotLayout Layout);
