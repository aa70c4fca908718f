using Holdfast.Api;

namespace Holdfast.Keyspace;

/// <summary>Takes the names and the ranges of names that operations are about.</summary>
public interface INameVisitor
{
    /// <summary>Takes a name, there or not; whether it may be changed.</summary>
    void Visit(ReadOnlySpan<byte> name, bool isWritten);

    /// <summary>Takes the names from a start (empty: the first) to before an end (empty: none).</summary>
    void VisitRange(ReadOnlySpan<byte> start, ReadOnlySpan<byte> end, bool isWritten);
}

/// <summary>The names that stored operations are about.</summary>
public static class StoredNames
{
    /// <summary>Whether a stored command is a step of a transaction.</summary>
    public static bool IsStep(ReadOnlySpan<byte> command) =>
        command.Length > 1 && (CommandKind)command[1] is >= CommandKind.Prepare and <= CommandKind.Resolve;

    /// <summary>The transaction that a stored command is a step of; false when it is none.</summary>
    public static bool TryFindStep(ReadOnlySpan<byte> command, out CommandKind kind, out TransactionBody body)
    {
        kind = command.Length > 1 ? (CommandKind)command[1] : default;
        body = default;
        return IsStep(command) && CommandCodec.TryDecodeOuter(command, out Command step) && TransactionBody.TryRead(step.Value, out body);
    }

    /// <summary>Locks the names of what a step has prepared.</summary>
    public static void Hold(NameLocks locks, in TransactionBody prepared)
    {
        var holder = new Holder(locks, prepared.Id, prepared.Age);
        Visit(prepared, ref holder);
    }

    /// <summary>Whether a step's locks suit <see cref="NameLocks.Defer"/>: it has operations, and they name all that it locks.</summary>
    public static bool MayDefer(in TransactionBody prepared) =>
        !(prepared.IsAboutAll || prepared.LocksOnlyDatabase || prepared.Operations.IsEmpty);

    /// <summary>Gives the names in an entry of the log. Entries that name no keys, such as a flush, give none.</summary>
    public static void VisitEntry<TVisitor>(ReadOnlySpan<byte> entry, ref TVisitor visitor)
        where TVisitor : INameVisitor
    {
        if (TryFindStep(entry, out _, out TransactionBody step))
        {
            Visit(step, ref visitor);
        }
        else if (CommandCodec.TryDecode(entry, out Command command, out _)
            && (command.Kind == CommandKind.Batch || BatchOperations.MayHold(command.Kind)))
        {
            VisitOperation(command, ref visitor);
        }
    }

    /// <summary>Gives those of a stored step.</summary>
    internal static void Visit<TVisitor>(in TransactionBody step, ref TVisitor visitor)
        where TVisitor : INameVisitor
    {
        StepScope.Visit(step, ref visitor);
        if (CommandCodec.TryDecodeOuter(step.Operations, out Command batch))
        {
            VisitAll(batch.Value, ref visitor);
        }
    }

    /// <summary>Gives those of the operations of a stored batch.</summary>
    internal static void VisitAll<TVisitor>(ReadOnlySpan<byte> stored, ref TVisitor visitor)
        where TVisitor : INameVisitor
    {
        ListedPrefix listed = default;
        for (var operations = new BatchOperations(stored); !operations.IsAtEnd;)
        {
            operations.Read(out Command operation);
            if (operation.Kind == CommandKind.Listing)
            {
                listed.Add(operation.Value);
            }
            else
            {
                VisitOperation(operation, ref visitor);
            }
        }

        listed.Visit(ref visitor);
    }

    private readonly struct Holder(NameLocks locks, TransactionId id, TransactionAge age) : INameVisitor
    {
        public void Visit(ReadOnlySpan<byte> name, bool isWritten) => locks.Hold(id, age, name, isWritten);

        public void VisitRange(ReadOnlySpan<byte> start, ReadOnlySpan<byte> end, bool isWritten) => locks.HoldRange(id, age, start, end, isWritten);
    }

    /// <summary>Gives those of one operation, which is not a listing.</summary>
    internal static void VisitOperation<TVisitor>(in Command operation, ref TVisitor visitor)
        where TVisitor : INameVisitor
    {
        switch (operation.Kind)
        {
            case CommandKind.Batch:
                VisitAll(operation.Value, ref visitor);
                break;
            case CommandKind.Effects:
                ScriptEffects effects = ScriptEffects.Read(operation.Value);
                EffectNames.Visit(effects, ref visitor);
                VisitAll(effects.Operations, ref visitor);
                break;
            case CommandKind.Call:
                CallNames.Visit(operation.Value, ref visitor);
                break;
            case CommandKind.Copy or CommandKind.Rename:
                visitor.Visit(operation.Key, operation.Kind == CommandKind.Rename);
                visitor.Visit(operation.End, isWritten: true);
                break;
            default:
                visitor.Visit(operation.Key, operation.Kind is not (CommandKind.Get or CommandKind.Measure or CommandKind.Check));
                break;
        }
    }
}

/// <summary>The names that a function is about.</summary>
public static class CallNames
{
    /// <summary>Gives the keys of a whole <see cref="CallBody"/>.</summary>
    public static void Visit<TVisitor>(ReadOnlySpan<byte> body, ref TVisitor visitor)
        where TVisitor : INameVisitor
    {
        var call = CallBody.Read(body);
        OperationRow row = call.Function.Row();
        ArgumentReader arguments = call.Arguments;
        for (int i = 0; i < call.KeyCount; i++)
        {
            KeyAccess access = i == 0 ? row.Access : row.OtherAccess;
            visitor.Visit(arguments.Next(), row.IsWrite && (access & KeyAccess.Write) != KeyAccess.None);
        }
    }
}
