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

    /// <summary>The idle time or the frequency of the key that <see cref="TryGet"/> has just found; null when the other of the two is kept.</summary>
    public long? UsesOfFound(UseMeasure asked) =>
        !_arena.Uses.Keeps(asked) ? null : asked == UseMeasure.Frequency ? _arena.Uses.Frequency(_found.Use) : _arena.Uses.IdleSeconds(_found.Use);

    /// <summary>A client calls a function. One that asks how its key is stored doesn't use it.</summary>
    /// <param name="body">A whole <see cref="CallBody"/>.</param>
    /// <param name="slots">The slots of its keys, each a u16.</param>
    public void NoteUses(ReadOnlySpan<byte> body, ReadOnlySpan<byte> slots)
    {
        if (!CallBody.TryRead(body, out CallBody call) || call.Function is Function.ObjectEncoding or Function.MemoryUsage)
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

    private ApplyStatus CallAsUse(in Command command, ref ApplyResult result)
    {
        NoteUses(command.Value, command.Slots);
        ApplyStatus status = Call(command, ref result);
        if (status == ApplyStatus.Applied && CallBody.FunctionOf(command.Value) == Function.Restore && TryGet(command.Slot, command.Key, out _))
        {
            RestoreUse(command.Value, _found);
        }

        return status;
    }

    private void RestoreUse(ReadOnlySpan<byte> body, Record restored)
    {
        const int Usual = 4;
        _ = CallBody.TryRead(body, out CallBody call);
        ArgumentReader arguments = call.Arguments;
        ReadOnlySpan<byte> use = default;
        while (call.ArgumentCount > Usual && arguments.Left > 0)
        {
            use = arguments.Next();
        }

        if (use.Length == UseMeasures.RestoredBytes && _arena.Uses.Keeps((UseMeasure)use[0]))
        {
            restored.Use = _arena.Uses.Of(BinaryPrimitives.ReadUInt32LittleEndian(use[1..]));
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
