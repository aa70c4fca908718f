using Holdfast.Api;

namespace Holdfast.Keyspace;

/// <content>The operations that batches alone have.</content>
public sealed partial class KeyspaceState
{
    private ApplyStatus Measure(scoped in Target target, in Command command, ref ApplyResult result)
    {
        if (target.Record.IsNone)
        {
            return ApplyStatus.NotFound;
        }

        ValueView view = target.Record.ViewAt(_actingMs);
        result.Length = (int)Math.Min(view.Value.Length + view.Elements, int.MaxValue);
        if (command.Kind == CommandKind.Measure)
        {
            result.Payload = NameOf(view.Type);
        }

        return ApplyStatus.Applied;
    }

    /// <summary>What a measure says of a key's type: nothing for a string, else its number.</summary>
    public static ReadOnlySpan<byte> NameOf(KeyType type) => type == KeyType.String ? default : TypeNumbers.Slice((int)type, 1);

    private static ReadOnlySpan<byte> TypeNumbers => [0, 1, 2, 3, 4, 5];

    // Copies a key with its deadline, and removes the source when it is renamed.
    private ApplyStatus Copy(scoped in Target source, in Command command, ref ApplyResult result)
    {
        if (!IsValidKey(command.End))
        {
            return ApplyStatus.InvalidKey;
        }

        if (source.Record.IsNone)
        {
            return ApplyStatus.NotFound;
        }

        var destination = new Target(this, command.EndSlot, command.End);
        bool onlyIfAbsent = (command.Flags & CommandFlags.IfDestinationAbsent) != CommandFlags.None;
        if (onlyIfAbsent && !destination.Record.IsNone)
        {
            return ApplyStatus.ConditionFailed;
        }

        if (destination.Record.Equals(source.Record))
        {
            result.Length = source.Record.ValueLength;
            return ApplyStatus.Applied;
        }

        if (source.Record.Type == KeyType.String)
        {
            Store(destination, source.Record.Value, source.Record.DeadlineMs, showOld: false, ref result);
        }
        else
        {
            CopyCollection(source, destination);
            (result.Created, result.DeadlineMs) = (destination.Record.IsNone, source.Record.DeadlineMs);
        }

        if (command.Kind == CommandKind.Rename)
        {
            Remove(source.Place, source.Record, show: false);
            NoteRemoval(ChangeKind.Delete, NextRevision(), source.Key);
            result.Deleted = 1;
        }

        return ApplyStatus.Applied;
    }
}
