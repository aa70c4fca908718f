using Holdfast.Api;
using Holdfast.Redis;

namespace Holdfast.Keyspace;

/// <summary>
/// Refuses the commands that a partition's <see cref="SiteFence"/> excludes. The check is part of applying the log, so no write that a
/// node accepted earlier can take effect after the fence. A transaction that has prepared still finishes.
/// </summary>
internal static class SiteGuard
{
    /// <summary>The refusal of a command whose writer is not the partition's; <see cref="ApplyStatus.Applied"/> if it may run.</summary>
    public static ApplyStatus Check(RecordStore store, in Command command)
    {
        SiteFence fence = store.Fence;
        if (fence.Sequence == 0 || command.Writer == SiteRole.AnyWriter || store.Options.Bugs.IgnoresSiteFence)
        {
            return ApplyStatus.Applied;
        }

        return Writes(command) ? ApplyStatus.ReadOnly
            : fence.IsLoading && command.RunsCalls && !store.Options.Bugs.ReadsWhileLoading ? ApplyStatus.Loading
            : ApplyStatus.Applied;
    }

    private static bool Writes(in Command command)
    {
        var search = default(WriteSearch);
        switch (command.Kind)
        {
            case CommandKind.Batch or CommandKind.Call:
                StoredNames.VisitOperation(command, ref search);
                return search.IsFound;
            case CommandKind.Prepare or CommandKind.Decide:
                TransactionBody body = TransactionParticipant.BodyOf(command);
                StoredNames.Visit(body, ref search);
                return search.IsFound;
            default:
                return command.Kind is (>= CommandKind.Put and <= CommandKind.Expire) or CommandKind.FlushDatabase or CommandKind.Evict;
        }
    }

    private struct WriteSearch : INameVisitor
    {
        public bool IsFound { get; private set; }

        public void Visit(ReadOnlySpan<byte> name, bool isWritten) => IsFound |= isWritten;

        public void VisitRange(ReadOnlySpan<byte> start, ReadOnlySpan<byte> end, bool isWritten) => IsFound |= isWritten;
    }
}
