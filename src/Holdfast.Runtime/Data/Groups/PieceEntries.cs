using Holdfast.Consensus;
using Holdfast.Keyspace;

namespace Holdfast.Runtime.Data.Groups;

/// <summary>What log entries mean for the commands that arrive in pieces (docs/adr/0076).</summary>
internal static class PieceEntries
{
    /// <summary>Whether a command in pieces is applied at this entry.</summary>
    public static bool CompletesCommand(this in Entry entry) =>
        entry.Kind == EntryKind.Piece && Piece.Read(entry.Data.Span).Kind == PieceKind.Apply;

    /// <summary>The next entry to apply, as if its command had fit into one. Any other entry is returned as it is.</summary>
    public static Entry Resolve(this PieceStore pieces, in Entry entry) =>
        entry.CompletesCommand() ? new Entry(entry.Id, EntryKind.Command, pieces.Assemble(Piece.Read(entry.Data.Span))) : entry;

    /// <summary>Stores or removes pieces for an entry. Called after <see cref="Resolve"/>, and before the command is applied.</summary>
    public static void Update(this PieceStore pieces, in Entry entry, Func<int, bool>? hasRoom)
    {
        if (entry.Kind == EntryKind.Piece)
        {
            pieces.Apply(Piece.Read(entry.Data.Span), hasRoom);
        }
        else if (entry.Kind == EntryKind.NoOp)
        {
            pieces.DropAll();
        }
    }
}
