using System.Runtime.InteropServices;
using Holdfast.Buffers;
using Holdfast.Consensus;
using Holdfast.Keyspace;

namespace Holdfast.Runtime.Data.Groups;

/// <summary>What log entries mean for the commands that arrive in pieces (docs/adr/0052).</summary>
internal static class PieceEntries
{
    /// <summary>Whether a command in pieces is applied at this entry.</summary>
    public static bool CompletesCommand(this in Entry entry) =>
        entry.Kind == EntryKind.Piece && Piece.Read(entry.Data.Span).Kind == PieceKind.Apply;

    /// <summary>The next entry to apply, with its whole command if that came in pieces, and repaired if it was damaged.</summary>
    public static Entry Resolve(this KeyspaceState state, in Entry entry) =>
        entry.Kind == EntryKind.Command ? entry with { Data = DamagedCommands.Repair(entry.Data, state.FeatureLevel) }
        : entry.CompletesCommand() ? new Entry(entry.Id, EntryKind.Command, state.Pieces.Assemble(Piece.Read(entry.Data.Span), Allocate))
        : entry;

    /// <summary>Whether <see cref="Resolve"/> has replaced the damaged command of a logged entry.</summary>
    public static bool WasRepaired(this in Entry logged, in Entry resolved) =>
        logged.Kind == EntryKind.Command && !resolved.Data.Equals(logged.Data);

    /// <summary>Stores or removes pieces for an entry. Called after <see cref="Resolve"/>, and before the command is applied.</summary>
    public static void Update(this PieceStore pieces, in Entry entry, Func<int, bool>? hasRoom)
    {
        if (entry.Kind == EntryKind.Piece)
        {
            pieces.Apply(Piece.Read(entry.Data.Span), hasRoom, Allocate);
        }
        else if (entry.Kind == EntryKind.NoOp)
        {
            pieces.DropAll();
        }
    }

    /// <summary>Lets the next command reuse the memory of one that nobody reads any more. New memory costs more than the copy.</summary>
    public static void Recycle(ReadOnlyMemory<byte> command)
    {
        if (command.Length < SharedArrays.MinBytes && MemoryMarshal.TryGetArray(command, out ArraySegment<byte> rented))
        {
            BufferPool.Return(rented.Array!);
        }
    }

    // The pool rounds sizes up, which would waste too much for a huge command.
    private static byte[] Allocate(int length)
    {
        if (length < SharedArrays.MinBytes)
        {
            return BufferPool.Rent(length);
        }

        byte[] command = LargeArrays.Allocate(length);
        LargeCopies.Prepare(command);
        return command;
    }
}
