using Holdfast.Api;

namespace Holdfast.Keyspace;

/// <summary>How one of the <see cref="Moves"/> has ended.</summary>
public enum MoveOutcome
{
    /// <summary>The element is in the destination.</summary>
    Moved,

    /// <summary>The source has no such element.</summary>
    NothingToMove,

    /// <summary>A key has another type.</summary>
    WrongType,

    /// <summary>An argument is invalid.</summary>
    SyntaxError,

    /// <summary>The element could not be taken, and nothing has changed. The steps know why.</summary>
    Refused,
}

/// <summary>The steps of a move. Each uses only the source or only the destination, so the two can be in different partitions.</summary>
public interface IMoveSteps
{
    /// <summary>False if the source has another type.</summary>
    bool TryOpenSource(KeyType type, out bool exists);

    /// <summary>False if the destination has another type.</summary>
    bool TryOpenDestination(KeyType type);

    /// <summary>Takes an element from the source list; null if that is refused.</summary>
    byte[]? Pop(bool atFirst);

    /// <summary>Adds an element to the destination list.</summary>
    void Push(bool atFirst, byte[] element);

    /// <summary>Removes a member from the source set; false if it is not there.</summary>
    bool Remove(scoped ReadOnlySpan<byte> member);

    /// <summary>Adds a member to the destination set.</summary>
    void Add(scoped ReadOnlySpan<byte> member);
}

/// <summary>
/// The definitions of LMOVE and SMOVE. A keyspace takes their steps on its own keys (<see cref="LocalMoveSteps"/>). A draft sends those
/// on a large key to that key's leader, and so never copies the collection.
/// </summary>
public static class Moves
{
    /// <summary>LMOVE, with the ends (LEFT or RIGHT) of the source and the destination.</summary>
    public static MoveOutcome MoveElement<TSteps>(
        ref TSteps steps, scoped ReadOnlySpan<byte> from, scoped ReadOnlySpan<byte> to, out byte[]? element)
        where TSteps : IMoveSteps, allows ref struct
    {
        element = null;
        if (!ListFunctions.TryReadEnd(from, out bool takesFirst) || !ListFunctions.TryReadEnd(to, out bool putsFirst))
        {
            return MoveOutcome.SyntaxError;
        }

        if (Open(ref steps, KeyType.List) is { } outcome)
        {
            return outcome;
        }

        element = steps.Pop(takesFirst);
        if (element is null)
        {
            return MoveOutcome.Refused;
        }

        steps.Push(putsFirst, element);
        return MoveOutcome.Moved;
    }

    /// <summary>SMOVE.</summary>
    public static MoveOutcome MoveMember<TSteps>(ref TSteps steps, scoped ReadOnlySpan<byte> member)
        where TSteps : IMoveSteps, allows ref struct
    {
        if (Open(ref steps, KeyType.Set) is { } outcome)
        {
            return outcome;
        }

        if (!steps.Remove(member))
        {
            return MoveOutcome.NothingToMove;
        }

        steps.Add(member);
        return MoveOutcome.Moved;
    }

    // Null if the move can proceed. As in Redis, the destination's type matters only if the source exists.
    private static MoveOutcome? Open<TSteps>(ref TSteps steps, KeyType type)
        where TSteps : IMoveSteps, allows ref struct =>
        !steps.TryOpenSource(type, out bool exists) ? MoveOutcome.WrongType
        : !exists ? MoveOutcome.NothingToMove
        : !steps.TryOpenDestination(type) ? MoveOutcome.WrongType
        : null;
}
