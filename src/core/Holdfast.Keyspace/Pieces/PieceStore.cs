using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <summary>
/// Holds the pieces of commands until they are complete (docs/adr/0052). The pieces are records of the session table, so snapshots and
/// checksums cover them like any other state.
/// </summary>
public sealed class PieceStore
{
    private readonly SessionTable _sessions;

    // Filled as the pieces arrive, so that the last entry needn't copy them all at once. Not part of the replicated state.
    private readonly Dictionary<uint, byte[]> _assembled = [];

    internal PieceStore(SessionTable sessions) => _sessions = sessions;

    /// <summary>The size of the stored pieces.</summary>
    public long Bytes => _sessions.PieceBytes;

    /// <summary>The heap memory of the commands that are being put together.</summary>
    public long AssembledBytes => _assembled.Values.Sum(static command => (long)command.Length);

    /// <summary>Stores the bytes of a piece. After the last piece of a command, removes all of them.</summary>
    /// <param name="piece">The piece.</param>
    /// <param name="hasRoom">Whether the node has heap memory to put a command of this size together early. Null stands for never.</param>
    /// <param name="allocate">Gives an array of at least this size.</param>
    public void Apply(in Piece piece, Func<int, bool>? hasRoom, Func<int, byte[]> allocate)
    {
        if (piece.Kind != PieceKind.Data)
        {
            _assembled.Remove(piece.Number);
            RemoveRecords(piece.Number);
            return;
        }

        // Removed pieces are freed faster than new ones arrive.
        long budget = 2L * piece.Bytes.Length;
        _sessions.State.FreeAbandoned(ref budget);

        Span<byte> key = stackalloc byte[SessionKey.PieceSize];
        SessionKey.WritePiece(key, piece.Number, piece.Offset);
        _sessions.Put(key, piece.Bytes);
        if (piece.Offset == 0 && hasRoom?.Invoke(piece.CommandBytes) == true)
        {
            _assembled[piece.Number] = allocate(piece.CommandBytes);
        }

        if (_assembled.TryGetValue(piece.Number, out byte[]? command))
        {
            piece.Bytes.CopyTo(command.AsSpan(piece.Offset));
        }
    }

    /// <summary>The command that a <see cref="PieceKind.Apply"/> completes. Changes no state.</summary>
    public ReadOnlyMemory<byte> Assemble(in Piece last, Func<int, byte[]> allocate)
    {
        Memory<byte> command = (_assembled.GetValueOrDefault(last.Number) ?? Join(last, allocate)).AsMemory(0, last.CommandBytes);
        if (!last.Bytes.IsEmpty)
        {
            last.Bytes.CopyTo(CommandCodec.StartBlockOf(command.Span));
        }

        return command;
    }

    // The node had no room when the first piece arrived, or that piece came with a snapshot.
    private byte[] Join(in Piece last, Func<int, byte[]> allocate)
    {
        byte[] command = allocate(last.CommandBytes);
        Span<byte> key = stackalloc byte[SessionKey.PieceSize];
        for (int offset = 0; offset < last.CommandBytes;)
        {
            SessionKey.WritePiece(key, last.Number, offset);
            Record record = _sessions.FirstWithPrefix(key);
            Invariant.Require(!record.IsNone, "a command is applied only after all of its pieces");
            record.Value.CopyTo(command.AsSpan(offset));
            offset += record.ValueLength;
        }

        return _assembled[last.Number] = command;
    }

    /// <summary>Removes all pieces. A new leader can't complete the commands of an earlier one.</summary>
    public void DropAll()
    {
        _assembled.Clear();
        if (Bytes > 0)
        {
            RemoveWithPrefix(SessionKey.PiecePrefix);
        }
    }

    private void RemoveRecords(uint number)
    {
        Span<byte> key = stackalloc byte[SessionKey.PieceSize];
        SessionKey.WritePiece(key, number, offset: 0);
        RemoveWithPrefix(key[..^sizeof(int)]);
    }

    private void RemoveWithPrefix(ReadOnlySpan<byte> prefix)
    {
        // Returning hundreds of megabytes to the system takes too long for one entry.
        var removed = new RecordQueue(_sessions.State.Heap);
        _sessions.State.Abandoned.Enqueue(removed);
        while (_sessions.FirstWithPrefix(prefix) is { IsNone: false } record)
        {
            _sessions.Remove(record, removed);
        }
    }
}
