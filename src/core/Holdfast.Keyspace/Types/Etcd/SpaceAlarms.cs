using Holdfast.Api;

namespace Holdfast.Keyspace;

/// <summary>The functions on the alarms that clients activate. While a space has one, it refuses puts and new leases.</summary>
internal static class SpaceAlarms
{
    private const int NoteSize = SpaceNotes.NameSize + sizeof(long);

    public static FunctionImplementation[] All { get; } =
        [SpaceFunction.Of(Function.SpaceAlarms, List), SpaceFunction.Of(Function.SpaceSetAlarm, Set)];

    private static SpaceError List(in CallContext call, SpaceEdit space, ReadOnlyMemory<byte> argument, SpaceOutput output)
    {
        ItemRange alarms = space.View.AllOf(SpaceNote.Alarm);
        for (long index = alarms.Start; index < alarms.End; index++)
        {
            output.Fields.Flag(true);
            output.Fields.Number(SpaceItems.Number(space.View[index], SpaceNotes.NameSize));
        }

        output.Fields.Flag(false);
        return argument.IsEmpty ? SpaceError.None : SpaceError.Malformed;
    }

    private static SpaceError Set(in CallContext call, SpaceEdit space, ReadOnlyMemory<byte> argument, SpaceOutput output)
    {
        var input = new SpaceDecoder(argument);
        (long member, bool isActive) = (input.Number(), input.Flag());
        if (!input.IsComplete)
        {
            return SpaceError.Malformed;
        }

        ReadOnlySpan<byte> note = SpaceNotes.Begin(SpaceNote.Alarm, stackalloc byte[NoteSize]).Add(member).Written;
        long index = space.View.Seek(note);
        bool wasActive = index < space.View.AllOf(SpaceNote.Alarm).End && space.View[index].SequenceEqual(note);
        if (isActive)
        {
            space.SetNote(note, NoteSize);
        }
        else if (wasActive)
        {
            space.RemoveNotes(new ItemRange(index, index + 1));
        }

        output.Fields.Flag(wasActive);
        return SpaceError.None;
    }
}
