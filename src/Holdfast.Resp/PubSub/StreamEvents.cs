using Holdfast.Api;

namespace Holdfast.Resp.PubSub;

/// <summary>What Redis calls the changes of a stream. Deliveries and acknowledgements have no name there.</summary>
internal static class StreamEvents
{
    /// <summary>The names of the events in a stream's <see cref="EditLog"/>, each once.</summary>
    public static List<string> Of(ReadOnlySpan<byte> log)
    {
        List<string> names = [];
        string? ofPosition = null;
        int steps = 0;
        for (var reader = new EditReader(log); reader.TryRead(out EditItem step); steps++)
        {
            StreamPart part = StreamItem.TryRead(step, out StreamItem item) ? item.Part : StreamPart.None;
            ofPosition = (part, step.Step) switch { (StreamPart.Counters, EditStep.Put) => "xsetid", (StreamPart.Group, EditStep.Put) => "xgroup-setid", _ => null };
            if (NameOf(part, step.Step) is { } name && !names.Contains(name))
            {
                names.Add(name);
            }
        }

        // Adding and reading move positions too, but never alone.
        return steps == 1 && ofPosition is not null ? [ofPosition] : names;
    }

    private static string? NameOf(StreamPart part, EditStep step) => (part, step) switch
    {
        (StreamPart.Entry, EditStep.Add) => "xadd",
        (StreamPart.Entry, EditStep.Take) => "xdel",
        (StreamPart.Entry, EditStep.Trim) => "xtrim",
        (StreamPart.Group, EditStep.Add) => "xgroup-create",
        (StreamPart.Group, EditStep.Take) => "xgroup-destroy",
        (StreamPart.Consumer, EditStep.Add) => "xgroup-createconsumer",
        (StreamPart.Consumer, EditStep.Take) => "xgroup-delconsumer",
        _ => null,
    };
}
