using System.Buffers.Binary;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <content>Noting that keys are used. It changes nothing that replicas compare.</content>
public sealed partial class KeyspaceState
{
    private Record _found;

    /// <summary>A client has read the key that <see cref="TryGet"/> has just found. So a read needs no second look-up.</summary>
    public void NoteUseOfFound() => _arena.Uses.Note(_found);

    /// <summary>A client calls a function. One that only asks about its keys doesn't use them.</summary>
    /// <param name="body">A whole <see cref="CallBody"/>.</param>
    /// <param name="slots">The slots of its keys, each a u16.</param>
    public void NoteUses(ReadOnlySpan<byte> body, ReadOnlySpan<byte> slots)
    {
        if (!CallBody.TryRead(body, out CallBody call) || call.Function.Row().Access == KeyAccess.None)
        {
            return;
        }

        ArgumentReader arguments = call.Arguments;
        for (int i = 0; i < call.KeyCount; i++)
        {
            var slot = new Slot(BinaryPrimitives.ReadUInt16LittleEndian(slots[(i * sizeof(ushort))..]));
            ReadOnlySpan<byte> key = arguments.Next();
            NoteUse(_state.Find(_state.PlaceOf(slot, key), slot, key));
        }
    }

    private void NoteUses(in Command command, Record stored)
    {
        if (command.Kind == CommandKind.Call)
        {
            NoteUses(command.Value, command.Slots);
        }
        else if (command.Kind is not (CommandKind.Measure or CommandKind.Check))
        {
            NoteUse(stored);
        }
    }

    // A record passes its use on to the one that replaces it: so one that has expired starts anew.
    private void NoteUse(Record stored)
    {
        if (stored.IsNone)
        {
            return;
        }

        if (IsPast(stored))
        {
            stored.Use = _arena.Uses.OfNew;
        }
        else
        {
            _arena.Uses.Note(stored);
        }
    }
}
