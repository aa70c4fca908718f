using System.Runtime.CompilerServices;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <summary>
/// Keeps ordinary writes away from the keys under <see cref="SpaceName.Prefix"/>. An ordinary key that an earlier feature level stored
/// there can still be deleted or renamed. The refusal doesn't depend on whether a space exists.
/// </summary>
internal static class SpaceGuard
{
    /// <summary>Whether an operation on keys, alone or in a batch, is refused.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static bool Refuses(RecordStore store, in Command command) =>
        (SpaceName.IsReserved(command.Key) || command.Kind is CommandKind.Copy or CommandKind.Rename
            || (command.Kind == CommandKind.Call && CallBody.KeyCountOf(command.Value) > 1))
        && WritesReservedKey(store, command);

    private static bool WritesReservedKey(RecordStore store, in Command command)
    {
        if (!store.Rules.GuardsSpaces || store.Clock.IsReplaying)
        {
            return false;
        }

        return command.Kind switch
        {
            CommandKind.Get or CommandKind.Measure or CommandKind.Check => false,
            CommandKind.Call => CallBody.FunctionOf(command.Value) is var function && function.Row().IsWrite && !function.IsOnSpace()
                && WritesReservedKey(command.Value),
            CommandKind.Copy => SpaceName.IsReserved(command.End),
            CommandKind.Rename => SpaceName.IsReserved(command.End) || !MayRemove(store, command),
            CommandKind.Delete => !MayRemove(store, command),
            _ => true,
        };
    }

    private static bool MayRemove(RecordStore store, in Command command) =>
        !SpaceName.IsReserved(command.Key) || store.TryGet(command.Slot, command.Key, out _);

    private static bool WritesReservedKey(ReadOnlySpan<byte> call)
    {
        var search = default(ReservedSearch);
        CallNames.Visit(call, ref search);
        return search.HasFound;
    }

    private struct ReservedSearch : INameVisitor
    {
        public bool HasFound { get; private set; }

        public void Visit(ReadOnlySpan<byte> name, bool isWritten) => HasFound |= isWritten && SpaceName.IsReserved(name);

        public readonly void VisitRange(ReadOnlySpan<byte> start, ReadOnlySpan<byte> end, bool isWritten) =>
            throw Invariant.Unreachable("a call names no range");
    }
}
